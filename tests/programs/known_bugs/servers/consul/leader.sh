#!/bin/bash
# Succeeds if the local server names this address as the leader. It is cheaper than curl.
exec 3<>/dev/tcp/127.0.0.1/8500 || exit 1
printf 'GET /v1/status/leader HTTP/1.0\r\n\r\n' >&3
mapfile -u 3 lines
[[ ${lines[*]} == *"$1:"* ]]
