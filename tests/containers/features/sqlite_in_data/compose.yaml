services:
  app:
    build: .
    volumes: ["state:/data"]
volumes: {state: }
