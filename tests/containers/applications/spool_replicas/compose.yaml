services:
  enqueue:
    image: debian:12
    volumes: ["spool:/spool"]
    command: sh -ec 'cd /spool; mkdir new done; for i in 1 2 3 4 5 6; do echo $$i
      >new/$$i; done; echo queued'
  worker:
    image: debian:12
    deploy: {replicas: 2}
    volumes: ["spool:/spool"]
    depends_on: {enqueue: {condition: service_completed_successfully}}
    command:
      - bash
      - -ec
      - |
        cd /spool
        for i in 1 2 3 4 5 6; do
          if mv new/$$i done/$$i 2>/dev/null; then echo $$((i*i)) >>results; fi
        done
        echo drained
  report:
    image: debian:12
    volumes: ["spool:/spool:ro"]
    depends_on: {worker: {condition: service_completed_successfully}}
    command: sh -c 'until [ $$(wc -l </spool/results) -ge 6 ]; do sleep 0.1; done; sort
      -n /spool/results'
volumes: {spool: {}}
