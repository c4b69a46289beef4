services:
  app:
    build: .
    user: "12345:0"
    environment: {SERVER_NAME: shop.test, LANG: C.UTF-8, TZ: JST-9}
    command:
      - bash
      - -ec
      - |
        id -u; id -g; umask
        sed -i "s/@NAME@/$$SERVER_NAME/" ~/server.conf; cat ~/server.conf
        stat -c '%n %u:%g %a' ~ ~/server.conf
        printf 'caf\303\251' | wc -m; date +%Z
        if mkdir /etc/app 2>/dev/null; then exit 1; else echo "/etc is not writable"; fi
