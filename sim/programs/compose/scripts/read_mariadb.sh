# Starts the client of MariaDB or MySQL as root, or as another user if root's password is random.
# The arguments are further options.
# shellcheck shell=sh
value() {
  file=$(printenv "MARIADB_$1_FILE" || printenv "MYSQL_$1_FILE")
  if [ -n "$file" ]; then cat "$file"; else printenv "MARIADB_$1" || printenv "MYSQL_$1"; fi
}
user=root password=$(value ROOT_PASSWORD) database=$(value DATABASE)
[ -z "$(value RANDOM_ROOT_PASSWORD)" ] || user=$(value USER) password=$(value PASSWORD)
MYSQL_PWD=$password exec "$(command -v mariadb || command -v mysql)" "$@" --protocol=socket \
  --host=localhost --user="$user" ${database:+"--database=$database"}
