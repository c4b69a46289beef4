// How the page cache of a FileSystem drops its clean pages. The pages of a failed sync count as
// clean, as in Linux, so their next read shows what the disk really has.
#include <fmt/format.h>

#include <utility>

#include "sim/core/choice.h"
#include "sim/programs/disk/file_system.h"

namespace seedbed::programs {
namespace {

// Scope: disk; ordinal: the sync.
constexpr Site kEviction("disk.eviction", ChoiceClass::kFault);

}  // namespace

void FileSystem::draw_eviction(uint64_t operation) {
  if (options_.evict_percent == 0) return;
  Choices& choices = scheduler().choices();
  const Scope scope = choices.scope(fmt::format("n{} disk", number(owner_)));
  is_eviction_due_ =
      choices.fault(kEviction, scope, operation, Ratio{options_.evict_percent, 100}) != 0;
}

void FileSystem::evict(guest::CachedFile& cached) {
  auto& file = static_cast<File&>(cached);
  guest::Content content = file.durable;
  for (const Change& change : file.changes) {
    if (change.size_after < content.size()) content.resize(change.size_after);
  }
  guest::RangeSet clean;
  clean.add({0, content.size()});
  for (const Change& change : file.changes) {
    if (!change.is_write()) continue;
    const Range blocks = blocks_of({change.begin, change.end});
    clean.remove({blocks.begin * guest::kDiskBlockBytes, blocks.end * guest::kDiskBlockBytes});
  }
  content.resize(file.content.size());
  const guest::Content::Sectors& sectors = file.content.sectors();
  for (const Range dirty : clean.gaps({0, content.size()})) {
    content.zero(dirty.begin, dirty.end);
    const auto end = sectors.lower_bound(guest::sectors_for(dirty.end));
    for (auto entry = sectors.lower_bound(dirty.begin / guest::kSectorBytes); entry != end; ++entry)
      content.replace(entry->first, entry->second);
  }
  file.content = std::move(content);
  file.unread = std::move(clean);
}

}  // namespace seedbed::programs
