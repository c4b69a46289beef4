services:
  a:
    image: example
    command: sleep 100000
    healthcheck: {test: "true", start_period: 20s}
x-seedbed:
  hosts: {pay.example.com: {command: sleep 100000}}
  http: {service: "a:80", model: set, write: "POST /{value}", read: GET /, idempotent: false}
