services:
  db:
    image: debian:12
    entrypoint: [bash, /entry.sh]
    command: [sh, -c, 'echo "length $${#DB_PASSWORD}, file $${DB_PASSWORD_FILE-unset}";
      ls /run/secrets']
    environment: {DB_PASSWORD_FILE: /run/secrets/db_password}
    volumes: ["./entry.sh:/entry.sh:ro"]
    secrets: [db_password]
  app:
    image: debian:12
    secrets: [{source: db_password, target: /etc/app/password}]
    command:
      - bash
      - -ec
      - |
        sha256sum /etc/app/password
        test ! -w /etc/app/password; echo "read-only"
        test ! -e /run/secrets/db_password; echo "only at its target"
secrets:
  db_password: {file: ./password.txt}
