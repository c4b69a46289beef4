# Writes the image's configuration into the folder $1. The script of servers/rabbitmq follows.
# shellcheck shell=sh
export RABBITMQ_NODENAME=rabbit@localhost
unset RABBITMQ_ERLANG_COOKIE
{
  echo 'loopback_users.guest = false'
  for file in /etc/rabbitmq/rabbitmq.conf /etc/rabbitmq/conf.d/*.conf; do
    [ ! -f "$file" ] || { cat "$file"; echo; }
  done | sed 's/^management\.load_definitions/load_definitions/; /^management\./d; /^prometheus\./d'
} >"$1/rabbitmq.conf"
