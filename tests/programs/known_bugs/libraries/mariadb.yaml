# A library that keeps a set in MariaDB.
services:
  mariadb: {extends: {file: stores.yaml, service: mariadb}}
x-seedbed:
  clients:
    user: ${PROGRAM:?} client
  history: {model: set, ignore: [echo]}
  workload: {operations: 100}
