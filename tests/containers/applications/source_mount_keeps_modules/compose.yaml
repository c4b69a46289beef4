services:
  dev:
    build: .
    volumes: ["./app:/app:ro", /app/modules]
    command:
      - bash
      - -ec
      - |
        cat main.txt; ls -A . modules
        echo extra >modules/extra; cat modules/*
