// Invariants:
// 1. Modules do not overlap. One without a table has neither stall sites nor blocks to watch.
// 2. A module's stall sites are sorted by their index in its table.
// 3. Each armed site holds a breakpoint: only lift() takes a single one out, and a lifted site is
//    restored or rests before the next hit. The program can write to its own code, so this is
//    asserted of the site's state, and not of the memory.
// 4. Each resting site has an entry in `resting_`. An entry may outlive its module.
// 5. `instructions_` is emptied before the code of a module with stall sites can change.
#include "sim/os/supervisor/stalls/breakpoints.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "sim/core/check.h"
#include "sim/os/supervisor/processor/queries.h"
#include "sim/os/supervisor/trace/vdso.h"

namespace seedbed::guest {
namespace {

constexpr char kBreakpoint = '\xcc';
constexpr Duration kFirstRest = std::chrono::milliseconds(4);
constexpr uint8_t kMaxRestDoublings = 8;

// Changes the code of a mapping, one page at a time and in the order of the offsets.
class PageEditor {
 public:
  PageEditor(const Tracee& tracee, const CodeMapping& mapping)
      : tracee_(tracee),
        mapping_(mapping),
        file_(mapping.path, std::ios::binary),
        memory_(fmt::format("/proc/{}/mem", tracee.id()), std::ios::in | std::ios::out) {}

  void set_breakpoint(const CodeSite& site) {
    if (load(site) && equals_file_) write(site, kBreakpoint);
  }

  // For a page that may have other breakpoints already.
  void add_breakpoint(const CodeSite& site) {
    if (load(site) && bytes_[site.offset % kPageBytes] == static_cast<char>(site.first_byte))
      write(site, kBreakpoint);
  }

  void clear_breakpoint(const CodeSite& site) {
    if (load(site) && bytes_[site.offset % kPageBytes] == kBreakpoint)
      write(site, static_cast<char>(site.first_byte));
  }

  // Returns false if any write has failed.
  bool flush() {
    if (std::exchange(has_changed_, false)) {
      memory_.seekp(static_cast<std::streamoff>(page_));
      has_failed_ |= !memory_.write(bytes_.data(), std::ssize(bytes_)).flush();
    }
    return !has_failed_;
  }

 private:
  Address page_of(const CodeSite& site) const {
    return mapping_.begin + (site.offset - site.offset % kPageBytes) - mapping_.offset;
  }

  bool load(const CodeSite& site) {
    const uint64_t offset = site.offset - site.offset % kPageBytes;
    const Address page = page_of(site);
    if (!mapping_.contains(page)) return false;
    if (page != page_) {
      flush();
      page_ = page;
      bytes_ = tracee_.read_available(page, kPageBytes);
      std::string original(kPageBytes, '\0');
      file_.seekg(static_cast<std::streamoff>(offset)).read(original.data(), kPageBytes);
      equals_file_ =
          original == bytes_ || with_trapped_queries(original, mapping_.path, offset) == bytes_;
    }
    return !bytes_.empty();
  }

  void write(const CodeSite& site, char byte) {
    CHECK(page_ == page_of(site) && site.offset % kPageBytes < bytes_.size());
    bytes_[site.offset % kPageBytes] = byte;
    has_changed_ = true;
  }

  const Tracee& tracee_;
  const CodeMapping& mapping_;
  std::ifstream file_;
  std::fstream memory_;
  Address page_ = 0;
  std::string bytes_;
  bool equals_file_ = false;
  bool has_changed_ = false;
  bool has_failed_ = false;
};

// The indices of the sites that have breakpoints, in order, apart from those for coverage.
std::vector<uint32_t> sites_for_stalls(const Breakpoints::Module& module) {
  if (module.awaited != nullptr) return *module.awaited;
  std::vector<uint32_t> indices;
  indices.reserve(module.stall_sites.size());
  for (const Breakpoints::StallSite& site : module.stall_sites) indices.push_back(site.index);
  const auto watched = indices.insert(indices.end(), module.watched.begin(), module.watched.end());
  std::ranges::inplace_merge(indices, watched);
  return indices;
}

bool set_breakpoints(const Tracee& tracee, const Breakpoints::Module& module) {
  CHECK(!module.mapping.path.empty() && !module.mapping.may_change);
  PageEditor editor(tracee, module.mapping);
  const std::vector<CodeSite>& sites = module.table->sites;
  std::vector<uint32_t> indices = sites_for_stalls(module);
  const auto count_for_stalls = std::ssize(indices);
  for (uint32_t i = 0; !module.reached.empty() && i < sites.size(); ++i) {
    if (!module.reached[i] && (sites[i].kinds & CodeSite::kBlock) != 0) indices.push_back(i);
  }
  std::inplace_merge(indices.begin(), indices.begin() + count_for_stalls, indices.end());
  for (const uint32_t index : indices) editor.set_breakpoint(sites[index]);
  return editor.flush();
}

void clear_breakpoints(const Tracee& tracee, const Breakpoints::Module& module) {
  PageEditor editor(tracee, module.mapping);
  const std::vector<CodeSite>& sites = module.table->sites;
  if (module.reached.empty()) {
    for (const uint32_t index : sites_for_stalls(module)) editor.clear_breakpoint(sites[index]);
  } else {
    // A block that another process has reached still has its breakpoint in this one.
    for (const CodeSite& site : sites) editor.clear_breakpoint(site);
  }
  for (const uint32_t index : module.entries) editor.clear_breakpoint(sites[index]);
  editor.flush();
}

bool mapping_overlaps(const CodeMapping& mapping, Address begin, uint64_t size) {
  return begin < mapping.end && (begin >= mapping.begin || mapping.begin - begin < size);
}

}  // namespace

bool Breakpoints::scan(const Tracee& tracee, const std::function<void(Module&)>& select) {
  needs_scan = false;
  bool succeeds = true;
  for (const CodeMapping& mapping : code_mappings_of(tracee.id())) {
    const bool is_known = std::any_of(modules_.begin(), modules_.end(), [&](const Module& module) {
      return mapping_overlaps(module.mapping, mapping.begin, mapping.end - mapping.begin);
    });
    if (is_known || mapping.path.empty() || mapping.may_change) continue;
    Module& module = modules_.emplace_back(Module{.mapping = mapping});
    select(module);
    if (module.stall_sites.empty() && module.reached.empty() && module.awaited == nullptr &&
        module.watched.empty() && module.functions == nullptr) {
      module.table = nullptr;
      continue;
    }
    CHECK(module.table != nullptr && (module.stall_sites.empty() || module.awaited == nullptr));
    succeeds &= set_breakpoints(tracee, module);
  }
  return succeeds;
}

void Breakpoints::remove(const Tracee& tracee, Address begin, uint64_t size, Reason reason) {
  const auto is_affected = [&](const Module& module) {
    return mapping_overlaps(module.mapping, begin, size);
  };
  for (Module& module : modules_) {
    if (!is_affected(module) || module.table == nullptr) continue;
    if (std::exchange(module.mapping.may_change, true)) continue;
    clear_breakpoints(tracee, module);
    module.stall_sites.clear();
    module.awaited = nullptr;
    module.watched = {};
    module.functions = nullptr;
    module.entries.clear();
    instructions_.clear();
  }
  if (reason == Reason::kReplaced) needs_scan |= std::erase_if(modules_, is_affected) > 0;
}

// A former entry keeps its breakpoint until the next hit, since a stall or coverage may need it.
void Breakpoints::set_entries(
    const Tracee& tracee, uint64_t round,
    const std::function<std::set<uint32_t>(const OwnFunctions&)>& select) {
  for (Module& module : modules_) {
    if (module.functions == nullptr || std::exchange(module.round_of_entries, round) == round)
      continue;
    const std::set<uint32_t> earlier = std::exchange(module.entries, select(*module.functions));
    std::optional<PageEditor> editor;
    for (const uint32_t index : module.entries) {
      if (earlier.contains(index)) continue;
      if (!editor) editor.emplace(tracee, module.mapping);
      editor->add_breakpoint(module.table->sites[index]);
    }
    if (editor) editor->flush();
  }
}

bool Breakpoints::is_entry(const Hit& hit) {
  return hit.module->entries.contains(hit.code - hit.module->table->sites.data());
}

void Breakpoints::forget_entry(const Hit& hit) {
  modules_[hit.module - modules_.data()].entries.erase(hit.code - hit.module->table->sites.data());
}

std::optional<Breakpoints::Hit> Breakpoints::find(Address address) {
  for (Module& module : modules_) {
    if (!module.mapping.contains(address) || module.table == nullptr) continue;
    const uint64_t offset = address - module.mapping.begin + module.mapping.offset;
    const std::vector<CodeSite>& sites = module.table->sites;
    const auto code = std::partition_point(
        sites.begin(), sites.end(), [&](const CodeSite& site) { return site.offset < offset; });
    if (code == sites.end() || code->offset != offset ||
        static_cast<char>(code->first_byte) == kBreakpoint)
      break;
    const auto index = static_cast<uint32_t>(code - sites.begin());
    const auto site = std::partition_point(module.stall_sites.begin(), module.stall_sites.end(),
                                           [&](const StallSite& one) { return one.index < index; });
    const bool stalls = site != module.stall_sites.end() && site->index == index;
    return Hit{address, &module, &*code, stalls ? &*site : nullptr};
  }
  return std::nullopt;
}

std::optional<Breakpoints::Hit> Breakpoints::hit_at(Address address) {
  std::optional<Hit> hit = find(address);
  if (!hit) return hit;
  const Module& module = *hit->module;
  if (!module.reached.empty()) module.reached[hit->code - module.table->sites.data()] = true;
  if (hit->site != nullptr && hit->site->state == StallSite::kResting) hit->site = nullptr;
  CHECK(hit->site == nullptr || (has_stall_sites && hit->site->state == StallSite::kArmed));
  return hit;
}

bool Breakpoints::emulate(Tracee& tracee, const Hit& hit) {
  CHECK(hit.site != nullptr && hit.site->state == StallSite::kArmed);
  const auto [entry, is_new] = instructions_.try_emplace(hit.address);
  if (is_new) {
    const std::string bytes = static_cast<char>(hit.code->first_byte) +
                              tracee.read_available(hit.address + 1, kMaxInstructionBytes - 1);
    entry->second = decode_for_emulation(bytes, hit.address);
  }
  return guest::emulate(entry->second, tracee);
}

void Breakpoints::lift(const Tracee& tracee, const Hit& hit) {
  if (hit.site != nullptr) {
    CHECK(hit.site->state == StallSite::kArmed);
    hit.site->state = StallSite::kLifted;
  }
  tracee.write_code(hit.address, static_cast<char>(hit.code->first_byte));
}

void Breakpoints::restore(const Tracee& tracee, const Hit& hit) {
  CHECK(hit.site == nullptr ? is_entry(hit) : hit.site->state != StallSite::kArmed);
  if (hit.site != nullptr) hit.site->state = StallSite::kArmed;
  tracee.write_code(hit.address, kBreakpoint);
}

// A rest ends at a round time, which small changes to the run leave as it is.
void Breakpoints::rest(const Hit& hit, Duration now) {
  CHECK(hit.site != nullptr && hit.site->state == StallSite::kLifted);
  StallSite& site = *hit.site;
  CHECK(site.rests <= kMaxRestDoublings);
  const Duration grid = kFirstRest * (1 << site.rests);
  site = {.index = site.index,
          .rests = std::min<uint8_t>(site.rests + 1, kMaxRestDoublings),
          .state = StallSite::kResting,
          .since = (now / grid + 1) * grid};
  resting_.emplace(site.since, hit.address);
}

int64_t Breakpoints::wake(const Tracee& tracee, Duration now, int64_t count) {
  int64_t woken = 0;
  while (woken < count && !resting_.empty() && resting_.begin()->first <= now) {
    const std::optional<Hit> hit = find(resting_.extract(resting_.begin()).mapped());
    if (!hit || hit->site == nullptr || hit->site->state == StallSite::kArmed) continue;
    CHECK(hit->site->state == StallSite::kResting && hit->site->visits == 0);
    restore(tracee, *hit);
    ++woken;
  }
  return woken;
}

bool Breakpoints::is_empty() const {
  return std::all_of(modules_.begin(), modules_.end(),
                     [](const Module& module) { return module.table == nullptr; });
}

}  // namespace seedbed::guest
