services:
  app:
    extends: {file: common.yaml, service: base}
    env_file: [defaults.conf, {path: absent.conf, required: false}]
    environment: {APP_C: compose, APP_EMPTY: "", APP_PRICE: "$$5"}
  debug:
    image: debian:12
    profiles: [debug]
    command: "false"
