# A job queue that runs each job at least once. A job adds an item to a set.
services:
  redis: {extends: {file: stores.yaml, service: redis}}
  worker:
    build: .
    command: ${PROGRAM:?} worker
    restart: unless-stopped
    depends_on: {redis: {condition: service_healthy}}
x-seedbed:
  clients:
    user: ${PROGRAM} client
  history: {model: set, consistency: eventual}
  workload: {operations: 30}
