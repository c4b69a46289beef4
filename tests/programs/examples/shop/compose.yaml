# A shop with seven bugs, or with none if FIXED=1.
services:
  db:
    image: postgres:15
    environment: {POSTGRES_HOST_AUTH_METHOD: trust}
    volumes: ["./shop.sql:/docker-entrypoint-initdb.d/shop.sql"]
    healthcheck: {test: pg_isready -h 127.0.0.1}
  queue: {image: "redis:7", command: --appendonly yes --appendfsync always}
  api: &program
    image: python:3.11
    command: /usr/bin/python3 shop.py
    environment: {FIXED: "${FIXED:-0}"}
    expose: [8000]
    depends_on: {db: {condition: service_healthy}}
  worker:
    <<: *program
    command: /usr/bin/python3 shop.py work
    expose: []

x-seedbed:
  requests: requests.http
