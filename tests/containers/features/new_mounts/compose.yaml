services:
  app:
    image: debian:12
    user: nobody
    command: sh -c 'stat -c %u:%a /state; test -w /state || echo closed; ls -A /var'
    volumes: [/state]
    tmpfs: [/var]
