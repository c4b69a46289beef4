# A library that keeps a set in PostgreSQL.
services:
  postgres: {extends: {file: stores.yaml, service: postgres}}
x-seedbed:
  clients:
    user: ${PROGRAM:?} client
  history: {model: set, ignore: [echo]}
  workload: {operations: 100}
