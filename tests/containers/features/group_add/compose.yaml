services:
  app:
    image: debian:12
    command: bash -ec "touch /var/mail/a; echo works; exec sleep 100000"
    user: nobody
    group_add: [mail]
