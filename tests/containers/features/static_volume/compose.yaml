services:
  app:
    build: .
    volumes: ["static:/app/static"]
  probe:
    image: debian:12
    command: sh -c "cat /srv/static/site.css && echo works && exec sleep 100000"
    depends_on: {app: {condition: service_started}}
    volumes: ["static:/srv/static:ro"]
volumes: {static: }
