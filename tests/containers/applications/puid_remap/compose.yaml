services:
  media:
    build: .
    environment: [PUID=1234, PGID=2345]
    volumes: ["config:/config"]
    command: [sh, -ec, 'id; echo $$HOME; touch /config/db; stat -c "%n %u:%g" /config/db
      /srv/abc/.bashrc']
volumes: {config: {}}
