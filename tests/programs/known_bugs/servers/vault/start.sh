#!/bin/sh
# start.sh ADDRESS FIRST runs a server, and unseals it. The first server founds the cluster, with
# the token `test`. It puts the unseal key into the store, where the others get it before they join.
api=http://127.0.0.1:8200/v1
call() { curl -sf -m 60 -H "X-Vault-Token: ${token:-test}" "$@"; }
text_after() { sed -n "s/.*\"$1\":\[\?\"\([^\"]*\)\".*/\1/p"; }
pause() { sleep 0.5 && kill -0 $$ || exit; }
# A newcomer unseals in the background. A second request would unseal it twice, and it would then
# miss the loss of its leadership.
unseal() {
  until call -o /dev/null -d "{\"key\": \"$key\"}" "$api/sys/unseal"; do pause; done
  until call "$api/sys/seal-status" | grep -q '"sealed":false'; do pause; done
}

found() {
  until answer=$(call -d '{"secret_shares": 1, "secret_threshold": 1}' "$api/sys/init"); do
    pause
  done
  key=$(echo "$answer" | text_after keys) token=$(echo "$answer" | text_after root_token)
  unseal
  until call -o /dev/null -d '{"id": "test"}' "$api/auth/token/create"; do pause; done
  call -d '{"server_stabilization_time": "1s"}' "$api/sys/storage/raft/autopilot/configuration"
  call -d '{"type": "kv"}' "$api/sys/mounts/kv"
  call -d "{\"key\": \"$key\"}" "$api/kv/unseal"
}

join() {
  until key=$(call "http://$1:8200/v1/kv/unseal" | text_after key) && [ -n "$key" ]; do pause; done
  call -o /dev/null -d "{\"leader_api_addr\": \"http://$1:8200\"}" "$api/sys/storage/raft/join"
}

{
  if [ ! -s /data/key ]; then
    if [ "$1" = "$2" ]; then found; else join "$2"; fi
    unseal
    echo "$key" >/data/key
  else
    key=$(cat /data/key)
    unseal
  fi
} &
mkdir -p /data/raft
exec vault server -config /data/vault.hcl
