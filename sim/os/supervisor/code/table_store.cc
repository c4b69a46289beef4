// A file holds a checksum of its name and its remainder, `is_go`, the obstacle with a NUL, and six
// bytes for each site.
#include "sim/os/supervisor/code/table_store.h"

#include <fmt/format.h>

#include <cstring>
#include <filesystem>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/os/supervisor/code/byte_reader.h"
#include "sim/os/supervisor/code/cached_files.h"
#include "sim/os/supervisor/code/instruction.h"
#include "sim/os/supervisor/code/user_cache.h"

namespace seedbed::guest::code {
namespace {

namespace fs = std::filesystem;

// Raise it with every change in this folder that alters the table of any file.
constexpr int kTableVersion = 3;
constexpr CacheLimits kLimitsOfTables{.files = 1000, .bytes = uint64_t{512} << 20};

// Empty if the user has no cache folder.
fs::path path_of_table(const std::string& hash) {
  const fs::path cache = user_cache_folder();
  if (cache.empty()) return {};
  return cache / fmt::format("seedbed/code/{}-{}-{:x}", hash, kTableVersion, decoder_version());
}

uint64_t checksum_of(const fs::path& path, std::string_view content) {
  return hash_bytes(bytes_from(content, sizeof(uint64_t)), hash_bytes(path.filename().native()));
}

}  // namespace

std::optional<CodeTable> load_table(const std::string& hash) {
  const fs::path path = path_of_table(hash);
  const std::string content = read_cached_file(path, kLimitsOfTables);
  if (content.empty()) return std::nullopt;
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
  store_cached_file(path, content, kLimitsOfTables);
}

}  // namespace seedbed::guest::code
