services:
  app:
    image: debian:12
    volumes: ["logs:/var/log/app"]
    command:
      - bash
      - -ec
      - |
        cd /var/log/app; exec 3>>app.log; echo first >&3
        until [ -e attached ]; do sleep 0.1; done
        mv app.log app.log.1; echo second >&3; echo third >app.log; touch rotated; echo rotated
  shipper:
    image: debian:12
    volumes: ["logs:/logs"]
    depends_on: [app]
    command:
      - bash
      - -ec
      - |
        cd /logs; until [ -s app.log ]; do sleep 0.1; done
        exec 3<app.log; cat <&3; touch attached
        until [ -e rotated ]; do sleep 0.1; done
        cat <&3; cat app.log; ls app.*
volumes: {logs: {}}
