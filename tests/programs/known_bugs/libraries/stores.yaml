# The stores of the other files. Each keeps what it has acknowledged.
services:
  redis:
    image: redis
    command: --appendonly yes --appendfsync always
    healthcheck: {test: redis-cli ping}
  postgres:
    image: postgres
    environment: {POSTGRES_HOST_AUTH_METHOD: trust}
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql"]
    healthcheck: {test: pg_isready -h postgres}
  mariadb:
    image: mariadb
    environment: {MARIADB_ALLOW_EMPTY_ROOT_PASSWORD: "1", MARIADB_DATABASE: app}
    volumes: ["./schema.sql:/docker-entrypoint-initdb.d/schema.sql"]
    healthcheck: {test: healthcheck.sh --connect}
