#include "sim/programs/compose/invariants.h"

#include <utility>

#include "sim/programs/compose/known_images.h"

namespace seedbed::compose_file {
namespace {

// `value` is a mapping of fields, or else the text of the field `main`.
Tree fields_of(const Tree& value, const std::string& main) {
  Tree fields(Tree::Kind::kMapping, value.place);
  if (!value.is_mapping()) fields.set(main, value.text());
  for (const Tree& entry : value.children()) fields.set(entry.key, entry);
  return fields;
}

Tree query_fields(const Tree& entry, const std::vector<Service>& services) {
  Tree query = fields_of(entry, "sql");
  query.set("name", entry.key);
  if (!query["role"].is_null() && !query["client"].is_null()) return query;
  std::vector<const Service*> databases;
  for (const Service& service : services) {
    if (!sql_client_of(service).empty() &&
        (query["role"].is_null() || query["role"].text() == service.role))
      databases.push_back(&service);
  }
  if (databases.size() != 1) {
    entry.refuse(databases.empty()
                     ? "no such service runs the image postgres, mariadb or mysql: write "
                       "{role: SERVICE, client: COMMAND, sql: QUERY}"
                     : "there are several databases: write {role: SERVICE, sql: QUERY}");
  }
  query.set("role", databases.front()->role);
  if (query["client"].is_null()) query.set("client", command_line(sql_client_of(*databases[0])));
  return query;
}

}  // namespace

std::optional<Tree> invariant_fields(const Tree& entry, const std::vector<Service>& services) {
  Tree fields(Tree::Kind::kMapping, entry.place);
  if (entry.key == "never_logged") {
    for (const Tree& pattern : entry.as_list())
      fields.entry("options").entry(entry.key).append(fields_of(pattern, "pattern"));
  } else if (entry.key == "no_rows") {
    for (const Tree& query : entry.entries())
      fields.entry("options").entry(entry.key).append(query_fields(query, services));
  } else if (entry.key == "tests") {
    Tree& role = fields.entry("role").append(fields_of(entry, "command"));
    if (role["name"].is_null()) role.set("name", "tests");
    role.set("client", "true");
    Tree name(role["name"].text(), entry.place);
    fields.entry("options").entry("test_role").append(std::move(name));
  } else {
    return std::nullopt;
  }
  return fields;
}

}  // namespace seedbed::compose_file
