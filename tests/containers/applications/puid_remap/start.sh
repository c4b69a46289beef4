#!/bin/sh -e
groupmod -o -g "$PGID" abc
usermod -o -u "$PUID" abc
chown abc:abc /config
exec runuser -u abc -- "$@"
