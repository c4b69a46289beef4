// The file system is a VFS of SQLite (https://sqlite.org/vfs.html) with one user, so it has no
// locks.
#include "protocols/servers/examples/sqlite_copy.h"

#include <fmt/format.h>

#include <algorithm>
#include <new>
#include <string_view>

#include "sim/core/check.h"
#include "sim/core/codes.h"

namespace seedbed::servers {
namespace {

using ContentsByName = std::map<std::string, guest::Content>;

constexpr const char* kNameOfCopy = "/db";

struct CopiedFile : sqlite3_file {
  guest::Content* content = nullptr;
};

guest::Content& content_of_copy(sqlite3_file* file) {
  return *static_cast<CopiedFile*>(file)->content;
}

ContentsByName& files_of_copy(sqlite3_vfs* file_system) {
  return *static_cast<ContentsByName*>(file_system->pAppData);
}

int read_from_copy(sqlite3_file* file, void* buffer, int size, sqlite3_int64 offset) {
  std::string bytes = content_of_copy(file).read(offset, size);
  const bool is_short = std::ssize(bytes) < size;
  bytes.resize(size);
  std::ranges::copy(bytes, static_cast<char*>(buffer));
  return is_short ? SQLITE_IOERR_SHORT_READ : SQLITE_OK;
}

sqlite3_io_methods methods_of_copied_file() {
  sqlite3_io_methods methods{};
  methods.iVersion = 1;
  methods.xClose = [](sqlite3_file*) { return SQLITE_OK; };
  methods.xRead = read_from_copy;
  methods.xWrite = [](sqlite3_file* file, const void* bytes, int size, sqlite3_int64 offset) {
    content_of_copy(file).write(offset,
                                {static_cast<const char*>(bytes), static_cast<size_t>(size)});
    return SQLITE_OK;
  };
  methods.xTruncate = [](sqlite3_file* file, sqlite3_int64 size) {
    content_of_copy(file).resize(size);
    return SQLITE_OK;
  };
  methods.xFileSize = [](sqlite3_file* file, sqlite3_int64* size) {
    *size = static_cast<sqlite3_int64>(content_of_copy(file).size());
    return SQLITE_OK;
  };
  methods.xSync = methods.xLock = methods.xUnlock = [](sqlite3_file*, int) { return SQLITE_OK; };
  methods.xCheckReservedLock = [](sqlite3_file*, int* is_locked) {
    *is_locked = 0;
    return SQLITE_OK;
  };
  methods.xFileControl = [](sqlite3_file*, int, void*) { return SQLITE_NOTFOUND; };
  methods.xSectorSize = [](sqlite3_file*) { return static_cast<int>(guest::kSectorBytes); };
  methods.xDeviceCharacteristics = [](sqlite3_file*) { return 0; };
  return methods;
}

sqlite3_vfs file_system_of_copy(const std::string& own_name, ContentsByName& files) {
  sqlite3_vfs system = *sqlite3_vfs_find(nullptr);  // for its clock and its random numbers
  system.zName = own_name.c_str();
  system.pAppData = &files;
  system.szOsFile = sizeof(CopiedFile);
  system.xOpen = [](sqlite3_vfs* self, const char* name, sqlite3_file* file, int flags,
                    int* given_flags) {
    static const sqlite3_io_methods kMethods = methods_of_copied_file();
    auto* const opened = new (file) CopiedFile{};
    if (name == nullptr) return SQLITE_CANTOPEN;  // temporary tables stay in memory
    opened->pMethods = &kMethods;
    opened->content = &files_of_copy(self)[name];
    if (given_flags != nullptr) *given_flags = flags;
    return SQLITE_OK;
  };
  // An empty file counts as absent.
  system.xDelete = [](sqlite3_vfs* self, const char* name, int) {
    files_of_copy(self)[name] = {};
    return SQLITE_OK;
  };
  system.xAccess = [](sqlite3_vfs* self, const char* name, int, int* exists) {
    *exists = files_of_copy(self)[name].size() > 0 ? 1 : 0;
    return SQLITE_OK;
  };
  system.xFullPathname = [](sqlite3_vfs*, const char* name, int size, char* whole) {
    sqlite3_snprintf(size, whole, "%s", name);
    return SQLITE_OK;
  };
  return system;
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
  return type == SQLITE_TEXT ? bytes : to_hex(bytes);
}

}  // namespace

SqliteCopy::SqliteCopy(const Files& files)
    : files_{{kNameOfCopy, files.database},
             {fmt::format("{}-wal", kNameOfCopy), files.write_ahead_log},
             {fmt::format("{}-journal", kNameOfCopy), files.rollback_journal}},
      name_(fmt::format("seedbed-{}", fmt::ptr(this))),
      file_system_(file_system_of_copy(name_, files_)) {
  CHECK(sqlite3_vfs_register(&file_system_, /*makeDflt=*/0) == SQLITE_OK);
  sqlite3_open_v2(kNameOfCopy, &connection_, SQLITE_OPEN_READWRITE, name_.c_str());
  // In the exclusive mode, SQLite keeps the index of a write-ahead log in its own memory. The
  // checkpoint first reads the database, which rolls back an unfinished transaction.
  sqlite3_exec(connection_,
               "PRAGMA locking_mode = EXCLUSIVE; PRAGMA temp_store = MEMORY; PRAGMA wal_checkpoint",
               nullptr, nullptr, nullptr);
}

SqliteCopy::~SqliteCopy() {
  sqlite3_close(connection_);
  sqlite3_vfs_unregister(&file_system_);
}

const guest::Content& SqliteCopy::database() const { return files_.at(kNameOfCopy); }

SqliteQuery::SqliteQuery(SqliteCopy& copy, const std::string& sql) : copy_(copy) {
  has_ended_ =
      sqlite3_prepare_v2(copy.connection_, sql.c_str(), -1, &statement_, nullptr) != SQLITE_OK;
  copy.error_ = has_ended_ ? sqlite3_errmsg(copy.connection_) : "";
}

bool SqliteQuery::next() {
  if (has_ended_) return false;
  const int status = sqlite3_step(statement_);
  has_ended_ = status != SQLITE_ROW;
  if (has_ended_ && status != SQLITE_DONE) copy_.error_ = sqlite3_errmsg(copy_.connection_);
  return !has_ended_;
}

std::vector<std::string> SqliteQuery::column_names() const {
  std::vector<std::string> names(sqlite3_column_count(statement_));
  for (int i = 0; i < std::ssize(names); ++i) names[i] = sqlite3_column_name(statement_, i);
  return names;
}

programs::Json SqliteQuery::values() const {
  programs::Json row = programs::Json::array();
  for (int i = 0; i < sqlite3_column_count(statement_); ++i)
    row.push_back(value_of_sqlite_column(statement_, i));
  return row;
}

}  // namespace seedbed::servers
