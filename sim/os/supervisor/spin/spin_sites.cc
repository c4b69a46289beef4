#include "sim/os/supervisor/spin/spin_sites.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "sim/core/check.h"
#include "sim/os/supervisor/kernel.h"
#include "sim/os/supervisor/spin/probe.h"
#include "sim/os/supervisor/trace/code_mappings.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxSpinSites = 24;
constexpr uint32_t kVisitsPerYield = 16;
// A loop that is not known to wait may be a computation, or an interpreter's, which all of a
// program passes. So its site ends after this many yields' worth of visits.
constexpr uint64_t kYieldsOfDoubtfulSite = 1000;

std::set<uint64_t>& shapes_of_spins() {
  static std::set<uint64_t> shapes;
  return shapes;
}

// The mappings, with the files and offsets by which sites name their code.
std::vector<CodeMapping> mappings_for_sites(const Kernel& kernel, const Thread& thread) {
  std::vector<CodeMapping> mappings = code_mappings_of(thread.tracee.id());
  for (CodeMapping& mapping : mappings) {
    if (mapping.path.empty()) mapping.offset = mapping.begin;
    mapping.path = mapping.path.empty()
                       ? fmt::format("{} {}", kernel.options.name, thread.process.id)
                       : kernel.known_path(mapping.path);
  }
  return mappings;
}

}  // namespace

void SpinSites::rewind() {
  steps_ = version_ = 0;
  for (Site& site : sites_) site.visits = 0;
}

bool SpinSites::is_active(const Site& site) const {
  return steps_ >= site.first_step &&
         (site.waits || site.visits < kYieldsOfDoubtfulSite * kVisitsPerYield);
}

void SpinSites::prepare(const Kernel& kernel, Thread& thread) {
  ++steps_;
  for (const Site& site : sites_) version_ += site.first_step == steps_ ? 1 : 0;
  thread.spin_watch.visits = 0;
  if (thread.spin_watch.version != version_) set_registers(kernel, thread);
}

// The newest sites get the registers.
void SpinSites::set_registers(const Kernel& kernel, Thread& thread) const {
  SpinWatch& watch = thread.spin_watch;
  watch = {.version = version_, .yields = watch.yields};
  const std::vector<CodeMapping> mappings = mappings_for_sites(kernel, thread);
  for (size_t i = sites_.size(); i-- > 0;) {
    for (const CodeMapping& mapping : mappings) {
      const Address address = mapping.begin + sites_[i].offset - mapping.offset;
      if (!is_active(sites_[i]) || mapping.path != sites_[i].file || !mapping.contains(address) ||
          watch.sites.size() == arch::kDebugRegisters ||
          std::count(watch.addresses.begin(), watch.addresses.end(), address) > 0)
        continue;
      watch.addresses.push_back(address);
      watch.sites.push_back(i);
    }
  }
  CHECK(watch.addresses.size() <= arch::kDebugRegisters);
  if (!arch::set_debug_registers(thread.tracee.id(), watch.addresses))
    throw ChildStarved("waits in a spin loop, and this machine has no debug registers to stop it");
}

bool SpinSites::visit(const Kernel& kernel, Thread& thread) {
  SpinWatch& watch = thread.spin_watch;
  const auto found = std::find(watch.addresses.begin(), watch.addresses.end(),
                               thread.tracee.registers().instruction_pointer());
  if (found == watch.addresses.end()) return false;
  CHECK(watch.sites.size() == watch.addresses.size());
  Site& site = sites_[watch.sites[found - watch.addresses.begin()]];
  ++site.visits;
  if (is_active(site)) return ++watch.visits >= kVisitsPerYield;
  ++version_;
  set_registers(kernel, thread);
  return false;
}

void SpinSites::add(const Kernel& kernel, const Thread& thread, const LoopSurvey& loop) {
  CHECK(!loop.stop && sites_.size() <= kMaxSpinSites);
  // The other threads have had seconds to end the loop.
  if (!loop.waits && thread.spin_watch.yields >= kYieldsOfDoubtfulSite / 2) return;
  if (sites_.size() == kMaxSpinSites)
    throw ChildStarved(
        fmt::format("spins more often than {} repeats of the run can resolve", kMaxSpinSites));
  for (const CodeMapping& mapping : mappings_for_sites(kernel, thread)) {
    if (!mapping.contains(loop.head)) continue;
    const Site site{mapping.path, loop.head - mapping.begin + mapping.offset, steps_, loop.waits};
    const auto was_tried = [&](const Site& other) {
      return other.first_step == steps_ && other.offset == site.offset;
    };
    if (std::any_of(sites_.begin(), sites_.end(), was_tried)) return;
    sites_.push_back(site);
    shapes_of_spins().insert(loop.shape);
    throw SpinDiscovered("waits in a spin loop, so the run is repeated");
  }
}

bool SpinSites::has_seen(const LoopSurvey& loop) { return shapes_of_spins().contains(loop.shape); }

}  // namespace seedbed::guest
