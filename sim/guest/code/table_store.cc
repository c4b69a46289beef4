// A file holds a checksum of its name and its remainder, `is_go`, the obstacle with a NUL, and six
// bytes for each site.
#include "sim/guest/code/table_store.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/guest/code/byte_reader.h"
#include "sim/guest/code/instruction.h"
#include "sim/guest/code/user_cache.h"

namespace seedbed::guest::code {
namespace {

namespace fs = std::filesystem;

// Raise it with every change in this folder that alters the table of any file.
constexpr int kTableVersion = 3;
constexpr size_t kMaxStoredTables = 1000;
constexpr uint64_t kMaxStoredBytes = uint64_t{512} << 20;

// Empty if the user has no cache folder.
fs::path path_of_table(const std::string& hash) {
  const fs::path cache = user_cache_folder();
  if (cache.empty()) return {};
  return cache / fmt::format("seedbed/code/{}-{}-{:x}", hash, kTableVersion, decoder_version());
}

uint64_t checksum_of(const fs::path& path, std::string_view content) {
  return hash_bytes(bytes_from(content, sizeof(uint64_t)), hash_bytes(path.filename().native()));
}

void remove_oldest_tables(const fs::path& folder) {
  std::error_code error;
  std::multimap<fs::file_time_type, fs::path, std::greater<>> newest_first;
  for (fs::directory_iterator file(folder, error), end; file != end; file.increment(error))
    newest_first.emplace(file->last_write_time(error), file->path());
  size_t count = 0;
  uint64_t bytes = 0;
  for (const auto& [time, path] : newest_first) {
    const uint64_t size = fs::file_size(path, error);
    if (error) continue;
    bytes += size;
    if (++count > kMaxStoredTables || bytes > kMaxStoredBytes) fs::remove(path, error);
  }
}

}  // namespace

std::optional<CodeTable> load_table(const std::string& hash) {
  const fs::path path = path_of_table(hash);
  std::error_code error;
  const uint64_t size = fs::file_size(path, error);
  if (error || size > kMaxStoredBytes) return std::nullopt;
  std::string content(size, '\0');
  std::ifstream(path, std::ios::binary).read(content.data(), static_cast<std::streamsize>(size));
  ByteReader reader(content);
  if (reader.read<uint64_t>() != checksum_of(path, content)) return std::nullopt;
  CodeTable table{.hash = hash, .is_go = reader.read<uint8_t>() != 0};
  table.obstacle = string_at(reader.rest, 0);
  const std::string_view rows = bytes_from(reader.rest, table.obstacle.size() + 1);
  table.sites.resize(rows.size() / 6);
  const char* row = rows.data();
  for (CodeSite& site : table.sites) {
    std::memcpy(&site.offset, row, sizeof(site.offset));
    site.first_byte = static_cast<uint8_t>(row[4]);
    site.kinds = static_cast<uint8_t>(row[5]);
    row += 6;
  }
  return table;
}

void store_table(const CodeTable& table) {
  CHECK(!table.hash.empty() && table.obstacle.find('\0') == std::string::npos);
  const fs::path path = path_of_table(table.hash);
  if (path.empty()) return;
  std::string content(sizeof(uint64_t), '\0');
  content += static_cast<char>(table.is_go);
  content += table.obstacle + '\0';
  for (const CodeSite& site : table.sites) {
    content.append(reinterpret_cast<const char*>(&site.offset), sizeof(site.offset));
    content += static_cast<char>(site.first_byte);
    content += static_cast<char>(site.kinds);
  }
  const uint64_t checksum = checksum_of(path, content);
  std::memcpy(content.data(), &checksum, sizeof(checksum));
  // A write beyond the limit would end this process with SIGXFSZ.
  if (rlimit limit{}; ::getrlimit(RLIMIT_FSIZE, &limit) == 0 && content.size() > limit.rlim_cur)
    return;

  std::error_code error;
  fs::create_directories(path.parent_path(), error);
  std::string temporary = path.native() + ".XXXXXX";
  const int descriptor = ::mkstemp(temporary.data());
  if (descriptor < 0) return;
  const bool is_complete =
      ::write(descriptor, content.data(), content.size()) == std::ssize(content);
  ::close(descriptor);
  if (is_complete) fs::rename(temporary, path, error);
  if (!is_complete || error) fs::remove(temporary, error);
  remove_oldest_tables(path.parent_path());
}

}  // namespace seedbed::guest::code
