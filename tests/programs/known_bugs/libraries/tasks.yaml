# A job queue that may lose a job in a fault. Afterwards it must run new jobs again.
services:
  redis: {extends: {file: stores.yaml, service: redis}}
  worker: {extends: {file: queue.yaml, service: worker}}
x-seedbed:
  clients:
    user: ${PROGRAM} client
  workload: {operations: 30}
