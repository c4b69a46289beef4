services:
  a: {image: example, command: sleep 100000, restart: always}
  b: {image: example, command: sleep 100000, restart: always, scale: 3}
x-seedbed:
  http: {service: "a:80", model: set, write: "POST /{value}", read: GET /, idempotent: false}
