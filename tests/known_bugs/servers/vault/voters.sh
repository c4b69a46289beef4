#!/bin/sh
# Waits for three voters.
until [ "$(curl -s -H 'X-Vault-Token: test' http://127.0.0.1:8200/v1/sys/storage/raft/configuration |
  grep -o '"voter":true' | wc -l)" = 3 ]; do
  sleep 1
done
