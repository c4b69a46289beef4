// What a disk that breaks its promises does to a FileSystem. It damages the contents of files, and
// never names or sizes. The page cache hides the damage until a crash or an eviction.
#include <iterator>

#include "sim/core/choice.h"
#include "sim/core/hash.h"
#include "sim/programs/disk/file_system.h"

namespace seedbed::programs {

std::optional<FileSystem::Place> FileSystem::draw_place(uint64_t bits) const {
  uint64_t candidates = 0;
  for (const auto& [path, file] : durable_names_) candidates += file->durable.sectors().size();
  if (candidates == 0) return std::nullopt;
  uint64_t skip = below(bits, candidates);
  for (const auto& [path, file] : durable_names_) {
    const guest::Content::Sectors& sectors = file->durable.sectors();
    if (skip < sectors.size())
      return Place{file, std::next(sectors.begin(), static_cast<int64_t>(skip))->first};
    skip -= sectors.size();
  }
  return std::nullopt;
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
  const std::optional<Place> place = draw_place(bits_for_place(change.operation));
  if (place && !change.sectors.empty()) overwrite_durable(*place, change.sectors.front().second);
}

Status FileSystem::read_into_cache(File& file, uint64_t operation) {
  if (read_fails(operation)) return Error::kIo;
  const guest::RangeSet unread = std::exchange(file.unread, {});
  const guest::Content::Sectors& sectors = file.content.sectors();
  if (!read_is_misdirected(operation) || sectors.empty()) return {};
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

void FileSystem::rot(uint64_t bits, uint64_t sectors) {
  for (uint64_t i = 0; i < sectors; ++i) {
    bits = scramble(bits + i);
    const std::optional<Place> place = draw_place(bits);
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
  images_[image].adopted = adopted_;
  guest::DataImage& copy = images_[image].files;
  for (const auto& [path, file] : durable_names_) {
    copy[path] = static_cast<const guest::CachedFile&>(*file);
    copy[path].content = file->durable;
  }
}

void FileSystem::restore(uint32_t image) {
  const auto saved = images_.extract(image);
  load(saved ? &saved.mapped().files : options_.image.get());
  if (saved) adopted_ = saved.mapped().adopted;
}

void FileSystem::wipe() { load(options_.image.get()); }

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
