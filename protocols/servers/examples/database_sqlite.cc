#include "protocols/servers/examples/database_sqlite.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <utility>

#include "protocols/servers/examples/database_sql.h"
#include "protocols/servers/examples/sqlite_copy.h"
#include "sim/core/guard.h"
#include "sim/os/supervisor/data/storage.h"
#include "sim/os/supervisor/file_tree.h"

namespace seedbed::servers {
namespace {

constexpr std::string_view kSqliteHeader{"SQLite format 3\0", 16};

// The first bytes of a regular file of the node's own, or else nothing. Needs a ChildDoor.
guest::Content content_of_own_file(const guest::FileTree& tree, const std::string& path,
                                   uint64_t limit = UINT64_MAX) {
  const guest::Location file = tree.own_file_at(path);
  if (file.inode == nullptr || !S_ISREG(file.mode)) return {};
  if (file.inode->cached != nullptr) return file.inode->cached->content;
  std::error_code error;
  const uintmax_t size = std::filesystem::file_size(file.inode->content, error);
  std::string bytes(error ? 0 : std::min<uintmax_t>(size, limit), '\0');
  std::ifstream(file.inode->content, std::ios::binary).read(bytes.data(), std::ssize(bytes));
  guest::Content content;
  content.write(0, bytes);
  return content;
}

int64_t sqlite_pragma(SqliteCopy& copy, const std::string& name) {
  SqliteQuery query(copy, "PRAGMA " + name);
  return query.next() ? query.values().at(0).get<int64_t>() : 0;
}

FirstSqliteCopy first_copy_of(SqliteCopy& copy, const SqlCatalog& catalog) {
  FirstSqliteCopy first{.content = copy.database(),
                        .schema_version = sqlite_pragma(copy, "schema_version"),
                        .page_bytes = static_cast<uint64_t>(sqlite_pragma(copy, "page_size")),
                        .tables = catalog.tables};
  // Gives the copy its own list of sectors. Otherwise the first write of each trial would do so.
  first.content.replace(0, first.content.sector(0));
  for (SqliteQuery pages(copy, "SELECT pageno - 1, name FROM dbstat"); pages.next();) {
    const programs::Json page = pages.values();
    first.owners[page.at(0).get<uint64_t>()] = page.at(1).get<std::string>();
  }
  if (!copy.error().empty()) first.owners.clear();
  return first;
}

// Each change of a table changes one of the pages that it had before.
std::set<std::string> owners_of_changed_pages(const FirstSqliteCopy& first,
                                              const guest::Content& now) {
  std::set<std::string> owners;
  const auto note_change = [&](uint64_t sector) {
    const auto owner = first.owners.find(sector * guest::kSectorBytes / first.page_bytes);
    if (owner != first.owners.end()) owners.insert(owner->second);
  };
  auto old = first.content.sectors().begin();
  const auto end = first.content.sectors().end();
  for (const auto& [index, sector] : now.sectors()) {
    for (; old != end && old->first < index; ++old) note_change(old->first);
    const bool was_there = old != end && old->first == index;
    if (!was_there || (old->second != sector && *old->second != *sector)) note_change(index);
    if (was_there) ++old;
  }
  for (; old != end; ++old) note_change(old->first);
  return owners;
}

struct SqliteTableVersions {
  SqliteCopy* first = nullptr;  // null if that copy lacks the table, as is the next
  SqliteCopy* now = nullptr;
};

// Both versions are read side by side, so equal rows cancel out before they use memory.
void add_changes_of_table(const SqlTable& table, const SqliteTableVersions& versions,
                          DatabaseReading& reading) {
  const std::string sql = "SELECT * FROM " + sql_quoted(table.name, '"');
  std::optional<SqliteQuery> old_rows;
  std::optional<SqliteQuery> new_rows;
  if (versions.first != nullptr) old_rows.emplace(*versions.first, sql);
  if (versions.now != nullptr) new_rows.emplace(*versions.now, sql);
  std::map<programs::Json, int> balances;
  const auto count_next = [&](std::optional<SqliteQuery>& rows, int sign) {
    if (!rows || !rows->next()) return false;
    const auto entry = balances.try_emplace(rows->values()).first;
    if ((entry->second += sign) == 0) balances.erase(entry);
    return true;
  };
  for (bool has_more = true; has_more;) {
    has_more = count_next(old_rows, -1);
    has_more |= count_next(new_rows, 1);
  }
  for (const SqliteCopy* copy : {versions.first, versions.now}) {
    if (copy != nullptr && !copy->error().empty())
      return reading.mark_unread(table.subject, copy->error());
  }
  for (const auto& [values, balance] : balances) {
    const std::vector<std::string> names = (balance < 0 ? old_rows : new_rows)->column_names();
    programs::Json row;
    for (size_t i = 0; i < names.size(); ++i) row[names[i]] = values.at(i);
    const std::string entry =
        std::string(balance < 0 ? 1 : 0, kMarkOfGoneRow) + programs::to_line(row);
    for (int i = 0; i < std::abs(balance); ++i) reading.rows[table.subject].insert(entry);
  }
}

void add_changes_of_database(const FirstSqliteCopy& first, SqliteCopy& now,
                             const SqlCatalog& catalog, DatabaseReading& reading) {
  const bool knows_pages =
      !first.owners.empty() && sqlite_pragma(now, "schema_version") == first.schema_version;
  const std::set<std::string> changed = owners_of_changed_pages(first, now.database());
  const auto has = [](const std::vector<SqlTable>& tables, const SqlTable& table) {
    return std::ranges::count(tables, table.name, &SqlTable::name) > 0;
  };
  SqliteCopy old({.database = first.content});
  for (const SqlTable& table : catalog.tables) {
    if (!knows_pages || changed.contains(table.name))
      add_changes_of_table(table, {has(first.tables, table) ? &old : nullptr, &now}, reading);
    for (const SqlColumn& column : table.columns) {
      if (column.is_generated) reading.generated_columns.insert(table.subject + "." + column.name);
    }
  }
  for (const SqlTable& table : first.tables) {
    if (!has(catalog.tables, table)) add_changes_of_table(table, {.first = &old}, reading);
  }
}

class SqliteSource final : public DatabaseSource {
 public:
  SqliteSource(programs::Machine& server, std::shared_ptr<SqliteFiles> files)
      : server_(server), files_(std::move(files)) {
    auto& on_use = server.files().on_use;
    on_use = [earlier = on_use, files = files_](const std::string& path, guest::PathUse use) {
      if (earlier) earlier(path, use);
      if (use == guest::PathUse::kChange) files->written.insert(path);
    };
  }

  void read(DatabaseReading& reading) override {
    const ChildDoor door;
    if (reading.is_baseline) find_databases();
    for (auto& [path, first] : files_->databases) read_database(path, first, reading);
    for (const std::string& path : files_->written) {
      // The names of its log and its journal begin with that of a database.
      const auto is_its_database = [&](const auto& database) {
        return path.starts_with(database.first);
      };
      if (std::ranges::none_of(files_->databases, is_its_database) && !header_of(path).empty())
        reading.changed_files.insert(path);
    }
  }

  void skip_ids(uint32_t /*count*/) override {}  // that would change a file that a program has open

 private:
  std::string header_of(const std::string& path) const {
    return content_of_own_file(server_.files(), path, kSqliteHeader.size())
        .read(0, kSqliteHeader.size());
  }

  // A new database is empty until its first commit, so an empty file is examined again.
  void find_databases() {
    std::erase_if(files_->written, [&](const std::string& path) {
      const std::string header = header_of(path);
      if (header == kSqliteHeader) files_->databases.try_emplace(path);
      return !header.empty() || !server_.files().own_file_at(path).exists();
    });
  }

  void read_database(const std::string& path, FirstSqliteCopy& first, DatabaseReading& reading) {
    const guest::FileTree& tree = server_.files();
    const std::string& role = server_.role().name();
    SqliteCopy now({.database = content_of_own_file(tree, path),
                    .write_ahead_log = content_of_own_file(tree, path + "-wal"),
                    .rollback_journal = content_of_own_file(tree, path + "-journal")});
    std::vector<std::string> lines;
    for (SqliteQuery listing(now, database_scripts().at("list_sqlite.sql")); listing.next();)
      lines.push_back(listing.values().at(0).get<std::string>());
    const std::optional<SqlCatalog> catalog = catalog_of(lines, role);
    if (!catalog) return reading.mark_unread(role, path + ": " + now.error());
    if (reading.is_baseline && sqlite_pragma(now, "schema_version") != first.schema_version)
      first = first_copy_of(now, *catalog);
    if (first.schema_version >= 0) add_changes_of_database(first, now, *catalog, reading);
  }

  programs::Machine& server_;
  std::shared_ptr<SqliteFiles> files_;
};

}  // namespace

std::unique_ptr<DatabaseSource> make_sqlite_source(programs::Machine& server,
                                                   std::shared_ptr<SqliteFiles> files) {
  return std::make_unique<SqliteSource>(server, std::move(files));
}

}  // namespace seedbed::servers
