#include "sim/os/supervisor/cache.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "sim/os/process/host/host_view.h"
#include "sim/os/supervisor/call_log.h"
#include "sim/os/supervisor/file_tree.h"

namespace seedbed::guest {
namespace {

constexpr size_t kMaxKeptGuests = 32;

struct KnownPrograms {
  uint64_t host_key = 0;
  std::vector<std::unique_ptr<Guest>> guests = {};
  std::vector<ChildCommand> exempt_commands = {};
  std::map<std::pair<std::string, std::string>, std::set<std::string>> inputs = {};
};

// What was learnt with other files or variables is forgotten.
KnownPrograms& known_programs() {
  static KnownPrograms known;
  if (const uint64_t key = ProgramScope::inputs().host_key; key != known.host_key) known = {key};
  return known;
}

}  // namespace

void keep_inputs_of(const ChildCommand& command, const CallLog& log) {
  known_programs().inputs.try_emplace({command.line, command.directory}, log.inputs());
}

void add_kept_inputs(const ChildCommand& command, CallLog& log) {
  const auto kept = known_programs().inputs.find({command.line, command.directory});
  if (kept == known_programs().inputs.end()) return;
  for (const std::string& path : kept->second) log.note_input(path);
}

void keep_for_reuse(std::unique_ptr<Guest> guest) {
  auto& kept = known_programs().guests;
  if (kept.size() == kMaxKeptGuests) kept.erase(kept.begin());
  kept.push_back(std::move(guest));
  release_supervisor();
}

std::unique_ptr<Guest> start_or_reuse(GuestOptions options, Port& port) {
  auto& kept = known_programs().guests;
  std::erase_if(kept, [](const auto& guest) { return !guest->is_ours(); });
  const auto same = std::find_if(kept.begin(), kept.end(), [&](const auto& guest) {
    return guest->options().command == options.command &&
           guest->options().limits == options.limits &&
           (guest->options().files->closed() == nullptr) == (options.files->closed() == nullptr);
  });
  if (same == kept.end()) return std::make_unique<Guest>(std::move(options), port);
  std::unique_ptr<Guest> guest = std::move(*same);
  kept.erase(same);
  guest->move_to(std::move(options), port);
  return guest;
}

void note_as_exempt(const ChildCommand& command) {
  known_programs().exempt_commands.push_back(command);
}

bool is_known_as_exempt(const ChildCommand& command) {
  const auto& commands = known_programs().exempt_commands;
  return std::find(commands.begin(), commands.end(), command) != commands.end();
}

}  // namespace seedbed::guest
