services:
  app:
    image: debian:12
    command: sh -c "stat -c %a /cache && test -k /cache && echo works && exec sleep 100000"
    tmpfs: [/cache]
