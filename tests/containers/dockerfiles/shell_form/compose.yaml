services:
  app:
    build: .
