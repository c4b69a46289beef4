services:
  app:
    image: debian:12
    command: bash -ec "grep shop.test /etc/hosts; echo works; exec sleep 100000"
    extra_hosts: ["shop.test:127.0.0.1"]
