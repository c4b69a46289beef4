# A library that keeps a set in Redis.
services:
  redis: {extends: {file: stores.yaml, service: redis}}
x-seedbed:
  clients:
    user: ${PROGRAM:?} client
  history: {model: set, ignore: [echo]}
  workload: {operations: 100}
