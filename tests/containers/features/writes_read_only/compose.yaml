services:
  app:
    image: debian:12
    command: bash -ec "echo 1 > /var/log/shop.log; echo works; exec sleep 100000"
    read_only: true
