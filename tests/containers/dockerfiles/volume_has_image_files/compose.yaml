services:
  app:
    build: .
    volumes: ["pages:/srv/pages"]
volumes: {pages: }
