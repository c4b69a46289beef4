services:
  prepare:
    image: debian:12
    volumes: ["media:/media"]
    command: sh -c 'install -d -g 3000 -m 2770 /media/uploads && stat -c "%u:%g %a" /media/uploads'
  upload:
    image: debian:12
    user: "1001:1001"
    group_add: ["3000"]
    volumes: ["media:/media"]
    depends_on: {prepare: {condition: service_completed_successfully}}
    command:
      - bash
      - -ec
      - |
        umask 002; cd /media/uploads; mkdir album; echo photo >album/a.jpg
        id -G; stat -c '%n %u:%g %a' album album/a.jpg
  thumbnails:
    image: debian:12
    user: "1002:3000"
    volumes: ["media:/in"]
    depends_on: {upload: {condition: service_completed_successfully}}
    command:
      - bash
      - -ec
      - |
        cd /in/uploads/album; echo tagged >>a.jpg; cp a.jpg a.thumb; cat a.thumb
        stat -c '%n %u:%g %a' *
        if chmod 600 a.jpg 2>/dev/null; then exit 1; else echo "only the owner may chmod"; fi
  guest:
    image: debian:12
    user: nobody
    volumes: ["media:/media"]
    depends_on: {prepare: {condition: service_completed_successfully}}
    command: sh -c '! ls /media/uploads 2>&1'
volumes: {media: {}}
