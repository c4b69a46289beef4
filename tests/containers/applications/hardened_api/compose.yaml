services:
  api:
    image: debian:12
    user: "10001:10001"
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    tmpfs: ["/tmp:mode=1777", "/cache:size=2m,mode=1777"]
    command:
      - bash
      - -ec
      - |
        id -u; id -g; grep -E '^(CapEff|NoNewPrivs)' /proc/self/status
        echo ok >/tmp/session; stat -c '%u:%g %a' /tmp/session
        stat -f -c %T /cache; df -k --output=size /cache | tail -1
  admin:
    image: debian:12
    read_only: true
    volumes: [/state]
    command:
      - bash
      - -ec
      - |
        if touch /etc/app.conf 2>&1; then exit 1; fi
        echo saved >/state/x; cat /state/x
