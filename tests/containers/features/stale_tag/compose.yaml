services:
  app:
    image: stale-shop:dev
