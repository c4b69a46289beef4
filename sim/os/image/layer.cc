#include "sim/os/image/layer.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <fstream>
#include <utility>

#include "sim/core/check.h"
#include "sim/os/image/cache.h"

namespace seedbed::container {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kEndOfIndex = "end";
constexpr int64_t kLatestTime = int64_t{1} << 32;

void close_cache_file(std::ofstream& stream, const fs::path& path) {
  stream.close();
  if (stream) return;
  require_room_for_cache(errno);
  throw ConfigError(path.string() + " cannot be written");
}

void store_content(Archive& tar, const fs::path& path) {
  std::ofstream file(path, std::ios::binary);
  for (std::string_view bytes; file && !(bytes = tar.read()).empty();) file << bytes;
  close_cache_file(file, path);
  chmod(path.c_str(), S_IRUSR | S_IXUSR);
}

// Stores the entries of `tar` in `folder`.
void store_entries(Archive& tar, const fs::path& folder, Allowance allowance) {
  std::ofstream index(folder / "index", std::ios::binary);
  for (int number = 0; archive_entry* const entry = tar.next_entry(); ++number) {
    const char* const hard_link = archive_entry_hardlink(entry);
    const char* const link = hard_link != nullptr ? hard_link : archive_entry_symlink(entry);
    const std::string_view target = link == nullptr ? "" : link;
    const std::string_view path = archive_entry_pathname(entry);
    if (std::max(path.size(), target.size()) >= PATH_MAX)
      throw ConfigError(fmt::format("a path has {} bytes or more", PATH_MAX));
    const mode_t mode = hard_link != nullptr ? 0 : archive_entry_mode(entry);
    const int64_t size = std::max<int64_t>(archive_entry_size(entry), 0);
    allowance.take_entry(path.size() + target.size());
    allowance.take_content(size);
    if (S_ISREG(mode)) store_content(tar, folder / std::to_string(number));
    index << fmt::format("{} {} {} {} {} ", mode, static_cast<uint32_t>(archive_entry_uid(entry)),
                         static_cast<uint32_t>(archive_entry_gid(entry)),
                         std::clamp<int64_t>(archive_entry_mtime(entry), 0, kLatestTime), size)
          << path << '\0' << target << '\0';
    if (!index) break;
  }
  index << kEndOfIndex;
  close_cache_file(index, folder / "index");
}

void unpack(Stream blob, const std::string& digest, const fs::path& folder,
            const Allowance& allowance) {
  Archive plain(std::move(blob), Archive::Format::kRaw);
  const bool is_empty = plain.next_entry() == nullptr;
  Digest found;
  Allowance of_stream = allowance;  // headers and padding may be large too
  const Stream hashed = [&] {
    const std::string_view bytes = is_empty ? "" : plain.read();
    of_stream.take_content(bytes.size());
    found.add(bytes);
    return bytes;
  };
  Archive tar(hashed, Archive::Format::kTar);
  store_entries(tar, folder, allowance);
  while (!hashed().empty()) {
  }
  if (const std::string actual = found.finish(); actual != digest)
    throw ConfigError("its content has the digest " + actual);
}

// Calls `take` with each entry of an unpacked layer, and its size.
void read_layer_index(const fs::path& folder,
                      const std::function<void(const LayerEntry&, uint64_t)>& take) {
  std::ifstream index(folder / "index", std::ios::binary);
  if (!index) require_room_for_cache(errno);
  LayerEntry entry;
  guest::PackedFile& file = entry.file;
  for (uint64_t size = 0, number = 0;
       index >> file.mode >> *file.user >> *file.group >> file.modified >> size; ++number) {
    std::getline(std::getline(index.ignore(), entry.path, '\0'), file.content, '\0');
    if (S_ISREG(file.mode)) file.content = fmt::format("{}/{}", folder.native(), number);
    take(entry, size);
  }
  index.clear();
  if (std::string end; !(index >> end) || end != kEndOfIndex)
    throw ConfigError(fmt::format("{} is damaged: remove it", folder.string()));
}

bool is_intact_layer(const fs::path& folder) {
  bool is_intact = true;
  read_layer_index(folder, [&](const LayerEntry& entry, uint64_t size) {
    is_intact &= !S_ISREG(entry.file.mode) || is_as_cached(entry.file.content, size);
  });
  return is_intact;
}

}  // namespace

void Allowance::take_content(uint64_t bytes) {
  if (bytes > content_bytes_) throw ConfigError("the unpacked layers exceed 8 GiB");
  content_bytes_ -= bytes;
}

void Allowance::take_entry(size_t name_bytes) {
  if (entries_ == 0 || name_bytes > name_bytes_)
    throw ConfigError("the layers exceed 1,000,000 entries or 256 MiB of names");
  --entries_;
  name_bytes_ -= name_bytes;
}

std::vector<LayerEntry> entries_of_layer(const std::string& digest,
                                         const std::function<Stream()>& open,
                                         Allowance& allowance) {
  const auto fill = [&](const fs::path& empty) { unpack(open(), digest, empty, allowance); };
  const fs::path folder = cached_folder(folder_of_layer(digest), fill, is_intact_layer);
  std::vector<LayerEntry> entries;
  read_layer_index(folder, [&](const LayerEntry& entry, uint64_t size) {
    allowance.take_entry(entry.path.size() +
                         (S_ISREG(entry.file.mode) ? 0 : entry.file.content.size()));
    allowance.take_content(size);
    entries.push_back(entry);
  });
  return entries;
}

}  // namespace seedbed::container
