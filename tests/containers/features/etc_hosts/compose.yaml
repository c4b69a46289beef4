services:
  app:
    image: debian:12
    command: bash -ec "echo 127.0.0.1 shop.test >> /etc/hosts; grep shop.test /etc/hosts;
      echo works; exec sleep 100000"
