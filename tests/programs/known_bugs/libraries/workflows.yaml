# A workflow engine that runs inside the client. A workflow adds an item to a set.
services:
  postgres: {extends: {file: stores.yaml, service: postgres}}
x-seedbed:
  clients:
    user: ${PROGRAM:?} client
  history: {model: set, consistency: eventual}
  workload: {operations: 30}
