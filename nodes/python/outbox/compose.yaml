x-service: &service
  build: .
  restart: unless-stopped
  environment:
    DATABASE_URL: postgresql://postgres:secret@db/postgres
  depends_on:
    db: {condition: service_healthy}
    queue: {condition: service_started}

services:
  db:
    image: postgres:15
    environment: {POSTGRES_PASSWORD: secret}
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro"]
    healthcheck: {test: pg_isready -h db -U postgres, interval: 2s}
  queue:
    image: redis:7
    command: --appendonly yes
  api: {<<: *service, command: python3 api.py, expose: [8000]}
  relay: {<<: *service, command: python3 relay.py}
  worker: {<<: *service, command: python3 worker.py}

x-seedbed:
  requests: requests.http
  hosts:
    mail.example: {replies: {POST /send: "{}"}}
  # A worker that is killed after it has sent its mail sends it again. That is harmless.
  accept: ["again: mail_example POST /send"]
  # Fixed variables and paths, so that a failure replays on each machine.
  options: {supervision: {closed_environment: true}}
