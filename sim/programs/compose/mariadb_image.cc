#include "sim/programs/compose/mariadb_image.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>

#include "sim/programs/compose/known_images.h"
#include "sim/programs/compose/mounts.h"

namespace seedbed::compose_file {
namespace {

// No server of the host uses it. Its my.cnf overrides the socket that the host's clients expect.
constexpr const char* kHome = "/tmp/seedbed-mariadb";
constexpr const char* kSocket = "/tmp/seedbed-mariadb/socket";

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
  command.insert(command.begin(), {"sh", "-c", image_scripts().at("start_mariadb.sh"), "sh"});
  role.data_image = command_line({"sh", "-c", image_scripts().at("make_mariadb.sh")});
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
