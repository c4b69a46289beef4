#include "sim/programs/compose/example_databases.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "sim/programs/compose/known_images.h"
#include "sim/programs/compose/mariadb_image.h"
#include "sim/programs/compose/mounts.h"

namespace seedbed::compose_file {
namespace {

// `names` lack the registry and the owner, so "postgis" matches "ghcr.io/baosystems/postgis:16".
bool has_image_among(const Service& service, std::initializer_list<std::string_view> names) {
  std::string name = service.image.substr(0, service.image.find('@'));
  name.erase(0, name.rfind('/') + 1);
  return std::ranges::count(names, name.substr(0, name.find(':'))) > 0;
}

// An image that is built on that of a database shows by its volume what it is.
bool is_built_with_volume(const Service& service, const std::string& folder) {
  return !service.build_context.empty() &&
         std::ranges::any_of(service.mounts, [&](const Mount& mount) {
           return is_at_or_below(mount.target, folder);
         });
}

// The words of a shell's line, with their quotes and substitutions as they are written.
Words raw_shell_words(std::string_view line) {
  Words words(1);
  char closing = 0;
  for (const char c : line) {
    if (closing == 0 && std::string_view(" \t\n;&|").find(c) != std::string_view::npos) {
      if (!words.back().empty()) words.emplace_back();
      continue;
    }
    words.back() += c;
    if (closing != 0) {
      if (c == closing) closing = 0;
    } else if (c == '"' || c == '\'' || c == '`' || c == '(') {
      closing = c == '(' ? ')' : c;
    }
  }
  return words;
}

// The reader tells the kind of a database by `program`, which the script gets as its $0.
Words client_script(const std::string& script, const char* program) {
  return {"sh", "-c", image_scripts().at(script), program};
}

Words postgres_example_client(const Service& service) {
  const Words command = service.command.value_or(Words());
  if (service.entrypoint ||
      !(command.empty() || command[0].starts_with('-') || command[0] == "postgres"))
    return {};
  Words client = client_script("read_postgres.sh", "psql");
  for (const char* const name : {"-p", "--port", "port"}) {
    if (const std::string port = value_of_option(command, {name}); !port.empty())
      client.insert(client.end(), {"-p", port});
  }
  return client;
}

Words mariadb_example_client(const Service& service, RunsIn place) {
  if (!starts_mariadb(service)) return {};
  Words client = client_script("read_mariadb.sh", "mariadb");
  if (place == RunsIn::kImage) return client;
  // Only root may skip ids, but the account of the queries reads without a password.
  if (service.environment.contains("MARIADB_RANDOM_ROOT_PASSWORD") ||
      service.environment.contains("MYSQL_RANDOM_ROOT_PASSWORD"))
    return mariadb_client(service);
  client.emplace_back("--no-defaults");
  return client;
}

bool is_redis_server(std::string_view word) {
  word.remove_prefix(word.rfind('/') + 1);
  return word == "redis-server" || word == "valkey-server" || word == "redis-stack-server";
}

Words redis_example_client(const Service& service) {
  Words words = service.entrypoint.value_or(Words());
  for (const std::string& word : service.command.value_or(Words())) words.push_back(word);
  // These words are for a shell to read: a line after "sh -c", and the options of Redis Stack.
  Words of_shell;
  if (words.size() > 2 && words[0].ends_with("sh")) of_shell = raw_shell_words(words[2]);
  const bool names_server = (!words.empty() && is_redis_server(words[0])) ||
                            std::ranges::any_of(of_shell, is_redis_server);
  const bool starts_by_default =
      has_image_among(service, {"redis", "redis-stack", "redis-stack-server", "valkey"}) &&
      (words.empty() || words[0].starts_with('-') || words[0].ends_with(".conf"));
  if (!names_server && !starts_by_default) return {};
  if (of_shell.empty() && service.environment.contains("REDIS_ARGS"))
    of_shell = raw_shell_words(service.environment.at("REDIS_ARGS"));
  Words all = words;
  all.insert(all.end(), of_shell.begin(), of_shell.end());
  if (std::ranges::count(all, "--sentinel") > 0) return {};

  const auto file = std::ranges::find_if(all, [](const std::string& word) {
    return word.ends_with(".conf") && word.find(' ') == std::string::npos;
  });
  Words client = client_script("read_redis.sh", "redis-cli");
  client.push_back(file == all.end() ? "" : *file);
  client.push_back(value_of_option(of_shell, {"--requirepass"}));
  if (const std::string password = value_of_option(words, {"--requirepass"}); !password.empty())
    client.insert(client.end(), {"-a", password});
  if (const std::string port = value_of_option(all, {"--port"});
      !port.empty() && port.find_first_not_of("0123456789") == std::string::npos)
    client.insert(client.end(), {"-p", port});
  return client;
}

}  // namespace

Words example_client_of(const Service& service, RunsIn place) {
  if (!service.keys["x-seedbed"]["command"].is_null()) return {};
  if (place == RunsIn::kHost) {
    if (Words client = client_of_broker_image(service); !client.empty()) return client;
    const Words of_queries = sql_client_of(service);
    if (of_queries.empty()) return redis_example_client(service);
    return of_queries[0] == "psql" ? postgres_example_client(service)
                                   : mariadb_example_client(service, place);
  }
  if (has_image_among(service, {"postgres", "postgresql", "postgis", "pgvector", "timescaledb",
                                "timescaledb-ha"}) ||
      is_built_with_volume(service, "/var/lib/postgresql"))
    return postgres_example_client(service);
  if (has_image_among(service, {"mariadb", "mysql", "mysql-server", "percona", "percona-server"}) ||
      is_built_with_volume(service, "/var/lib/mysql"))
    return mariadb_example_client(service, place);
  return redis_example_client(service);
}

void add_example_databases(const std::vector<Service>& services, Tree& scenario) {
  if (scenario["options"]["examples"].is_null()) return;
  const std::vector<Tree> named = scenario["options"]["examples"]["database"].as_list();
  std::vector<Tree> databases = named;
  for (size_t i = 0; i < services.size(); ++i) {
    const Service& service = services[i];
    const bool is_on_host =
        !scenario["options"]["service"].children()[i]["stands_in_for"].is_null();
    const Words client = example_client_of(service, is_on_host ? RunsIn::kHost : RunsIn::kImage);
    const auto is_own = [&](const Tree& one) { return one["role"].text() == service.role; };
    if (client.empty() || std::ranges::any_of(named, is_own)) continue;
    Tree& database = databases.emplace_back(Tree::Kind::kMapping, service.keys.place);
    database.set("role", service.role);
    database.set("client", command_line(client));
  }
  if (databases.size() == named.size()) return;
  Tree all(Tree::Kind::kList, scenario.place);
  for (Tree& database : databases) all.append(std::move(database));
  scenario.entry("options").entry("examples").set("database", std::move(all));
}

}  // namespace seedbed::compose_file
