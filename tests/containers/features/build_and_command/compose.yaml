services:
  app:
    build: .
    command: sh -c "cat /version && echo works && exec sleep 100000"
