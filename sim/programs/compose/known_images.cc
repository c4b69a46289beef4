#include "sim/programs/compose/known_images.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "sim/os/process/variables.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/compose/broker_images.h"
#include "sim/programs/compose/mariadb_image.h"
#include "sim/programs/compose/mounts.h"
#include "sim/programs/compose/service_keys.h"

namespace seedbed::compose_file {
namespace {

struct ImageName {
  std::string repository;
  std::string tag;
};

ImageName official_name(std::string_view image) {
  image = image.substr(0, image.find('@'));
  for (const std::string_view prefix : {"docker.io/", "library/"}) {
    if (image.starts_with(prefix)) image.remove_prefix(prefix.size());
  }
  const size_t colon = std::min(image.find(':'), image.size());
  return {std::string(image.substr(0, colon)),
          std::string(image.substr(std::min(colon + 1, image.size())))};
}

int leading_number(const std::string& text) {
  int number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// Until February 2020, the image let everybody in if it had no password. A tag of an exact version
// of that time was never built again.
bool trusts_without_password(const std::string& tag) {
  constexpr std::pair<std::string_view, int> kLastReleases[] = {
      {"9.3.", 25}, {"9.4.", 25}, {"9.5.", 20}, {"9.6.", 16}, {"10.", 11}, {"11.", 6}, {"12.", 1}};
  return std::ranges::any_of(kLastReleases, [&](const auto& release) {
    const auto& [series, last] = release;
    return tag.starts_with(series) && leading_number(tag.substr(series.size())) <= last;
  });
}

// Debian keeps PostgreSQL's programs off the PATH. Returns the folder of the version in `tag`, or
// else of the newest, or else an empty text.
std::string debian_postgres_folder(const std::string& tag) {
  int chosen = 0;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/usr/lib/postgresql", error)) {
    if (!exists(entry.path() / "bin/initdb", error)) continue;
    const int version = leading_number(entry.path().filename().string());
    chosen = std::max(chosen, version);
    if (version != leading_number(tag)) continue;
    chosen = version;
    break;
  }
  return chosen == 0 ? "" : fmt::format("/usr/lib/postgresql/{}/bin", chosen);
}

// A database lies in /data, whichever `folder` the service names.
void remove_database_volume(Service& service, const std::string& folder, Warnings& warnings) {
  std::erase_if(service.mounts, [&](const Mount& mount) {
    if (!is_at_or_below(folder, mount.target)) return false;
    if (std::error_code error;
        mount.type == "bind" && !std::filesystem::is_empty(mount.source, error) && !error)
      warn_of_difference(mount.place, "starting with the database in " + mount.source, warnings);
    if (mount.type == "tmpfs")
      warn_of_difference(mount.place, "emptying a tmpfs at each start", warnings);
    if (mount.is_shared)
      warn_of_difference(mount.place, "sharing the files of this database", warnings);
    return true;
  });
}

void stand_in_for_postgres(RoleDraft& role, const std::string& tag, Warnings& warnings) {
  Variables& variables = role.service.environment;
  const Place place = role.service.keys["image"].place;
  const auto is_set = [&](const std::string& name) {
    return variables.contains(name) && !variables[name].empty();
  };
  if (role.command.empty() || role.command.front().starts_with('-'))
    role.command.insert(role.command.begin(), "postgres");
  if (const std::string folder = debian_postgres_folder(tag); !folder.empty())
    role.add("env", "PATH^=" + folder, place);  // before the wrappers, which start Perl
  role.add("package", "postgresql", place);
  // The image serves for its tools, too.
  if (role.command.front() != "postgres" || role.service.entrypoint) return;
  for (const char* const name :
       {"POSTGRES_USER_FILE", "POSTGRES_INITDB_ARGS_FILE", "POSTGRES_INITDB_WALDIR"}) {
    if (is_set(name)) place.refuse(fmt::format("environment: {} is not supported", name));
  }
  const bool has_password = is_set("POSTGRES_PASSWORD") || is_set("POSTGRES_PASSWORD_FILE");
  if (!is_set("POSTGRES_HOST_AUTH_METHOD")) {
    variables["POSTGRES_HOST_AUTH_METHOD"] =
        !has_password && trusts_without_password(tag) ? "trust" : "md5";
  }
  if (!has_password && revealed(variables["POSTGRES_HOST_AUTH_METHOD"]) != "trust")
    place.refuse("this image needs POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust");
  if (!is_set("POSTGRES_USER")) variables["POSTGRES_USER"] = "postgres";
  remove_database_volume(
      role.service,
      variables.contains("PGDATA") ? revealed(variables["PGDATA"]) : "/var/lib/postgresql/data",
      warnings);
  variables["PGDATA"] = "/data";
  variables.try_emplace("PGHOST", "/tmp/seedbed-postgres");
  variables["LC_ALL"] = "C.UTF-8";
  // With these, a local client such as that of a query may need the password too.
  if (is_set("POSTGRES_INITDB_ARGS") && is_set("POSTGRES_PASSWORD"))
    variables.try_emplace("PGPASSWORD", variables["POSTGRES_PASSWORD"]);
  role.stop_signal = "SIGINT";
  role.data_image = command_line({"sh", "-c", image_scripts().at("make_postgres.sh")});
  role.is_stand_in = true;
  // No server of the host uses that folder. As an option, it also holds with another config_file.
  role.command.insert(role.command.begin() + 1, {"-k", "/tmp/seedbed-postgres"});
  role.command.insert(role.command.begin(),
                      {"sh", "-c", image_scripts().at("start_postgres.sh"), "sh"});
  // Puts the version into the log, and the program's hash into reproducers.
  role.add("setup", "postgres --version", place);
}

// The image starts Redis in /data, and without protected mode.
void stand_in_for_redis(RoleDraft& role) {
  Words& command = role.command;
  if (command.empty() || command.front().starts_with('-') || command.front().ends_with(".conf"))
    command.insert(command.begin(), "redis-server");
  role.add("package", "redis-server", role.service.keys["image"].place);
  if (!runs_program_of_image(role.service, command.front(), "redis-server")) {
    command.insert(command.begin(), {"sh", "-c", R"(cd /data && exec "$@")", "sh"});
    return;
  }
  role.is_stand_in = true;
  command.front() = "redis-server";
  const bool has_file = command.size() > 1 && !command[1].starts_with('-');
  command.insert(command.begin() + (has_file ? 2 : 1),
                 {"--dir", "/data", "--protected-mode", "no"});
}

}  // namespace

bool runs_program_of_image(const Service& service, const std::string& word, const char* name) {
  const std::string path = fmt::format("/usr/local/bin/{}", name);
  const auto hides_it = [&](const Mount& mount) { return is_at_or_below(path, mount.target); };
  return (word == name || word == path) && std::ranges::none_of(service.mounts, hides_it);
}

Words sql_client_of(const Service& service) {
  const std::string image = official_name(service.image).repository;
  if (!service.build_context.empty() || !service.keys["x-seedbed"]["command"].is_null()) return {};
  if ((image == "mariadb" || image == "mysql") && starts_mariadb(service))
    return mariadb_client(service);
  const Words command = service.command.value_or(Words());
  const bool is_server = command.empty() || command[0].starts_with('-') || command[0] == "postgres";
  if (image != "postgres" || service.entrypoint || !is_server) return {};
  Variables variables = service.environment;
  const std::string user =
      variables["POSTGRES_USER"].empty() ? "postgres" : variables["POSTGRES_USER"];
  return {"psql", "-U", user, "-d",
          variables["POSTGRES_DB"].empty() ? user : variables["POSTGRES_DB"]};
}

Words client_of_broker_image(const Service& service) {
  return broker_client_of(service, official_name(service.image).repository);
}

void stand_in_for_known_image(RoleDraft& role, Warnings& warnings) {
  const ImageName name = official_name(role.service.image);
  if (!role.service.build_context.empty()) return;
  std::string server;
  if (name.repository == "postgres") {
    server = "initdb";
    stand_in_for_postgres(role, name.tag, warnings);
  } else if (name.repository == "redis") {
    server = "redis-server";
    stand_in_for_redis(role);
  } else if (name.repository == "mariadb" || name.repository == "mysql") {
    server = "mariadbd";
    stand_in_for_mariadb(role);
    role.is_stand_in = starts_mariadb(role.service);
    if (role.is_stand_in) remove_database_volume(role.service, "/var/lib/mysql", warnings);
  } else if (const auto broker = stand_in_for_broker(role, name.repository)) {
    server = *broker;
    role.is_stand_in = true;
    for (const char* const folder :
         {"/var/lib/rabbitmq/mnesia", "/data/db", "/var/lib/kafka/data", "/bitnami/kafka"})
      remove_database_volume(role.service, folder, warnings);
  } else {
    return;
  }
  role.is_known_image = true;
  role.lacks_program = (role.is_stand_in || role.lacks_program) &&
                       find_on_path(server, "", role.fields["env"].texts()) == server;
}

}  // namespace seedbed::compose_file
