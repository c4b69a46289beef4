services:
  app:
    image: debian:12
    command: bash -ec "mountpoint /srv/state; df --output=target /srv/state; echo works;
      exec sleep 100000"
    volumes: [/srv/state]
