services:
  active:
    image: debian:12
    volumes: ["locks:/locks"]
    healthcheck: {test: test -s /locks/holder, interval: 1s, retries: 20}
    command:
      - bash
      - -ec
      - |
        exec 9>/locks/beat.lock; flock 9
        echo active | tee /locks/holder
        exec sleep 100000
  standby:
    image: debian:12
    volumes: ["locks:/locks"]
    depends_on: {active: {condition: service_healthy}}
    command:
      - bash
      - -ec
      - |
        if flock -n /locks/beat.lock true; then echo "two schedulers"; exit 1; fi
        echo "held by $$(cat /locks/holder)"
        flock -n /locks/report.lock echo "other lock is free"
volumes: {locks: {}}
