services:
  app:
    build: .
    volumes: ["state:/app/state"]
volumes: {state: }
