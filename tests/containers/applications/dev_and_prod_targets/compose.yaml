services:
  dev:
    build: {context: ., dockerfile: docker/Dockerfile, target: dev}
  prod:
    build: {context: ., dockerfile: docker/Dockerfile, args: {RELEASE: "2.4"}}
