services:
  app:
    image: debian:12
    command: bash -ec "echo started > /proc/1/fd/1; echo works; exec sleep 100000"
