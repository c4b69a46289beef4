#!/bin/sh
# members.sh add|remove ADDRESS. A newcomer joins by itself, and is added once it has a vote.
api=http://127.0.0.1:4646/v1
# The write shows that the list is not stale.
curl -sf -m 2 -X PUT -o /dev/null -d '{"Items": {"value": "x"}}' "$api/var/probe" || exit 1
list=$(curl -sf -m 2 "$api/operator/raft/configuration") || exit 1
server=$(echo "$list" | tr '{' '\n' | grep -F "\"$2:4647\"")
if [ "$1" = add ]; then
  echo "$server" | grep -qF '"Voter":true'
elif [ -n "$server" ]; then
  id=$(echo "$server" | sed 's/.*"ID":"\([^"]*\)".*/\1/')
  curl -sSf -m 2 -X DELETE "$api/operator/raft/peer?id=$id"
fi
