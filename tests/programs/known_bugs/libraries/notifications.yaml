# A library that listens for PostgreSQL's notifications. After the faults they must arrive again.
services:
  postgres: {extends: {file: stores.yaml, service: postgres}}
x-seedbed:
  clients:
    user: ${PROGRAM:?} client
  workload: {operations: 100}
