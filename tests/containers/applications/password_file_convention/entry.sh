# shellcheck shell=bash
set -eu
for v in "${!DB_@}"; do
  if [[ $v == *_FILE ]]; then export "${v%_FILE}=$(<"${!v}")"; unset "$v"; fi
done
exec "$@"
