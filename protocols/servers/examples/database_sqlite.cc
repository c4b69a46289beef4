#include "protocols/servers/examples/database_sqlite.h"

#include <fmt/format.h>
#include <sqlite3.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/servers/examples/database_sql.h"
#include "sim/core/guard.h"
#include "sim/os/process/temporary_root.h"
#include "sim/os/supervisor/data/storage.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/programs/records/json.h"

namespace seedbed::servers {
namespace {

constexpr std::string_view kSqliteHeader{"SQLite format 3\0", 16};
constexpr size_t kMaxSqliteBytes = size_t{64} << 20;
constexpr size_t kMaxWrittenFiles = 10'000;

// The first bytes of a regular file of the node's own, or else nothing. Needs a ChildDoor.
std::string bytes_of_own_file(const guest::FileTree& tree, const std::string& path, size_t limit) {
  const guest::Location file = tree.own_file_at(path);
  if (file.inode == nullptr || !S_ISREG(file.mode)) return "";
  if (file.inode->cached != nullptr) return file.inode->cached->content.read(0, limit);
  std::error_code error;
  const uintmax_t size = std::filesystem::file_size(file.inode->content, error);
  std::string bytes(error ? 0 : std::min<uintmax_t>(size, limit), '\0');
  std::ifstream(file.inode->content, std::ios::binary).read(bytes.data(), std::ssize(bytes));
  return bytes;
}

programs::Json value_of_sqlite_column(sqlite3_stmt* row, int column) {
  const int type = sqlite3_column_type(row, column);
  if (type == SQLITE_NULL) return nullptr;
  if (type == SQLITE_INTEGER) return int64_t{sqlite3_column_int64(row, column)};
  if (type == SQLITE_FLOAT) return sqlite3_column_double(row, column);
  const unsigned char* const begin =
      type == SQLITE_TEXT ? sqlite3_column_text(row, column)
                          : static_cast<const unsigned char*>(sqlite3_column_blob(row, column));
  const std::string bytes(begin, begin + sqlite3_column_bytes(row, column));
  if (type == SQLITE_TEXT) return bytes;
  std::string hex;
  for (const unsigned char byte : bytes) hex += fmt::format("{:02x}", unsigned{byte});
  return hex;
}

// A copy of a database with its journal, in a temporary folder. Needs a ChildDoor.
class SqliteCopy {
 public:
  SqliteCopy(const guest::FileTree& tree, const std::string& path) {
    std::error_code error;
    std::string folder = TemporaryRoot::path(error) / "seedbed-sqlite-XXXXXX";
    if (error || mkdtemp(folder.data()) == nullptr) return;
    folder_ = folder;
    for (const char* const ending : {"", "-wal", "-journal"}) {
      const std::string bytes = bytes_of_own_file(tree, path + ending, kMaxSqliteBytes + 1);
      if (bytes.size() > kMaxSqliteBytes) {
        obstacle_ = fmt::format("it has more than {} MiB", kMaxSqliteBytes >> 20);
        return;
      }
      if (bytes.empty()) continue;
      if (!(std::ofstream(folder_ + "/db" + ending, std::ios::binary) << bytes << std::flush))
        return;
    }
    sqlite3_open((folder_ + "/db").c_str(), &database_);
    sqlite3_db_config(database_, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
    // In this mode, SQLite keeps the index of a write-ahead log in its own memory.
    for_each_row("PRAGMA locking_mode = EXCLUSIVE", [](sqlite3_stmt*) {});
  }
  ~SqliteCopy() {
    sqlite3_close(database_);
    if (std::error_code ignored; !folder_.empty()) std::filesystem::remove_all(folder_, ignored);
  }
  SqliteCopy(const SqliteCopy&) = delete;
  SqliteCopy& operator=(const SqliteCopy&) = delete;

  // Returns false if the query fails.
  bool for_each_row(const std::string& query, const std::function<void(sqlite3_stmt*)>& use) {
    if (database_ == nullptr) return false;
    sqlite3_stmt* statement = nullptr;
    int status = sqlite3_prepare_v2(database_, query.c_str(), -1, &statement, nullptr);
    if (status == SQLITE_OK) {
      while ((status = sqlite3_step(statement)) == SQLITE_ROW) use(statement);
    }
    if (status != SQLITE_DONE) obstacle_ = sqlite3_errmsg(database_);
    sqlite3_finalize(statement);
    return status == SQLITE_DONE;
  }

  // Why the latest query has failed.
  const std::string& obstacle() const { return obstacle_; }

 private:
  std::string folder_;
  sqlite3* database_ = nullptr;
  std::string obstacle_ = "there is no room for a copy";
};

void read_sqlite_table(SqliteCopy& copy, const SqlTable& table, DatabaseReading& reading) {
  const std::string name = sql_quoted(table.name, '"');
  int64_t count = 0;
  bool is_read = copy.for_each_row("SELECT count(*) FROM " + name, [&](sqlite3_stmt* row) {
    count = sqlite3_column_int64(row, 0);
  });
  const auto add_row = [&](sqlite3_stmt* row) {
    programs::Json object;
    for (int i = 0; i < sqlite3_column_count(row); ++i)
      object[sqlite3_column_name(row, i)] = value_of_sqlite_column(row, i);
    reading.rows[table.subject].insert(programs::to_line(object));
  };
  if (std::cmp_greater(count, kMaxComparedRows)) {
    reading.rows[table.subject] = {row_of_count(std::to_string(count))};
    reading.notes.insert(note_on_counted_table(table.subject));
  } else if (is_read) {
    is_read = copy.for_each_row("SELECT * FROM " + name, add_row);
  }
  if (!is_read) {
    reading.rows[table.subject] = {kUnreadRow};
    reading.notes.insert(fmt::format("{} could not be read: {}", table.subject, copy.obstacle()));
  }
  for (const SqlColumn& column : table.columns) {
    if (column.is_generated) reading.generated_columns.insert(table.subject + "." + column.name);
  }
}

class SqliteSource final : public DatabaseSource {
 public:
  SqliteSource(programs::Machine& server, std::shared_ptr<SqliteFiles> files)
      : server_(server), files_(std::move(files)) {
    auto& on_use = server.files().on_use;
    on_use = [earlier = on_use, files = files_](const std::string& path, guest::PathUse use) {
      if (earlier) earlier(path, use);
      if (use == guest::PathUse::kChange && files->written.size() < kMaxWrittenFiles)
        files->written.insert(path);
    };
  }

  // A new database is empty until its first commit, so an empty file is examined again.
  void find_databases() override {
    const ChildDoor door;
    std::erase_if(files_->written, [&](const std::string& path) {
      const std::string header = bytes_of_own_file(server_.files(), path, kSqliteHeader.size());
      if (header == kSqliteHeader) files_->databases.insert(path);
      return !header.empty() || !server_.files().own_file_at(path).exists();
    });
  }

  void read(DatabaseReading& reading) override {
    const ChildDoor door;
    const std::string& role = server_.role().name();
    for (const std::string& path : files_->databases) {
      SqliteCopy copy(server_.files(), path);
      std::vector<std::string> lines;
      copy.for_each_row(database_scripts().at("list_sqlite.sql"), [&](sqlite3_stmt* row) {
        lines.push_back(value_of_sqlite_column(row, 0).get<std::string>());
      });
      if (const std::optional<SqlCatalog> catalog = catalog_of(lines, role)) {
        for (const SqlTable& table : catalog->tables) read_sqlite_table(copy, table, reading);
        continue;
      }
      reading.rows[role] = {kUnreadRow};
      reading.notes.insert(fmt::format("The SQLite file {} of {} could not be read: {}",
                                       path.substr(path.rfind('/') + 1), role, copy.obstacle()));
    }
  }

  void skip_ids(uint32_t /*count*/) override {}  // that would change a file that a program has open

 private:
  programs::Machine& server_;
  std::shared_ptr<SqliteFiles> files_;
};

}  // namespace

std::unique_ptr<DatabaseSource> make_sqlite_source(programs::Machine& server,
                                                   std::shared_ptr<SqliteFiles> files) {
  return std::make_unique<SqliteSource>(server, std::move(files));
}

}  // namespace seedbed::servers
