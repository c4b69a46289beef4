#!/bin/sh
# start.sh OPTION... runs a server. Nomad 1.6 rewrites the file of its key in place at each start,
# without a sync, so a power cut can empty it. This keeps a copy, unless NO_BACKUP is set.
keys=/data/nomad/server/keystore
if [ -z "$NO_BACKUP" ] && [ -n "$(ls $keys 2>/dev/null)" ]; then
  [ -d /data/keys ] || { cp -rT $keys /data/new && sync /data/new/* /data/new &&
    mv /data/new /data/keys && sync /data; }
  cp /data/keys/* $keys
fi
exec nomad agent -config /data/nomad.hcl -retry-interval 1s "$@"
