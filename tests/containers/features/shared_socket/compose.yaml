services:
  app:
    build: .
    volumes: ["sockets:/run/shop"]
    healthcheck: {test: "test -S /run/shop/web.sock", interval: 1s, retries: 30}
  probe:
    image: debian:12
    command: sh -c "curl -fsS --unix-socket /run/shop/web.sock http://app/ && echo works
      && exec sleep 100000"
    depends_on: {app: {condition: service_healthy}}
    volumes: ["sockets:/run/shop"]
volumes: {sockets: }
