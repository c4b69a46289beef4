#include "tests/tidy/include_rules.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "tests/tidy/text.h"

namespace seedbed::tidy {
namespace {

struct Include {
  std::string name;
  bool quoted = false;
  int line = 0;
};

std::vector<Include> includes(std::string_view code) {
  std::vector<Include> result;
  int number = 0;
  for (const std::string_view line : lines(code)) {
    ++number;
    if (!line.starts_with("#include ")) continue;
    const size_t open = line.find_first_of("<\"");
    if (open == std::string_view::npos) continue;
    const bool quoted = line[open] == '"';
    const size_t close = line.find(quoted ? '"' : '>', open + 1);
    if (close == std::string_view::npos) continue;
    result.push_back({std::string(line.substr(open + 1, close - open - 1)), quoted, number});
  }
  return result;
}

bool begins_with_any(std::string_view text, const std::vector<std::string_view>& beginnings) {
  return std::any_of(beginnings.begin(), beginnings.end(),
                     [&](std::string_view beginning) { return text.starts_with(beginning); });
}

// "protocols/raft/" of "protocols/raft/core/log.h", and "protocols/parts/locks/" of a file there;
// empty for files that are in no such folder.
std::string_view protocol_folder(std::string_view path) {
  constexpr std::string_view kProtocols = "protocols/";
  if (!path.starts_with(kProtocols)) return {};
  constexpr std::string_view kParts = "protocols/parts/";
  const size_t slash = path.find('/', path.starts_with(kParts) ? kParts.size() : kProtocols.size());
  return slash == std::string_view::npos ? std::string_view() : path.substr(0, slash + 1);
}

// At depth 3, "sim/check/linear/" of "sim/check/linear/queue.cc"; empty for files that are not so
// deep.
std::string_view part_folder(std::string_view path, int depth) {
  size_t end = 0;
  for (int folder = 0; folder < depth; ++folder) {
    end = path.find('/', end) + 1;
    if (end == 0) return {};
  }
  return path.substr(0, end);
}

std::string_view stem_of(std::string_view path) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  return name.substr(0, name.find('.'));
}

// "sim/check/" of "sim/check/linear/".
std::string_view parent_folder(std::string_view part) {
  return part.substr(0, part.rfind('/', part.size() - 2) + 1);
}

bool reaches(const std::map<std::string, std::set<std::string>>& arrows, const std::string& from,
             const std::string& to) {
  std::vector<std::string> next = {from};
  std::set<std::string> seen;
  while (!next.empty()) {
    const std::string here = std::move(next.back());
    next.pop_back();
    if (here == to) return true;
    if (!seen.insert(here).second || !arrows.contains(here)) continue;
    next.insert(next.end(), arrows.at(here).begin(), arrows.at(here).end());
  }
  return false;
}

bool declares_use(std::string_view path, std::string_view include) {
  const auto& uses = declared_uses();
  return std::any_of(uses.begin(), uses.end(), [&](const DeclaredUse& use) {
    return protocol_folder(path).ends_with("/" + std::string(use.protocol) + "/") &&
           protocol_folder(include).ends_with("/" + std::string(use.uses) + "/");
  });
}

bool may_include_ours(const Layer& layer, std::string_view path, std::string_view include) {
  if (begins_with_any(include, layer.folders)) return true;
  const std::string_view own = protocol_folder(path);
  if (own.empty()) return include.starts_with(layer.files);
  return include.starts_with(own) || include.starts_with("protocols/parts/") ||
         declares_use(path, include) || begins_with_any(include, protocol_part(path)->folders);
}

bool is_standard(std::string_view include) {
  return include.find_first_of("./") == std::string_view::npos;
}

const Layer* layer_of(std::string_view path) {
  for (const Layer& layer : layers()) {
    if (path.starts_with(layer.files)) return &layer;
  }
  return nullptr;
}

bool begins_a_pure_core(std::string_view path) {
  const std::string_view own = protocol_folder(path);
  const std::string_view stem = stem_of(path);
  if (own.empty() || !path.ends_with(".h")) return false;
  return path.substr(own.size()).starts_with("core/") ||
         (stem == "core" || stem == "rules" || own.ends_with("/" + std::string(stem) + "/"));
}

// The header that a .cc implements: by our format the first one that it includes.
std::string implemented_header(const SourceFile& file) {
  if (!file.path.ends_with(".cc")) return "";
  const std::vector<Include> all = includes(code_only(file.text));
  return all.empty() ? "" : all.front().name;
}

bool is_system_code(std::string_view path) {
  if (path.starts_with("sim/workload/")) return true;
  const ProtocolPart* part = protocol_part(path);
  return part != nullptr && !part->sees_all_nodes && !path.ends_with(".pb.h") &&
         !begins_with_any(path, oracles().files);
}

// The circles among the folders of one depth that have the same parent.
Findings circles_at(int depth, const std::vector<SourceFile>& tree) {
  std::vector<Finding> arrows;  // an include of another part: its place, and the folder included
  std::map<std::string, std::set<std::string>> includes_of;
  for (const SourceFile& file : tree) {
    const std::string from(part_folder(file.path, depth));
    if (from.empty() || !is_cpp(file.path)) continue;
    for (const Include& include : includes(code_only(file.text))) {
      const std::string to(part_folder(include.name, depth));
      if (to.empty() || to == from || parent_folder(to) != parent_folder(from)) continue;
      if (includes_of[from].insert(to).second) {
        arrows.push_back({file.path, include.line, "circle", to});
      }
    }
  }
  Findings findings;
  for (Finding& arrow : arrows) {
    const std::string from(part_folder(arrow.path, depth));
    if (!reaches(includes_of, arrow.message, from)) continue;
    arrow.message += " includes " + from + " in its turn, perhaps through others";
    findings.push_back(std::move(arrow));
  }
  return findings;
}

}  // namespace

const ProtocolPart* protocol_part(std::string_view path) {
  const std::string_view own = protocol_folder(path);
  if (own.empty()) return nullptr;
  for (const ProtocolPart& part : protocol_parts()) {
    if (begins_with_any(path.substr(own.size()), part.files)) return &part;
  }
  return nullptr;
}

Findings check_includes(const SourceFile& file) {
  if (!is_cpp(file.path)) return {};
  const Layer* layer = layer_of(file.path);
  if (layer == nullptr) {
    return {{file.path, 0, "layer", "no layer in tests/tidy/layers.cc covers this file"}};
  }
  Findings findings;
  for (const Include& include : includes(code_only(file.text))) {
    const std::string& name = include.name;
    const bool rooted = begins_with_any(name, {"sim/", "protocols/", "tools/", "tests/"});
    if (include.quoted && !rooted) {
      findings.push_back({file.path, include.line, "rooted-include",
                          "\"" + name + "\": write the path from the root of the repository"});
    } else if (!include.quoted && rooted) {
      findings.push_back(
          {file.path, include.line, "rooted-include", "<" + name + ">: ours are quoted"});
    } else if (rooted ? !may_include_ours(*layer, file.path, name)
                      : !is_standard(name) && !begins_with_any(name, layer->outside)) {
      findings.push_back({file.path, include.line, "layer",
                          name + " is outside what this folder may include (see layers.cc)"});
    }
  }
  return findings;
}

Findings check_pure_cores(const std::vector<SourceFile>& tree) {
  std::vector<const SourceFile*> pure;
  std::set<std::string_view> seen;
  const auto add = [&](const SourceFile& file) {
    if (seen.insert(file.path).second) pure.push_back(&file);
  };
  for (const SourceFile& file : tree) {
    if (begins_a_pure_core(file.path)) add(file);
  }
  std::map<std::string, std::vector<const SourceFile*>> implementations;  // by header
  for (const SourceFile& file : tree) {
    if (!file.path.starts_with("tests/"))
      implementations[implemented_header(file)].push_back(&file);
  }
  Findings findings;
  for (size_t i = 0; i < pure.size(); ++i) {
    const SourceFile& file = *pure[i];
    for (const SourceFile* implementation : implementations[file.path]) add(*implementation);
    for (const Include& include : includes(code_only(file.text))) {
      if (!include.quoted || include.name.starts_with("sim/core/")) continue;
      if (include.name == "sim/world/wall_time.h") continue;  // types only, without a clock
      const bool schema = include.name.ends_with(".pb.h");
      if (schema && include.name.starts_with(protocol_folder(file.path))) continue;
      if (schema || !include.name.starts_with("protocols/")) {
        findings.push_back(
            {file.path, include.line, "pure-core", include.name + " is reached from a pure core"});
        continue;
      }
      for (const SourceFile& other : tree) {
        if (other.path == include.name) add(other);
      }
    }
  }
  return findings;
}

Findings check_oracles(const SourceFile& file) {
  const bool is_oracle = begins_with_any(file.path, oracles().files);
  if (!is_cpp(file.path) || (!is_oracle && !is_system_code(file.path))) return {};
  const std::string code = code_only(file.text);
  Findings findings;
  const auto shares = [&](int line, std::string_view name) {
    findings.push_back(
        {file.path, line, "oracle",
         std::string(name) + " would put one bug into both a system and its checks"});
  };
  for (const auto& [name, quoted, line] : includes(code)) {
    const bool crosses = is_oracle
                             ? is_system_code(name) && !begins_with_any(name, oracles().shared)
                             : begins_with_any(name, oracles().files);
    if (crosses) shares(line, name);
  }
  if (!is_oracle) return findings;
  for (const std::string_view name : oracles().logic) {
    const size_t at = find_word(code, name);
    if (at != std::string_view::npos) shares(line_at(code, at), name);
  }
  return findings;
}

Findings check_circles(const std::vector<SourceFile>& tree) {
  Findings findings = circles_at(3, tree);
  for (Finding& found : circles_at(4, tree)) {
    if (found.path.starts_with("sim/")) findings.push_back(std::move(found));
  }
  return findings;
}

}  // namespace seedbed::tidy
