#!/bin/sh
# members.sh add|remove ADDRESS. A newcomer joins by itself, and is added once it has a vote.
[ "$1" = add ] || curl -s -m 5 -X PUT "http://$2:8500/v1/agent/leave"
api=http://127.0.0.1:8500/v1
# The write shows that the list is not stale.
curl -sf -m 2 -X PUT -o /dev/null "$api/kv/probe" || exit 1
list=$(curl -sf -m 2 "$api/operator/raft/configuration") || exit 1
if [ "$1" = add ]; then
  echo "$list" | grep -q "\"$2:8300\"[^}]*\"Voter\":true"
else
  ! echo "$list" | grep -qF "\"$2:8300\""
fi
