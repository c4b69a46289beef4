#!/bin/bash
# Sends its arguments to this node's member, and succeeds unless the answer is an error.
exec 3<>/dev/tcp/127.0.0.1/7000 || exit 1
echo "$*;" >&3
read -r answer <&3 && echo "$answer" && [[ $answer != error* ]]
