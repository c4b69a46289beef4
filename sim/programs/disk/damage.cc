// What a disk that breaks its promises does to a FileSystem. It damages the contents of files, and
// never names or sizes. The page cache hides the damage until a crash or an eviction.
#include <fmt/format.h>

#include <iterator>

#include "sim/core/choice.h"
#include "sim/core/hash.h"
#include "sim/core/join.h"
#include "sim/programs/disk/file_pattern.h"
#include "sim/programs/disk/file_system.h"

namespace seedbed::programs {

std::optional<FileSystem::Place> FileSystem::draw_place(uint64_t bits,
                                                        std::string_view files) const {
  std::vector<FilePtr> matching;
  uint64_t candidates = 0;
  for (const auto& [path, file] : durable_names_) {
    if (!files.empty() && !matches_file(files, path)) continue;
    matching.push_back(file);
    candidates += file->durable.sectors().size();
  }
  if (candidates == 0) return std::nullopt;
  uint64_t skip = below(bits, candidates);
  for (const FilePtr& file : matching) {
    const guest::Content::Sectors& sectors = file->durable.sectors();
    if (skip < sectors.size())
      return Place{file, std::next(sectors.begin(), static_cast<int64_t>(skip))->first};
    skip -= sectors.size();
  }
  return std::nullopt;
}

void FileSystem::worsen_files(uint32_t fault, std::string_view files, const DiskTrouble& more) {
  aimed_[fault] = {.files = std::string(files), .trouble = more};
}

bool FileSystem::ease_files(uint32_t fault) {
  const auto eased = aimed_.extract(fault);
  return eased && eased.mapped().has_met_file;
}

FileSystem::AimedTrouble FileSystem::trouble_of(const File& file) {
  AimedTrouble sum;
  for (auto& [fault, aimed] : aimed_) {
    if (!matches_file(aimed.files, file.path)) continue;
    aimed.has_met_file = true;
    sum.trouble += aimed.trouble;
    if (aimed.trouble.misdirected_writes > 0) sum.files = aimed.files;
  }
  return sum;
}

std::string FileSystem::complaint_about(std::string_view files, bool needs_durable_data) const {
  constexpr size_t kMaxExamples = 5;
  if (needs_durable_data && draw_place(0, files)) return "";
  const std::string prefix = fmt::format("{}/", guest::kDataDirectory);
  std::vector<std::string> examples;
  for (const auto& [path, file] : names_) {
    if (!S_ISREG(file->mode)) continue;
    if (matches_file(files, path))
      return needs_durable_data ? fmt::format("no file with durable data matched '{}'", files) : "";
    examples.push_back(path.substr(path.starts_with(prefix) ? prefix.size() : 0));
  }
  if (examples.empty()) return fmt::format("no file matched '{}', and the disk had none", files);
  if (examples.size() > kMaxExamples) {
    examples.resize(kMaxExamples);
    examples.emplace_back("...");
  }
  return fmt::format("no file matched '{}', among {}", files, join_with(examples, " "));
}

void FileSystem::overwrite_durable(const Place& place, guest::Sector sector) {
  guest::Content& durable = place.file->durable;
  const std::string before = durable.read(place.sector * guest::kSectorBytes, guest::kSectorBytes);
  durable.replace(place.sector, std::move(sector));
  emit_difference(*place.file, place.sector, before);
}

void FileSystem::misplace(const Change& change) {
  if (change.destination == Destination::kNowhere) return count(Damage::kPhantom);
  count(Damage::kMisdirectedWrite);
  const std::optional<Place> place = draw_place(bits_for_place(change.operation), change.victims);
  if (place && !change.sectors.empty()) overwrite_durable(*place, change.sectors.front().second);
}

Status FileSystem::read_into_cache(File& file, uint64_t operation) {
  if (read_fails(operation)) return Error::kIo;
  const guest::RangeSet unread = std::exchange(file.unread, {});
  const guest::Content::Sectors& sectors = file.content.sectors();
  if (!read_is_misdirected(operation, trouble_of(file).trouble) || sectors.empty()) return {};
  const uint64_t bits = bits_for_place(operation);
  if (const std::optional<Place> source = draw_place(bits)) {
    const auto skip = static_cast<int64_t>(below(scramble(bits), sectors.size()));
    const uint64_t index = std::next(sectors.begin(), skip)->first;
    const uint64_t end = std::min((index + 1) * guest::kSectorBytes, file.content.size());
    // What has been written since the crash does not come from the disk.
    if (!unread.gaps({index * guest::kSectorBytes, end}).empty()) return {};
    file.content.replace(index, source->file->durable.sector(source->sector));
    count(Damage::kMisdirectedRead);
  }
  return {};
}

void FileSystem::rot(uint64_t bits, uint64_t sectors) { rot_files({}, bits, sectors); }

void FileSystem::rot_files(std::string_view files, uint64_t bits, uint64_t sectors) {
  for (uint64_t i = 0; i < sectors; ++i) {
    bits = scramble(bits + i);
    const std::optional<Place> place = draw_place(bits, files);
    if (!place) return;
    const guest::Content& durable = place->file->durable;
    const uint64_t where = scramble(bits);
    const uint64_t rest = durable.size() - place->sector * guest::kSectorBytes;
    guest::SectorBytes bytes = *durable.sector(place->sector);
    char& victim = bytes[below(where, std::min(rest, guest::kSectorBytes))];
    victim = static_cast<char>(victim ^ (1 << (where % 8)));
    overwrite_durable(*place, std::make_shared<const guest::SectorBytes>(bytes));
    count(Damage::kRot);
  }
}

void FileSystem::remember(uint32_t image) {
  if (is_in_first_start()) return;  // restore() then brings back the initial files
  images_[image].adopted = adopted_;
  guest::DataImage& copy = images_[image].files;
  for (const auto& [path, file] : durable_names_) {
    copy[path] = static_cast<const guest::CachedFile&>(*file);
    copy[path].content = file->durable;
  }
}

void FileSystem::restore(uint32_t image) {
  const auto saved = images_.extract(image);
  if (!saved) return wipe();
  load(&saved.mapped().files);
  adopted_ = saved.mapped().adopted;
  start_ = Start::kOver;
}

void FileSystem::wipe() {
  load(options_.image.get());
  start_ = Start::kUnseen;
  was_wiped_ = true;
}

// The events name the files of the image, but leave out their contents, which may be large.
void FileSystem::load(const guest::DataImage* image) {
  for (const auto& [path, file] : durable_names_)
    emit_durable(DurableChange::kUnlink, file->number, 0, path, {});
  names_.clear();
  journal_.clear();
  dirty_.clear();
  adopted_.clear();
  unannounced_.clear();
  const guest::DataImage empty{{guest::kDataDirectory, {.mode = S_IFDIR | 0700}}};
  std::map<uint64_t, FilePtr> by_old_number;
  for (const auto& [path, saved] : image == nullptr ? empty : *image) {
    FilePtr& file = by_old_number[saved.number];
    if (file == nullptr) file = make_durable_copy(saved, path);
    names_[path] = file;
    if (path != guest::kDataDirectory)
      emit_durable(DurableChange::kLink, file->number, 0, path, {});
  }
  durable_names_ = names_;
  used_at_most_ = used_blocks();
}

}  // namespace seedbed::programs
