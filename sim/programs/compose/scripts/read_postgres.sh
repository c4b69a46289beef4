# Starts psql as the superuser that the service's variables name. The arguments are further options.
# shellcheck shell=sh
value() { if [ -n "$2" ]; then cat "$2"; else printf %s "$1"; fi; }
user=$(value "${POSTGRES_USER:-${POSTGRESQL_USERNAME:-postgres}}" "$POSTGRES_USER_FILE")
database=$(value "${POSTGRES_DB:-${POSTGRESQL_DATABASE:-$user}}" "$POSTGRES_DB_FILE")
password=$(value "${POSTGRES_PASSWORD:-$POSTGRESQL_PASSWORD}" "$POSTGRES_PASSWORD_FILE")
PGPASSWORD=$password PGDATABASE=$database exec psql -U "$user" "$@"
