#!/bin/bash
# Succeeds if the local server is the active one. It is cheaper than curl.
exec 3<>/dev/tcp/127.0.0.1/8200 || exit 1
printf 'GET /v1/sys/health HTTP/1.0\r\n\r\n' >&3
read -r -u 3 _ status _
[[ $status == 200 ]]
