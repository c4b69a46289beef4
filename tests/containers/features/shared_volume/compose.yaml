services:
  assets:
    image: debian:12
    command: sh -c "echo x > /srv/static/a.css"
    volumes: ["static:/srv/static"]
  web:
    image: debian:12
    command: sh -c "cat /srv/static/a.css && exec sleep 100000"
    volumes: ["static:/srv/static"]
    depends_on: {assets: {condition: service_completed_successfully}}
volumes: {static: }
