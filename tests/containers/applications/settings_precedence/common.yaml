services:
  base:
    build: .
    environment: {APP_C: common, APP_D: common}
