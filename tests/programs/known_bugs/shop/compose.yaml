x-app: &app
  build: .
  restart: unless-stopped
  environment:
    DATABASE_URL: postgresql://shop:${DB_PASSWORD:-secret}@db/shop
    REDIS_URL: redis://redis
    SHOP_BUG: ${SHOP_BUG:-}
  depends_on:
    db: {condition: service_healthy}
    redis: {condition: service_healthy}

services:
  db:
    image: postgres:15
    restart: unless-stopped
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${DB_PASSWORD:-secret}
    volumes:
      - db:/var/lib/postgresql/data
      - ./schema.sql:/docker-entrypoint-initdb.d/schema.sql:ro
    healthcheck:
      test: pg_isready -U shop
      interval: 2s

  redis:
    image: redis:7
    restart: unless-stopped
    command: --appendonly yes --appendfsync always
    volumes:
      - redis:/data
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 2s

  api:
    <<: *app
    command: gunicorn shop:app --bind 0.0.0.0:8000 --threads 4
    ports: ["8000"]
    deploy:
      replicas: 2
    healthcheck:
      test: [CMD, curl, -fs, "localhost:8000/health"]
      interval: 2s

  worker:
    <<: *app
    command: python shop.py

volumes:
  db:
  redis:

x-seedbed:
  clients:
    customer: {command: python customer.py, count: 2}
  checkers: [python check.py]
  workload: {final_operations: 1}
