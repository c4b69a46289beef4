services:
  db:
    build: .
    environment: {DB_NAME: shop}
    volumes: ["data:/var/lib/db", "./init:/docker-entrypoint-initdb.d:ro"]
volumes: {data: {}}
