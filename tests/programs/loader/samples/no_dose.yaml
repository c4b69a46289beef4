services:
  a: {image: example, command: sleep 100000, restart: always}
  b: {image: example, command: sleep 100000, restart: always, scale: 3}
x-seedbed:
  faults: {dose: [], after_setup: false}
  options: {check_health: false}
