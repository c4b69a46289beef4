// A row arrives as the position of its table in the catalog, a blank, and the row.
#include "protocols/servers/examples/database_sql.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "sim/core/hash.h"
#include "sim/core/strings.h"

namespace seedbed::servers {
namespace {

// A query that fails prints no rows, so this one shows that the others are complete.
constexpr std::string_view kLastSqlRow = "(complete)";
// A change of the schema and a table that has grown large each need one more.
constexpr int kMaxSqlFetches = 4;
// Fewer rows are read faster than a trial starts, so their table is left without triggers.
constexpr size_t kMaxRowsOfSmallTable = 500;

uint64_t key_in_log(const SqlTable& table) { return hash_bytes(table.subject) >> 1; }

bool is_whole_sql_output(std::string_view output) {
  return output == "seedbed_end\n" || output.ends_with("\nseedbed_end\n");
}

std::string sql_script(std::string_view verb, const SqlDialect& dialect) {
  return database_scripts().at(fmt::format("{}_{}.sql", verb, dialect.name));
}

std::vector<std::string> version_in(const std::vector<std::string>& lines) {
  std::vector<std::string> version;
  for (const std::string& line : lines) {
    if (!line.empty() && line.front() >= 'A' && line.front() <= 'z') version.push_back(line);
  }
  return version;
}

}  // namespace

std::string sql_quoted(std::string_view text, char quote) {
  std::string quoted(1, quote);
  for (const char c : text) quoted.append(c == quote ? 2 : 1, c);
  return quoted + quote;
}

std::string name_in_sql(const SqlTable& table, char quote) {
  return sql_quoted(table.schema, quote) + "." + sql_quoted(table.name, quote);
}

SqlSource::SqlSource(programs::Machine& server, const SqlDialect& dialect, const Names& names)
    : dialect_(dialect),
      role_(server.role().name()),
      prefix_(names.prefix),
      client_(server, names.client + std::string(dialect.options)) {}

void SqlSource::read(DatabaseReading& reading) {
  if (!client_.is_running()) catalog_.reset();
  DatabaseRows rows;
  Fetched fetched = Fetched::kOutdated;
  for (int fetches = 0, failures = 0; fetches < kMaxSqlFetches; ++fetches) {
    rows.clear();
    if (reading.is_baseline && fetches > 0 && catalog_) log_large_tables();
    fetched = catalog_ || list_tables() ? fetch_all(rows) : Fetched::kFailed;
    if (fetched == Fetched::kAll || (fetched == Fetched::kFailed && ++failures == 2)) break;
    if (fetched == Fetched::kFailed) catalog_.reset();
  }
  if (fetched == Fetched::kAll) {
    reading.rows.merge(rows);
  } else if (client_.is_running() && (catalog_ || list_tables())) {
    fetch_each(reading);
  } else {
    catalog_.reset();
    return reading.mark_unread(role_, client_.complaint());
  }
  for (const SqlTable& table : catalog_->tables) {
    for (const SqlColumn& column : table.columns) {
      if (column.is_generated) reading.generated_columns.insert(table.subject + "." + column.name);
    }
  }
}

void SqlSource::skip_ids(uint32_t count) {
  constexpr std::string_view kCount = "@count";
  if (!list_tables()) return;
  std::string query = sql_script("skip", dialect_);
  for (size_t at = 0; (at = query.find(kCount)) != std::string::npos;)
    query.replace(at, kCount.size(), std::to_string(count));
  Lines statements = ask(query);
  for (const SqlTable& table : catalog_->counters) {
    statements.push_back(fmt::format("UPDATE {0} SET {1} = {1} + {2};",
                                     name_in_sql(table, dialect_.quote),
                                     sql_quoted(table.columns[0].name, dialect_.quote), count));
  }
  std::string script;
  for (const std::string& statement : statements) script += statement + "\n";
  if (!script.empty()) ask(script);
}

// Returns no lines if the client has failed.
SqlSource::Lines SqlSource::ask(const std::string& script) {
  std::string input;
  if (!client_.is_running()) {
    input = sql_script("start", dialect_);
    is_prepared_ = false;
  }
  input += fmt::format("{}\n{}\n", script, dialect_.end_mark);
  Lines lines = split_terminated(client_.ask(input, is_whole_sql_output).value_or(""), '\n');
  if (!lines.empty()) lines.pop_back();
  return lines;
}

bool SqlSource::list_tables() {
  const Lines lines = ask(fmt::format("{}\n{}", dialect_.version, sql_script("list", dialect_)));
  version_ = version_in(lines);
  catalog_ = catalog_of(lines, prefix_);
  is_prepared_ = false;
  return catalog_.has_value();
}

SqlSource::Fetched SqlSource::fetch_all(DatabaseRows& rows) {
  std::string script;
  if (!std::exchange(is_prepared_, true)) {
    std::string query;
    for (size_t i = 0; i < catalog_->tables.size(); ++i) query += query_of(i) + " UNION ALL\n";
    script = dialect_.prepare(fmt::format("{}(SELECT '{}')", query, kLastSqlRow));
  }
  const Lines lines = ask(fmt::format("{}\n{}\nEXECUTE seedbed_rows;", script, dialect_.version));
  if (!client_.is_running()) return Fetched::kFailed;
  if (version_in(lines) == version_) return take_rows(lines, rows);
  catalog_.reset();
  return Fetched::kOutdated;
}

// A table that the application has locked must not hide the others.
void SqlSource::fetch_each(DatabaseReading& reading) {
  for (size_t i = 0; i < catalog_->tables.size(); ++i) {
    const std::string& subject = catalog_->tables[i].subject;
    DatabaseRows rows;
    Fetched fetched = Fetched::kOutdated;
    while (fetched == Fetched::kOutdated && client_.is_running()) {
      rows.clear();
      fetched = take_rows(ask(fmt::format("{} UNION ALL (SELECT '{}');", query_of(i), kLastSqlRow)),
                          rows);
    }
    if (fetched == Fetched::kAll) {
      reading.rows.merge(rows);
      continue;
    }
    reading.mark_unread(subject, client_.complaint());
  }
}

// A table that refuses its triggers, for example because it is locked, is read whole.
void SqlSource::log_large_tables() {
  std::string script;
  for (const SqlTable& table : catalog_->tables) {
    if (large_.contains(table.subject) && !table.is_logged && !table.evades_triggers)
      script += dialect_.add_triggers(table, key_in_log(table));
  }
  if (script.empty()) return;
  ask(sql_script("log", dialect_) + script);
  catalog_.reset();
}

std::string SqlSource::query_of(size_t table) const {
  const SqlTable& wanted = catalog_->tables[table];
  if (wanted.is_logged) {
    return fmt::format("(SELECT CONCAT('{} ', entry) FROM seedbed.changes WHERE subject = {})",
                       table, key_in_log(wanted));
  }
  return fmt::format(
      "(SELECT CONCAT('{} ', {}) FROM {} AS t{})", table, dialect_.row_as_json(wanted),
      name_in_sql(wanted, dialect_.quote),
      large_.contains(wanted.subject) ? "" : fmt::format(" LIMIT {}", kMaxRowsOfSmallTable + 1));
}

SqlSource::Fetched SqlSource::take_rows(const Lines& lines, DatabaseRows& rows) {
  if (std::ranges::find(lines, kLastSqlRow) == lines.end()) return Fetched::kFailed;
  Fetched fetched = Fetched::kAll;
  for (const std::string& line : lines) {
    size_t table = catalog_->tables.size();
    std::from_chars(line.data(), line.data() + line.size(), table);
    const size_t blank = line.find(' ');
    if (table >= catalog_->tables.size() || blank == std::string::npos) continue;
    const std::string& subject = catalog_->tables[table].subject;
    std::multiset<std::string>& of_table = rows[subject];
    of_table.insert(line.substr(blank + 1));
    if (of_table.size() <= kMaxRowsOfSmallTable || !large_.insert(subject).second) continue;
    is_prepared_ = false;
    fetched = Fetched::kOutdated;
  }
  return fetched;
}

}  // namespace seedbed::servers
