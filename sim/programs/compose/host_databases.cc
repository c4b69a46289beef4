#include "sim/programs/compose/host_databases.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "sim/core/check.h"
#include "sim/os/process/command.h"
#include "sim/os/process/variables.h"
#include "sim/programs/compose/example_databases.h"
#include "sim/programs/compose/known_images.h"
#include "sim/programs/compose/scenario_text.h"
#include "sim/programs/compose/service_role.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/run/text/unvalidated_scenario.h"

namespace seedbed::compose_file {
namespace {

using servers::wire::Options;
using SqlClients = std::map<std::string, Words>;  // by the role of each database; empty for Redis

Service service_of_database(const servers::wire::Service& wanted, const Place& place) {
  Service service{
      .name = wanted.role(), .image = wanted.database(), .keys = Tree(Tree::Kind::kMapping, place)};
  service.role = service.keys.key = wanted.role();
  service.keys.set("image", service.image);
  if (service.name != role_name(service.name))
    place.refuse(fmt::format("a database needs a `role` such as \"db\", not '{}'", service.name));
  if (programs::runs_in_image(wanted)) service.keys.refuse("a database of the host has no image");
  if (service.image == "postgres") {
    service.environment = {{"POSTGRES_HOST_AUTH_METHOD", "trust"}};
    service.health_test = {"CMD-SHELL", R"(pg_isready -U "$POSTGRES_USER" -d postgres)"};
  } else if (service.image == "mariadb") {
    service.environment = {{"MARIADB_ALLOW_EMPTY_ROOT_PASSWORD", "1"}, {"MYSQL_DATABASE", "app"}};
    service.health_test = {"CMD", "healthcheck.sh"};
  } else if (service.image == "redis") {
    if (!wanted.schema().empty()) service.keys.refuse("Redis has no schema");
    service.health_test = {"CMD", "redis-cli", "ping"};
  } else {
    service.keys.refuse(fmt::format("'{}' is none of postgres, mariadb and redis", service.image));
  }
  return service;
}

// The files run in the order of their targets' names.
void mount_schema(Service& service, const std::filesystem::path& file) {
  constexpr std::array kEndings{".sql", ".sql.gz", ".sql.xz", ".sql.zst", ".sh"};
  const std::string name = file.filename();
  if (std::ranges::none_of(kEndings, [&](const char* ending) { return name.ends_with(ending); }))
    service.keys.refuse(fmt::format("the schema '{}' is no .sql or .sh file", name));
  service.mounts.push_back(
      {.key = "schema",
       .type = "bind",
       .source = file.lexically_normal(),
       .target = fmt::format("/docker-entrypoint-initdb.d/{:03}-{}", service.mounts.size(), name),
       .is_read_only = true,
       .place = service.keys.place});
}

// A scenario with only this service.
run::Scenario translated_alone(const Service& service, const std::filesystem::path& folder,
                               const ProtocolSpec& protocol) {
  Tree fields(Tree::Kind::kMapping, service.keys.place);
  fields.set("protocol", protocol.name);
  Warnings none;
  add_role(service, {.project = folder, .scenario = folder}, fields, none);
  return parse_unvalidated_scenario(ScenarioText(fields, protocol).text(), "", "", {&protocol, 1})
      .data;
}

run::Role& find_or_add_role(run::Scenario& data, const std::string& name) {
  for (run::Role& role : *data.mutable_role()) {
    if (role.name() == name) return role;
  }
  return *data.add_role();
}

// `options` are those that the scenario gives to the server.
void add_to_examples(Service service, const std::string& options, examples::Examples& examples) {
  if (std::ranges::count(examples.database(), service.role, &examples::Database::role) > 0) return;
  service.command = words_of({options, "."});
  examples::Database& database = *examples.add_database();
  database.set_role(service.role);
  database.set_client(command_line(example_client_of(service, RunsIn::kHost)));
}

// What the scenario itself says about the role and the service wins. Returns the SQL client.
Words add_database(Scenario& scenario, Options& options, servers::wire::Service& wanted,
                   const std::filesystem::path& folder, const Place& place) {
  Service service = service_of_database(wanted, place);
  run::Role& role = find_or_add_role(scenario.data, wanted.role());
  if (role.client() || !(role.command().empty() || role.command().starts_with('-')))
    service.keys.refuse("a database is a server, and its role's `command` has only options");
  for (const std::string& change : role.env()) {
    if (change.starts_with("POSTGRES_") || change.starts_with("MARIADB_") ||
        change.starts_with("MYSQL_"))
      apply_changes({change}, service.environment);
  }
  const std::filesystem::path start =
      folder / (role.directory().empty() ? scenario.data.directory() : role.directory());
  for (const std::string& file : wanted.schema()) mount_schema(service, start / file);

  const run::Scenario made = translated_alone(service, start, *scenario.protocol);
  const run::Role own_role = std::exchange(role, made.role(0));
  role.MergeFrom(own_role);
  if (!own_role.command().empty())
    role.set_command(made.role(0).command() + " " + own_role.command());

  if (options.has_examples())
    add_to_examples(service, own_role.command(), *options.mutable_examples());

  Options made_options;
  CHECK(made.options().UnpackTo(&made_options));
  if (wanted.stop_signal().empty()) wanted.set_stop_signal(made_options.service(0).stop_signal());
  wanted.mutable_mount()->MergeFrom(made_options.service(0).mount());
  wanted.clear_database();
  wanted.clear_schema();
  made_options.clear_service();
  options.MergeFrom(made_options);
  return sql_client_of(service);
}

// A scenario that names any order of starts keeps it.
void start_servers_after_databases(const run::Scenario& data, const SqlClients& databases,
                                   Options& options) {
  auto& services = *options.mutable_service();
  if (std::ranges::any_of(services, [](const auto& one) { return !one.depends_on().empty(); }))
    return;
  for (const run::Role& role : data.role()) {
    if (role.client() || databases.contains(role.name())) continue;
    const auto found = std::ranges::find(services, role.name(), &servers::wire::Service::role);
    servers::wire::Service& service = found == services.end() ? *services.Add() : *found;
    service.set_role(role.name());
    for (const auto& [name, client] : databases) {
      servers::wire::Dependency& dependency = *service.add_depends_on();
      dependency.set_role(name);
      dependency.set_condition("ready");
    }
  }
}

void complete_queries(SqlClients databases, Options& options) {
  std::erase_if(databases, [](const auto& database) { return database.second.empty(); });
  for (servers::wire::Query& query : *options.mutable_no_rows()) {
    if (query.role().empty() && databases.size() == 1) query.set_role(databases.begin()->first);
    if (query.client().empty() && databases.contains(query.role()))
      query.set_client(command_line(databases[query.role()]));
  }
}

}  // namespace

void add_host_databases(Scenario& scenario, const std::filesystem::path& folder,
                        const Place& place) {
  Options* const of_servers = programs::options_of_servers(scenario);
  if (of_servers == nullptr) return;
  Options& options = *of_servers;
  SqlClients databases;
  for (servers::wire::Service& service : *options.mutable_service()) {
    if (!service.database().empty())
      databases[service.role()] = add_database(scenario, options, service, folder, place);
  }
  if (databases.empty()) return;
  start_servers_after_databases(scenario.data, databases, options);
  complete_queries(databases, options);
}

}  // namespace seedbed::compose_file
