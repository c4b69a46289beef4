#include "tests/tidy/sharing_rules.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "tests/pattern/pattern.h"
#include "tests/tidy/include_rules.h"
#include "tests/tidy/text.h"

namespace seedbed::tidy {
namespace {

// What a process may see of the world: its own door, and what comes through it.
constexpr auto kOfOneNode = std::to_array<std::string_view>(
    {"clock.h", "connection.h", "connection.pb.h", "socket_owner.h", "disk.h", "env.h", "message.h",
     "migration_report.pb.h", "outside_client.h", "process.h", "state_fields.h", "wall_time.h",
     "shown_state.h"});

bool runs_on_nodes(std::string_view path) {
  const ProtocolPart* part = protocol_part(path);
  return part != nullptr && !part->sees_all_nodes &&
         (path.ends_with(".h") || path.ends_with(".cc"));
}

// A function has its parenthesis before anything that a variable could have.
bool declares_variable(std::string_view rest) {
  const size_t end = rest.find_first_of("(;={");
  return end != std::string_view::npos && rest[end] != '(';
}

bool is_lasting(const std::string& line) {
  static const Regex kLasting(R"(^\s*(static|inline|extern)\s+(?!.*\b(constexpr|const)\b)(.*))");
  RegexMatch match;
  return kLasting.search(line, &match) && declares_variable(match[3]);
}

std::string_view included_from_world(std::string_view line) {
  constexpr std::string_view kWorld = "#include \"sim/world/";
  if (!line.starts_with(kWorld)) return {};
  const std::string_view name = line.substr(kWorld.size());
  return name.substr(0, name.find('"'));
}

}  // namespace

Findings check_sharing(const SourceFile& file) {
  if (!runs_on_nodes(file.path)) return {};
  static const Regex kViews(R"((\.|->)views\b)");
  const std::string code = code_only(file.text);
  Findings findings;
  int number = 0;
  for (const std::string_view view : lines(code)) {
    ++number;
    const std::string line(view);
    const auto find = [&](std::string message) {
      findings.push_back({file.path, number, "shared-state", std::move(message)});
    };
    if (is_lasting(line)) find("a variable that all nodes share; make it a member, or const");
    if (kViews.search(line)) find("the views of checks see all nodes; send a message");
    const std::string_view world = included_from_world(view);
    if (!world.empty() &&
        std::find(kOfOneNode.begin(), kOfOneNode.end(), world) == kOfOneNode.end()) {
      find("sim/world/" + std::string(world) + " has other nodes in it; a process has its Env");
    }
  }
  return findings;
}

}  // namespace seedbed::tidy
