#include "sim/compose/mariadb_image.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "sim/compose/known_images.h"
#include "sim/compose/mounts.h"

namespace seedbed::compose_file {
namespace {

// No server of the host uses it. Its my.cnf overrides the socket that the host's clients expect.
constexpr const char* kHome = "/tmp/seedbed-mariadb";
constexpr const char* kSocket = "/tmp/seedbed-mariadb/socket";

// Runs once for all seeds. A node's disk is in memory, so the redo log is small.
constexpr const char* kMakeDatabase = R"sh(set -e
mariadb-install-db --no-defaults --basedir="$(dirname "$(command -v mariadbd)")/.." \
  --datadir=/data/db --skip-test-db --skip-name-resolve --auth-root-authentication-method=normal \
  --innodb-log-file-size=8M
touch /data/uninitialised)sh";

// The arguments are the server's options. The first start initialises the database, with a server
// that the health check cannot reach.
constexpr const char* kStartServer = R"sh(set -e
set -- mariadbd --defaults-file="$MARIADB_HOME/server.cnf" --datadir=/data/db \
  --socket="$MYSQL_UNIX_PORT" --skip-name-resolve "$@"
direct_clients() { printf '[client]\nsocket=%s\n' "$MYSQL_UNIX_PORT" >"$MARIADB_HOME/my.cnf"; }
mkdir -p "$MARIADB_HOME/init"
printf '%s\n' [mysqld] character-set-server=utf8mb4 innodb-log-file-size=8M \
  "$MARIADB_OPTION_FILES" >"$MARIADB_HOME/server.cnf"
direct_clients
if [ -e /data/uninitialised ]; then (
  export MARIADB_HOME="$MARIADB_HOME/init" MYSQL_UNIX_PORT="$MARIADB_HOME/init/socket"
  direct_clients
  unset MYSQL_HOST MYSQL_PWD
  sql() { mariadb --no-defaults -uroot --default-character-set=utf8mb4 --comments "$@"; }
  text() { printf "'%s'" "$(printf %s "$1" | sed "s/['\\\\]/&&/g")"; }
  password() { if [ -n "$2" ]; then password=$(cat "$2"); else password=$1; fi; text "$password"; }
  own=$(password "$MARIADB_PASSWORD" "$MARIADB_PASSWORD_FILE")
  root=$(password "$MARIADB_ROOT_PASSWORD" "$MARIADB_ROOT_PASSWORD_FILE")
  [ -z "$MARIADB_RANDOM_ROOT_PASSWORD" ] || root=$(text "$(head -c 24 /dev/urandom | base64)")
  database=\`$(printf %s "$MARIADB_DATABASE" | sed 's/`/``/g')\`
  "$@" --skip-networking --socket="$MYSQL_UNIX_PORT" &
  server=$!
  until sql -e 'DO 1' 2>/dev/null; do kill -0 $server; sleep 0.2; done
  sql -e "CREATE USER seedbed@localhost; GRANT SELECT, EXECUTE ON *.* TO seedbed@localhost"
  [ -z "$MARIADB_DATABASE" ] || sql -e "CREATE DATABASE IF NOT EXISTS $database"
  if [ -n "$MARIADB_USER" ] && [ "$MARIADB_USER" != root ] && [ "$own" != "''" ]; then
    sql -e "CREATE USER $(text "$MARIADB_USER")@'%' IDENTIFIED BY $own"
    [ -z "$MARIADB_DATABASE" ] || sql -e "GRANT ALL ON $database.* TO $(text "$MARIADB_USER")@'%'"
  fi
  sql -e "DROP USER IF EXISTS root@'127.0.0.1', root@'::1';
    CREATE OR REPLACE USER root@$(text "$MARIADB_ROOT_HOST"), root@localhost;
    GRANT ALL ON *.* TO root@$(text "$MARIADB_ROOT_HOST"), root@localhost WITH GRANT OPTION;
    ALTER USER root@$(text "$MARIADB_ROOT_HOST") IDENTIFIED BY $root;
    ALTER USER root@localhost IDENTIFIED BY $root; SELECT $root" -Nr >"$MARIADB_HOME/root"
  load() { MYSQL_PWD=$(cat "$MARIADB_HOME/root") sql ${MARIADB_DATABASE:+"$MARIADB_DATABASE"}; }
  for file in /docker-entrypoint-initdb.d/*; do
    case $file in
      *.sh) if [ -x "$file" ]; then "$file"; else bash -e "$file"; fi ;;
      *.sql) load <"$file" ;;
      *.sql.gz) gzip -t "$file"; gzip -dc "$file" | load ;;
      *.sql.xz) xz -t "$file"; xz -dc "$file" | load ;;
      *.sql.zst) zstd -qt "$file"; zstd -dc "$file" | load ;;
    esac
  done
  kill $server
  wait $server
  rm /data/uninitialised
  sync
) fi
exec "$@")sh";

// Each is also read with MYSQL_ in place of MARIADB_.
constexpr std::array kVariables{"DATABASE",      "USER",
                                "PASSWORD",      "PASSWORD_FILE",
                                "ROOT_PASSWORD", "ROOT_PASSWORD_FILE",
                                "ROOT_HOST",     "RANDOM_ROOT_PASSWORD"};
constexpr std::array kRefusedVariables{"DATABASE_FILE", "USER_FILE",          "ROOT_HOST_FILE",
                                       "PASSWORD_HASH", "ROOT_PASSWORD_HASH", "REPLICATION_USER",
                                       "MASTER_HOST"};

std::string setting(const Service& service, const std::string& name) {
  for (const char* const prefix : {"MARIADB_", "MYSQL_"}) {
    const auto found = service.environment.find(prefix + name);
    if (found != service.environment.end() && !found->second.empty()) return found->second;
  }
  return "";
}

// The lines of an option file that include those which the service mounts, and none of the host's.
std::string mounted_option_files(const Service& service) {
  std::string lines;
  for (const Mount& mount : service.mounts) {
    if (!is_at_or_below(mount.target, "/etc/mysql") && !mount.target.starts_with("/etc/my.cnf"))
      continue;
    if (std::error_code ignored;
        mount.type == "bind" && std::filesystem::is_directory(mount.source, ignored)) {
      lines += fmt::format("!includedir {}\n", mount.target);
    } else if (mount.target.ends_with(".cnf")) {
      lines += fmt::format("!include {}\n", mount.target);
    }
  }
  return lines;
}

void read_variables(Service& service) {
  const Place place = service.keys["image"].place;
  const auto is_set = [&](const char* name) { return !setting(service, name).empty(); };
  for (const char* const name : kRefusedVariables) {
    if (is_set(name)) place.refuse(fmt::format("environment: MARIADB_{} is not supported", name));
  }
  if (std::ranges::none_of(std::array{"ROOT_PASSWORD", "ROOT_PASSWORD_FILE", "RANDOM_ROOT_PASSWORD",
                                      "ALLOW_EMPTY_ROOT_PASSWORD", "ALLOW_EMPTY_PASSWORD"},
                           is_set))
    place.refuse("this image needs MARIADB_ROOT_PASSWORD or MYSQL_ROOT_PASSWORD");
  for (const char* const name : kVariables) {
    if (is_set(name)) service.environment[std::string("MARIADB_") + name] = setting(service, name);
  }
  if (!is_set("ROOT_HOST")) service.environment["MARIADB_ROOT_HOST"] = "%";
  service.environment["MARIADB_OPTION_FILES"] = mounted_option_files(service);
  service.environment["MARIADB_HOME"] = kHome;
  service.environment["MYSQL_UNIX_PORT"] = kSocket;
}

// The host lacks the image's healthcheck.sh, so a query takes its place.
void replace_health_script(Service& service) {
  Words& test = service.health_test;
  if (test.empty()) return;
  std::string program = test[1];
  std::string rest;  // of a shell's line, after its first command
  if (test.front() == "CMD-SHELL") {
    program.erase(0, program.find_first_not_of(" \t\n"));
    rest = program.substr(std::min(program.find_first_of(";&|<>\n"), program.size()));
    program.resize(std::min(program.find_first_of(";&|<>\n \t"), program.size()));
  }
  if (!runs_program_of_image(service, program, "healthcheck.sh")) return;
  const Words query{"mariadb", "--no-defaults", "-useedbed", "-e", "DO 1"};
  test = rest.empty() ? query : Words{command_line(query) + " " + rest};
  test.insert(test.begin(), rest.empty() ? "CMD" : "CMD-SHELL");
}

}  // namespace

bool starts_mariadb(const Service& service) {
  const Words command = service.command.value_or(Words());
  return !service.entrypoint && (command.empty() || command.front().starts_with('-') ||
                                 command.front() == "mariadbd" || command.front() == "mysqld");
}

void stand_in_for_mariadb(RoleDraft& role) {
  const Place place = role.service.keys["image"].place;
  role.add("package", "mariadb-server", place);
  role.add("env", "PATH+=/usr/sbin", place);
  if (!starts_mariadb(role.service)) return;
  read_variables(role.service);
  Words& command = role.command;
  if (!command.empty() && !command.front().starts_with('-')) command.erase(command.begin());
  command.insert(command.begin(), {"sh", "-c", kStartServer, "sh"});
  role.data_image = command_line({"sh", "-c", kMakeDatabase});
  // Puts the version into the log, and the program's hash into reproducers.
  role.add("setup", "mariadbd --no-defaults --version", place);
  replace_health_script(role.service);
}

Words mariadb_client(const Service& service) {
  Words client{
      "mariadb",        "--no-defaults", std::string("--socket=") + kSocket, "--host=localhost",
      "--user=seedbed", "--password=",   "--default-character-set=utf8mb4"};
  if (const std::string database = setting(service, "DATABASE"); !database.empty())
    client.push_back("--database=" + database);
  return client;
}

}  // namespace seedbed::compose_file
