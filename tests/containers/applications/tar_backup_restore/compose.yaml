services:
  data:
    image: debian:12
    volumes: [/data]
    command:
      - bash
      - -ec
      - |
        cd /data; install -d -o 70 -g 70 -m 750 base; echo rows >base/t; chown 70:71 base/t
        ln base/t base/hard; ln -s base/t current; echo seeded
  backup:
    image: debian:12
    volumes_from: ["data:ro"]
    volumes: ["archive:/archive"]
    depends_on: {data: {condition: service_completed_successfully}}
    command: tar --sort=name -czvf /archive/data.tgz -C /data .
  restore:
    image: debian:12
    volumes: ["archive:/archive:ro", "fresh:/new"]
    working_dir: /new
    depends_on: {backup: {condition: service_completed_successfully}}
    command:
      - bash
      - -ec
      - |
        tar xzf /archive/data.tgz
        stat -c '%n %u:%g %a' base; stat -c '%N %u:%g %a %h' base/* current; cat current
volumes: {archive: {}, fresh: {}}
