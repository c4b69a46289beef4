services:
  app:
    build: .
    environment: {CONFIG: /app/shop.ini}
