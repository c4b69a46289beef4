services:
  app: {build: ., command: [--name, world]}
