services:
  a: {image: example, command: sleep 100000, restart: always}
  b: {image: example, command: sleep 100000, restart: always, scale: 3}
x-seedbed:
  tests: sleep 1
  limits: {progress_ms: 9000, look_again_ms: 0}
