#!/bin/sh
# Waits for three voters.
url=http://127.0.0.1:8200/v1/sys/storage/raft/configuration
until [ "$(curl -s -H 'X-Vault-Token: test' $url | grep -o '"voter":true' | wc -l)" = 3 ]; do
  sleep 1
done
