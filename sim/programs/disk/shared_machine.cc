#include "sim/programs/disk/shared_machine.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/world/node.h"
#include "sim/world/sim_env.h"

namespace seedbed::programs {

SharedMachine::SharedMachine() {
  names->become_common_disk();
  names->set_disk_folders({{"/", "/"}}, nullptr);
}

void SharedMachine::add(Env& env) {
  Node& node = dynamic_cast<SimEnv&>(env).simulated_node();
  if (first_ == nullptr) first_ = &node;
  node.join_machine_of(*first_);
  nodes_.insert(env.self());
}

NodeId SharedMachine::owner() const { return first_->id(); }

// Reports and aimed faults name files by their places, so a folder keeps its path if that is free.
const std::string& SharedMachine::place_of(NodeId node, const std::string& folder,
                                           const std::string& volume) {
  const bool is_taken = std::ranges::any_of(places_, [&](const auto& other) {
    return guest::is_within(folder, other.second) || guest::is_within(other.second, folder);
  });
  const std::string key = volume.empty() ? fmt::format("/{}{}", number(node), folder) : volume;
  const std::string place = is_taken ? fmt::format("/@{}{}", places_.size(), folder) : folder;
  return places_.try_emplace(key, place).first->second;
}

}  // namespace seedbed::programs
