services:
  app:
    build: .
  probe:
    image: debian:12
    command: sh -c "curl -fs app:8000/ >/dev/null && echo works && exec sleep 100000"
    depends_on: {app: {condition: service_healthy}}
