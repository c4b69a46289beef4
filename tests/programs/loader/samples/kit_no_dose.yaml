services:
  a: {image: example, command: sleep 100000, restart: always}
  b: {image: example, command: sleep 100000, restart: always, scale: 3}
x-seedbed:
  options: {kit: {adapter: python3 adapter.py, role: b}}
  faults: {dose: []}
