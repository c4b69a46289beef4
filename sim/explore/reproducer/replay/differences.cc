#include "sim/explore/reproducer/replay/differences.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "sim/core/join.h"
#include "sim/explore/reproducer/replay/manifest.h"
#include "sim/explore/reproducer/replay/variables.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/host/project.h"
#include "sim/os/supervisor/run_inputs.h"

namespace seedbed {
namespace {

using ManifestLines = google::protobuf::RepeatedPtrField<trace::Manifest::File>;
using Names = std::vector<std::string>;

constexpr size_t kShownNames = 4;

void add_sentence(Names& sentences, std::string_view start, const Names& names) {
  if (!names.empty())
    sentences.push_back(fmt::format("{}: {}", start, join_first(names, kShownNames)));
}

struct ListChanges {
  Names changed;
  Names gone;  // only the recorded run has read them
  Names added;
  Names regrouped;  // the runs have read different files of these lines
};

ListChanges changes_between(const ManifestLines& recorded, const ManifestLines& present) {
  ListChanges changes;
  const auto has = [](const ManifestLines& lines, const auto& is_wanted) {
    return std::any_of(lines.begin(), lines.end(), is_wanted);
  };
  for (const trace::Manifest::File& then : recorded) {
    const auto has_name = [&](const auto& now) { return now.name() == then.name(); };
    const auto has_files = [&](const auto& now) {
      return has_name(now) && now.names() == then.names();
    };
    if (has(present,
            [&](const auto& now) { return has_name(now) && now.digest() == then.digest(); }))
      continue;
    (has(present, has_files)  ? changes.changed
     : has(present, has_name) ? changes.regrouped
                              : changes.gone)
        .push_back(then.name());
  }
  for (const trace::Manifest::File& now : present) {
    if (!has(recorded, [&](const auto& then) { return then.name() == now.name(); }))
      changes.added.push_back(now.name());
  }
  return changes;
}

// A file of the project is compared even if this run has not read it.
void compare_project(const trace::Manifest& recorded, const trace::Manifest& present,
                     const Scenario& scenario, Differences& found) {
  const ListChanges lines = changes_between(recorded.project(), present.project());
  Names changed;
  for (const trace::Manifest::File& then : recorded.project()) {
    const std::string path = std::filesystem::path(scenario.data.directory()) / then.name();
    if (then.files() > 0) {
      if (std::ranges::count(lines.changed, then.name()) > 0) changed.emplace_back("further files");
    } else if (host_view().mode_of(path) == 0) {
      changed.push_back(then.name() + " (gone)");
    } else if (digest_of_file(path) != then.digest()) {
      changed.push_back(then.name());
    }
  }
  add_sentence(found.likely, "files of the project have changed", changed);
  if (changed.empty()) add_sentence(found.possible, "this run reads further files", lines.added);
}

void compare_installed(const trace::Manifest& recorded, const trace::Manifest& present,
                       Differences& found) {
  ListChanges programs = changes_between(recorded.program(), present.program());
  ListChanges packages = changes_between(recorded.package(), present.package());
  // These differ between any two machines.
  if (std::erase(packages.changed, "etc") > 0) found.possible.emplace_back("files in /etc differ");
  if (std::erase(packages.changed, kOwnPackage) > 0)
    found.possible.emplace_back("Seedbed's own libraries and ready scenarios differ");
  Names changed = programs.changed;
  for (const std::string& name : packages.changed) changed.push_back("files of " + name);
  add_sentence(found.likely, "installed programs and libraries differ", changed);
  if (!programs.gone.empty() && !programs.added.empty()) {
    found.likely.push_back(fmt::format("this run uses {} instead of {}",
                                       join_first(programs.added, 3),
                                       join_first(programs.gone, 3)));
  }
  add_sentence(found.likely, "the images of these roles differ",
               changes_between(recorded.image(), present.image()).changed);
  // That may be a cause, as with a locale that is not installed, or an effect.
  Names others = packages.regrouped;
  for (const Names* names : {&packages.gone, &packages.added, &programs.gone, &programs.added})
    others.insert(others.end(), names->begin(), names->end());
  if (found.likely.empty())
    add_sentence(found.possible, "the runs read different files of", others);
}

// The scenario, and the project's files that the run has read.
std::string users_texts(const Scenario& scenario, const RunResult& run) {
  constexpr size_t kMaxBytes = size_t{64} << 20;
  const std::string project = project_of(scenario);
  std::string text = to_text(scenario);
  std::string block(size_t{1} << 20, '\0');
  for (const std::string& path : files_of_run(scenario, run)) {
    if (!lies_in(path, project) || !package_of(path).empty()) continue;
    std::ifstream file(host_view().content_of(path), std::ios::binary);
    while (text.size() < kMaxBytes && file.read(block.data(), std::ssize(block)).gcount() > 0)
      text.append(block, 0, static_cast<size_t>(file.gcount()));
  }
  return text;
}

// A compiler may put a name right beside other strings, so only capitals count as its continuation.
bool mentions(std::string_view text, std::string_view name) {
  const auto continues = [&](size_t at) {
    return at < text.size() && (text[at] == '_' || (text[at] >= 'A' && text[at] <= 'Z'));
  };
  for (size_t at = 0; (at = text.find(name, at)) != std::string_view::npos; ++at) {
    if (!continues(at - 1) && !continues(at + name.size())) return true;
  }
  return false;
}

void compare_variables(const trace::Manifest& recorded, const trace::Manifest& present,
                       const Scenario& scenario, const RunResult& run, Differences& found) {
  const auto then = variables_in(recorded);
  const auto now = variables_in(present);
  std::vector<std::pair<std::string, const char*>> differing;  // those with other values first
  for (const auto& [name, value] : then) {
    if (now.contains(name) && now.at(name) != value) differing.emplace_back(name, "another value");
  }
  for (const auto& [name, value] : then) {
    if (!now.contains(name)) differing.emplace_back(name, "not set");
  }
  for (const auto& [name, value] : now) {
    if (!then.contains(name)) differing.emplace_back(name, "new");
  }
  const std::string text = differing.empty() ? "" : users_texts(scenario, run);
  const bool is_closed = has_closed_environment(scenario);
  Names likely;
  Names others;
  for (const auto& [name, how] : differing) {
    const bool is_used = is_closed || is_harmless_variable(name) || mentions(text, name);
    (is_used ? likely : others).push_back(fmt::format("{} ({})", name, how));
  }
  add_sentence(found.likely, "variables that the programs use differ", likely);
  add_sentence(found.possible, "inherited variables differ", others);
}

void compare_machines(const trace::Manifest& then, const trace::Manifest& now, Differences& found) {
  if (!then.fixes_addresses() || !now.fixes_addresses()) {
    found.likely.push_back(fmt::format("addresses {} random, because personality(2) is refused",
                                       now.fixes_addresses() ? "were" : "are"));
  }
  if (then.folder() != now.folder()) found.possible.emplace_back("the project has another path");
  if (then.processor() != now.processor())
    found.possible.push_back(
        fmt::format("the processor is {}, and was {}", now.processor(), then.processor()));
  if (then.kernel() != now.kernel())
    found.possible.push_back(
        fmt::format("the kernel is {}, and was {}", now.kernel(), then.kernel()));
  if (found.likely.empty() && then.attributes() != now.attributes() && !host_view().is_packed())
    found.possible.emplace_back("files of the project have other times or modes");
}

}  // namespace

std::vector<std::string> Differences::lines() const {
  const auto shortened = [](Names all, size_t count) {
    for (; all.size() > count; all.pop_back()) all[all.size() - 2] += "; " + all.back();
    return all;
  };
  if (likely.empty() || possible.empty())
    return shortened(likely.empty() ? possible : likely, kMaxLines);
  Names all = shortened(likely, kMaxLines - 1);
  all.push_back("less likely: " + join_with(possible, "; "));
  return all;
}

Differences differences_from(const trace::Manifest& recorded, const Scenario& scenario,
                             const RunResult& run) {
  const ProgramScope scope(scenario.inputs);
  const trace::Manifest present = manifest_of_run(scenario, run);
  Differences found;
  compare_project(recorded, present, scenario, found);
  compare_installed(recorded, present, found);
  found.programs_changed = !found.likely.empty();
  compare_variables(recorded, present, scenario, run, found);
  compare_machines(recorded, present, found);
  return found;
}

std::string doubt_about_rdrand(const Scenario& scenario, const RunResult& run) {
  const ProgramScope scope(scenario.inputs);
  if (guest::facts_of_machine().hides_rdrand) return "";
  Names users;
  for (const std::string& path : files_of_run(scenario, run)) {
    if (guest::may_use_rdrand(host_view().content_of(path)))
      users.push_back(std::filesystem::path(path).filename());
  }
  if (users.empty()) return "";
  return fmt::format(
      "this machine cannot hide the instruction rdrand from all code. It gives other numbers in "
      "each "
      "run, and appears in {}",
      join_first(users, kShownNames));
}

}  // namespace seedbed
