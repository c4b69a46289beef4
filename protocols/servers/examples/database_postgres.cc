// Reads PostgreSQL, with one psql for each of its databases.
#include <fmt/format.h>

#include <map>
#include <utility>

#include "protocols/servers/examples/database_sql.h"
#include "sim/os/process/quoted_word.h"

namespace seedbed::servers {
namespace {

constexpr SqlDialect kPostgresDialect{
    .name = "postgres",
    .options = " -XqAtw",
    .version = "EXECUTE seedbed_version;",
    .end_mark = "\\echo seedbed_end",
    // A column of the type json keeps the line breaks with which it was written.
    .row_as_json = [](const SqlTable&) -> std::string {
      return "replace(row_to_json(t.*)::text, chr(10), ' ')";
    },
    .prepare =
        [](const std::string& query) {
          // Deallocating a statement that does not exist would be an error.
          return fmt::format(
              "SELECT 'DEALLOCATE seedbed_rows' FROM pg_prepared_statements "
              "WHERE name = 'seedbed_rows' \\gexec\nPREPARE seedbed_rows AS {};",
              query);
        },
    .add_triggers =
        [](const SqlTable& table, uint64_t key) {
          return fmt::format("SELECT seedbed.add_triggers({}, {});\n",
                             sql_quoted(name_in_sql(table, '"'), '\''), key);
        }};

// A name alone could be mistaken for a connection string.
std::string option_for_database(const std::string& name) {
  std::string escaped;
  for (const char c : name)
    escaped += c == '\\' || c == '\'' ? std::string{'\\', c} : std::string{c};
  return " -d " + as_one_word(fmt::format("dbname='{}'", escaped));
}

class PostgresSource final : public DatabaseSource {
 public:
  PostgresSource(programs::Machine& server, std::string client)
      : server_(server),
        client_(std::move(client)),
        main_(server, kPostgresDialect, {.client = client_, .prefix = server.role().name()}) {}

  void read(DatabaseReading& reading) override {
    main_.read(reading);
    for (const std::string& name : other_databases()) {
      SqlSource& other = source_of(name);
      other.read(reading);
      if (name != "postgres" || !other.catalog() || !other.catalog()->tables.empty()) continue;
      other.close();
      ignores_maintenance_database_ = true;
    }
  }

  void skip_ids(uint32_t count) override {
    main_.skip_ids(count);
    for (const std::string& name : other_databases()) source_of(name).skip_ids(count);
  }

 private:
  std::set<std::string> other_databases() const {
    std::set<std::string> names;
    if (main_.catalog()) names = main_.catalog()->other_databases;
    if (ignores_maintenance_database_) names.erase("postgres");
    return names;
  }

  SqlSource& source_of(const std::string& database) {
    const SqlSource::Names names{.client = client_ + option_for_database(database),
                                 .prefix = server_.role().name() + "." + database};
    return others_.try_emplace(database, server_, kPostgresDialect, names).first->second;
  }

  programs::Machine& server_;
  std::string client_;
  SqlSource main_;
  std::map<std::string, SqlSource> others_;
  // Each server has the database "postgres". If it is empty at first, it is not worth a client.
  bool ignores_maintenance_database_ = false;
};

}  // namespace

std::unique_ptr<DatabaseSource> make_postgres_source(programs::Machine& server,
                                                     std::string client) {
  return std::make_unique<PostgresSource>(server, std::move(client));
}

}  // namespace seedbed::servers
