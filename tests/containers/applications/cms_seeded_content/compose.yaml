services:
  cms:
    build: .
    volumes:
      - content:/site/content
      - cache:/site/cache
    command:
      - bash
      - -ec
      - |
        stat -c '%n %U %a' /site/content /site/content/theme
        echo "cache [$$(ls /site/cache)]"; echo hello >/site/content/post
  indexer:
    image: debian:12
    volumes: ["content:/content:ro"]
    depends_on: {cms: {condition: service_completed_successfully}}
    command: sh -c 'stat -c "%n %u %U" /content/*; cat /content/*'
volumes: {content: {}, cache: {}}
