services:
  app:
    build: .
    volumes: ["./production.ini:/app/shop.ini"]
