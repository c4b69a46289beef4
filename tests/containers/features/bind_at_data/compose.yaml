services:
  app:
    image: debian:12
    command: bash -ec "cat /data/prices.csv; echo works; exec sleep 100000"
    volumes: ["./data:/data"]
