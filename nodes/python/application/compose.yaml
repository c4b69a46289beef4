services:
  db:
    image: postgres:15
    restart: unless-stopped
    environment: {POSTGRES_PASSWORD: secret}
    volumes:
      - db:/var/lib/postgresql/data
      - ./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro
    healthcheck: {test: pg_isready -U postgres, interval: 2s}

  api:
    build: .
    command: python3 wallet.py
    restart: unless-stopped
    environment:
      DATABASE_URL: postgresql://postgres:secret@db/postgres
    depends_on:
      db: {condition: service_healthy}

volumes:
  db:

x-seedbed:
  http:
    service: api:8000
    model: counter
    write: 'POST /{key} {"id": "{unique}", "amount": {value}}'
    read: GET /{key}
    idempotent: true
  workload: {operations: 30}
  never_logged: [Traceback]
  no_rows:
    booked once: SELECT id, count(*) FROM deposits GROUP BY id HAVING count(*) > 1
  # Fixed variables and paths, so that a seed is the same run on each machine.
  options: {supervision: {closed_environment: true}}
