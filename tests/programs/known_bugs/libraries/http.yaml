# An HTTP client, and a server that sends each request's body back.
services:
  echo:
    build: .
    command: /usr/bin/python3 -S echo_server.py
    healthcheck: {test: curl -fsd ready localhost}
x-seedbed:
  clients:
    user: ${PROGRAM:?} client
  workload: {operations: 100}
