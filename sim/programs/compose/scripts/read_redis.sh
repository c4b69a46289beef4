# Starts the client of Redis or Valkey. The arguments are the server's configuration file, its
# password as a word of the shell, and further options. The first two may be empty.
# shellcheck shell=sh
file=$1 word=$2
shift 2
setting() {
  [ -z "$file" ] || sed -n "s/^ *$1  *[\"']\\{0,1\\}\\([^\"']*\\).*/\\1/p" "$file" | tail -n 1
}
password=$(setting requirepass) port=$(setting port)
[ -z "$word" ] || eval "password=$word"
password=${password:-${REDIS_PASSWORD:-$VALKEY_PASSWORD}}
exec "$(command -v redis-cli || command -v valkey-cli)" ${password:+-a "$password"} \
  ${port:+-p "$port"} "$@"
