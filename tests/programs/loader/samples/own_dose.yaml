services:
  a: {image: example, command: sleep 100000, restart: always}
  b: {image: example, command: sleep 100000, restart: always, scale: 3}
x-seedbed:
  clients: {user: sleep 1}
  faults: {begin_ms: 3000, dose: [{fault: kill}]}
