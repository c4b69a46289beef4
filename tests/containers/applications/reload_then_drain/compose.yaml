services:
  server:
    image: debian:12
    command:
      - bash
      - -ec
      - |
        echo blue >/tmp/theme
        trap 'echo "loaded $$(cat /tmp/theme)"; touch /tmp/loaded' HUP
        trap 'echo draining; exit 0' TERM
        trap 'echo "cleaned up"' EXIT
        echo $$$$ | tee /run/server.pid
        (echo green >/tmp/theme; kill -HUP $$(cat /run/server.pid)
         until [ -e /tmp/loaded ]; do sleep 0.1; done; kill -TERM $$(cat /run/server.pid)) &
        while :; do sleep 0.1; done
