#include "sim/explore/reproducer/replay/moved_stalls.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <map>

#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/supervisor/run_inputs.h"

namespace seedbed {
namespace {

constexpr size_t kMaxNamedSites = 20;
constexpr size_t kMaxMovedScripts = 4;

// "pool+0x11ae" of the scope "n1.1 thread 1.2 at pool+0x11ae from 8 ms"; empty if it has no site.
std::string site_in_scope(const run::ChosenFault& choice) {
  const std::string& scope = choice.scope();
  const size_t at = scope.find(" at ");
  const size_t plus = scope.rfind("+0x");
  if (choice.site() != "thread.stall" || at == std::string::npos || plus == std::string::npos ||
      plus < at)
    return "";
  return scope.substr(at + 4, scope.find(' ', plus) - (at + 4));
}

uint64_t offset_of_site(const std::string& site) {
  return std::strtoull(site.substr(site.rfind('+') + 1).c_str(), nullptr, 16);
}

// The file of this machine with the code of `site`; empty if the run has used none of that name.
std::string file_of_site(const std::string& site, const std::set<std::string>& files) {
  for (const std::string& path : files) {
    if (std::filesystem::path(path).filename() == site.substr(0, site.rfind('+')))
      return host_view().content_of(path);
  }
  return "";
}

}  // namespace

void add_sites_of_stalls(Reproducer& reproducer, const RunResult& result) {
  std::set<std::string> sites;
  for (const run::ChosenFault& choice : reproducer.script.choice())
    sites.insert(site_in_scope(choice));
  sites.erase("");
  if (sites.empty() || sites.size() > kMaxNamedSites) return;
  const std::set<std::string> files = files_of_run(reproducer.scenario, result);
  const ProgramScope of_files(reproducer.scenario.inputs);
  for (const std::string& site : sites) {
    const std::string file = file_of_site(site, files);
    const auto source =
        file.empty() ? std::nullopt : guest::source_of_site(file, offset_of_site(site));
    if (!source) continue;
    trace::Manifest::Stall& stall = *reproducer.manifest.add_stall();
    stall.set_site(site);
    stall.set_function(source->function);
    stall.set_file(source->file);
    stall.set_line(source->line);
    stall.set_position(source->position);
  }
}

std::vector<run::Script> scripts_with_moved_stalls(const Reproducer& reproducer,
                                                   const run::Script& script,
                                                   const RunResult& result) {
  if (reproducer.manifest.stall().empty()) return {};
  const std::set<std::string> files = files_of_run(reproducer.scenario, result);
  const ProgramScope of_files(reproducer.scenario.inputs);
  std::map<std::string, std::vector<uint64_t>> candidates;  // by the recorded site
  size_t count = 0;
  for (const trace::Manifest::Stall& stall : reproducer.manifest.stall()) {
    const std::string file = file_of_site(stall.site(), files);
    if (file.empty()) continue;
    std::vector<uint64_t> offsets =
        guest::sites_like(file, {stall.function(), stall.file(), stall.line(), stall.position()});
    if (offsets.empty() || offsets.front() == offset_of_site(stall.site())) continue;
    count = std::max(count, std::min(offsets.size(), kMaxMovedScripts));
    candidates[stall.site()] = std::move(offsets);
  }
  std::vector<run::Script> scripts(count, script);
  for (size_t i = 0; i < count; ++i) {
    for (run::ChosenFault& choice : *scripts[i].mutable_choice()) {
      const std::string site = site_in_scope(choice);
      const auto found = candidates.find(site);
      if (found == candidates.end()) continue;
      const uint64_t offset = found->second[i < found->second.size() ? i : 0];
      std::string& scope = *choice.mutable_scope();
      scope.replace(scope.rfind(site), site.size(),
                    fmt::format("{}+{:#x}", site.substr(0, site.rfind('+')), offset));
    }
  }
  return scripts;
}

}  // namespace seedbed
