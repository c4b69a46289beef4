services:
  app:
    build: .
    command: [sh, /app/run.sh]
