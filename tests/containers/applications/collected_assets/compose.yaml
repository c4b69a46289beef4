services:
  collect:
    build: .
    volumes: ["static:/srv/static"]
  web:
    image: debian:12
    user: www-data
    working_dir: /var/www
    command: sh -c 'ls; exec python3 -m http.server 8080 >/dev/null 2>&1'
    volumes: ["static:/var/www:ro"]
    depends_on: {collect: {condition: service_completed_successfully}}
    healthcheck: {test: [CMD, curl, -fs, "http://127.0.0.1:8080/"], interval: 1s, retries: 20}
  browser:
    image: debian:12
    depends_on: {web: {condition: service_healthy}}
    command:
      - bash
      - -ec
      - |
        curl -fsS http://web:8080/latest.css
        for f in site.css private.map absent; do
          curl -s -o /dev/null -w "$$f %{http_code}\n" http://web:8080/$$f
        done
volumes: {static: {}}
