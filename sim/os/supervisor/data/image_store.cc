// A file holds a checksum of the key and of its remainder, the versions of the inputs, and the
// image. Only the executable that wrote it reads it, so the format needs no version.
#include "sim/os/supervisor/data/image_store.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "sim/core/hash.h"
#include "sim/os/supervisor/code/byte_reader.h"
#include "sim/os/supervisor/code/cached_files.h"
#include "sim/os/supervisor/code/user_cache.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/root/loader.h"

namespace seedbed::guest {
namespace {

constexpr code::CacheLimits kLimitsOfImages{.files = 100, .bytes = uint64_t{1} << 30};
// File systems stamp changes with a clock that ticks every few milliseconds, or every two seconds.
constexpr std::chrono::milliseconds kTickOfFineTimes{20};
constexpr std::chrono::milliseconds kTickOfCoarseTimes{2000};

// False if nothing is there.
bool read_status_on_host(const std::string& path, HostInputs::Use use, struct stat& status) {
  return (use == HostInputs::Use::kName ? ::lstat : ::stat)(path.c_str(), &status) == 0;
}

bool has_own_content(const struct stat& status) {
  return S_ISREG(status.st_mode) || S_ISLNK(status.st_mode);
}

// Programs do not see the times of the host's directories.
uint64_t version_on_host(const std::string& path, HostInputs::Use use) {
  struct stat status {};
  if (!read_status_on_host(path, use, status)) return 0;
  std::string state = fmt::format("{} {} {}", status.st_mode, status.st_uid, status.st_gid);
  if (has_own_content(status)) {
    state += fmt::format(" {} {} {}.{} {}.{}", status.st_ino, status.st_size, status.st_mtim.tv_sec,
                         status.st_mtim.tv_nsec, status.st_ctim.tv_sec, status.st_ctim.tv_nsec);
  }
  uint64_t entries = 0;  // a sum, because their order does not matter
  if (use == HostInputs::Use::kEntries) {
    std::error_code error;
    for (std::filesystem::directory_iterator entry(path, error), end; entry != end;
         entry.increment(error)) {
      const auto type = static_cast<uint64_t>(entry->symlink_status(error).type());
      entries += hash_bytes(entry->path().native(), type);
    }
  }
  return hash_bytes(state, entries) | 1;
}

bool is_unchanged_on_host(const HostInputs::Versions::value_type& input) {
  return version_on_host(input.first.first, input.first.second) == input.second;
}

// Where the image of one key is kept.
struct ImageSlot {
  // The boot stands for the kernel and the processor, and the executable for Seedbed's revision.
  explicit ImageSlot(const std::string& key) {
    std::string boot;
    std::ifstream("/proc/sys/kernel/random/boot_id") >> boot;
    const uint64_t program = version_on_host("/proc/self/exe", HostInputs::Use::kTarget);
    const std::filesystem::path cache = user_cache_folder();
    if (boot.empty() || program == 0 || cache.empty()) return;
    const std::string whole = fmt::format("{} {} {} {}", boot, program, ::geteuid(), key);
    path = cache / fmt::format("seedbed/data/{:016x}", hash_bytes(whole));
    salt = hash_bytes(whole, 1);
  }

  uint64_t checksum_of(std::string_view content) const {
    return hash_bytes(code::bytes_from(content, sizeof(uint64_t)), salt);
  }

  std::filesystem::path path;  // empty: nowhere
  uint64_t salt = 0;
};

struct ImageWriter {
  void number(uint64_t value) {
    bytes.append(reinterpret_cast<const char*>(&value), sizeof(value));
  }
  void text(std::string_view value) {
    number(value.size());
    bytes += value;
  }
  void id(const std::optional<uint32_t>& value) { number(value ? *value + uint64_t{1} : 0); }

  void file(const CachedFile& file) {
    number(file.number);
    number(file.mode);
    const auto& [user, group, has_host_mode, accessed, modified, changed, extended] =
        file.attributes;
    id(user);
    id(group);
    number(has_host_mode ? 1 : 0);
    for (const Duration time : {accessed, modified, changed}) number(time.count());
    number(extended.size());
    for (const auto& [name, value] : extended) {
      text(name);
      text(value);
    }
    text(file.target);
    number(file.content.size());
    number(file.content.sectors().size());
    for (const auto& [index, sector] : file.content.sectors()) {
      number(index);
      text({sector->data(), sector->size()});
    }
  }

  std::string bytes;
};

// Reads bytes whose checksum is right.
struct ImageReader {
  uint64_t number() { return reader.read<uint64_t>(); }
  std::string_view text() {
    const uint64_t size = number();
    const std::string_view value = reader.rest.substr(0, size);
    reader.rest.remove_prefix(value.size());
    return value;
  }
  std::optional<uint32_t> id() {
    const uint64_t value = number();
    return value == 0 ? std::nullopt : std::optional(static_cast<uint32_t>(value - 1));
  }

  CachedFile file() {
    CachedFile file;
    file.number = number();
    file.mode = static_cast<mode_t>(number());
    auto& [user, group, has_host_mode, accessed, modified, changed, extended] = file.attributes;
    user = id();
    group = id();
    has_host_mode = number() != 0;
    for (Duration* time : {&accessed, &modified, &changed}) *time = Duration(number());
    for (uint64_t left = number(); left > 0; --left) {
      const std::string name(text());
      extended[name] = text();
    }
    file.target = text();
    file.content.resize(number());
    for (uint64_t left = number(); left > 0; --left) {
      const uint64_t index = number();
      const auto sector = std::make_shared<SectorBytes>();
      text().copy(sector->data(), sector->size());
      file.content.replace(index, sector);
    }
    return file;
  }

  code::ByteReader reader;
};

}  // namespace

void HostInputs::note(const std::string& path, Use use) {
  // A program sees nothing of the host's in these.
  if (is_within(path, "/proc") || is_within(path, "/sys") || is_within(path, kDataDirectory))
    return;
  const auto [input, is_new] = versions_.try_emplace({path, use});
  if (!is_new) return;
  input->second = version_on_host(path, use);
  struct stat status {};
  if (!read_status_on_host(path, use, status) || !has_own_content(status)) return;
  const Duration changed = std::chrono::seconds(status.st_ctim.tv_sec) +
                           std::chrono::nanoseconds(status.st_ctim.tv_nsec);
  const Duration tick = status.st_ctim.tv_nsec == 0 ? kTickOfCoarseTimes : kTickOfFineTimes;
  if (changed + tick > begin_.time_since_epoch()) are_settled_ = false;
}

void HostInputs::note_with_loader(const std::string& path) {
  note(path, Use::kTarget);
  if (::access(path.c_str(), X_OK) != 0) return;
  try {
    const std::string loader = loader_named_by({.path = path, .mode = S_IFREG});
    if (!loader.empty()) note(loader, Use::kTarget);
  } catch (const CallError&) {
    // It is no ELF file.
  }
}

std::optional<DataImage> load_data_image(const std::string& key) {
  const ImageSlot slot(key);
  const std::string content = code::read_cached_file(slot.path, kLimitsOfImages);
  if (content.empty()) return std::nullopt;
  ImageReader stored{code::ByteReader(content)};
  if (stored.number() != slot.checksum_of(content)) return std::nullopt;
  for (uint64_t left = stored.number(); left > 0; --left) {
    const std::string path(stored.text());
    const auto use = static_cast<HostInputs::Use>(stored.number());
    if (version_on_host(path, use) != stored.number()) return std::nullopt;
  }
  DataImage image;
  while (!stored.reader.rest.empty()) {
    const std::string path(stored.text());
    image[path] = stored.file();
  }
  std::error_code ignored;  // The least recently used images are removed first.
  last_write_time(slot.path, std::filesystem::file_time_type::clock::now(), ignored);
  return image;
}

void store_data_image(const std::string& key, const DataImage& image, const HostInputs& inputs) {
  const ImageSlot slot(key);
  if (slot.path.empty() || !inputs.are_settled() ||
      !std::ranges::all_of(inputs.versions(), is_unchanged_on_host))
    return;
  ImageWriter stored;
  stored.number(0);  // for the checksum
  stored.number(inputs.versions().size());
  for (const auto& [input, version] : inputs.versions()) {
    stored.text(input.first);
    stored.number(static_cast<uint64_t>(input.second));
    stored.number(version);
  }
  for (const auto& [path, file] : image) {
    stored.text(path);
    stored.file(file);
    if (stored.bytes.size() > kLimitsOfImages.bytes) return;
  }
  const uint64_t checksum = slot.checksum_of(stored.bytes);
  std::memcpy(stored.bytes.data(), &checksum, sizeof(checksum));
  code::store_cached_file(slot.path, stored.bytes, kLimitsOfImages);
}

}  // namespace seedbed::guest
