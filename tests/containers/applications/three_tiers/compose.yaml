services:
  store:
    image: debian:12
    networks: {back: {aliases: [catalog]}}
    command: sh -c 'cd /srv; echo widgets | tee items; exec python3 -m http.server 80
      >/dev/null 2>&1'
    healthcheck: &check {test: "curl -fs http://127.0.0.1/items", interval: 1s, retries: 20}
  cache:
    image: debian:12
    container_name: tiers-cache
    networks: [front, back]
    depends_on: {store: {condition: service_healthy}}
    command: sh -ec 'cd /srv; curl -fsSO http://catalog/items; echo warmed; exec python3
      -m http.server 80 >/dev/null 2>&1'
    healthcheck: *check
  client:
    image: debian:12
    networks: [front]
    depends_on: {cache: {condition: service_healthy}}
    command: curl -fsS http://cache/items http://tiers-cache/items
networks: {front: {}, back: {internal: true}}
