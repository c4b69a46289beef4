// Directory: where coordinators and participants are reached. Each is one server, or a group of
// which one leads; whoever asks need not know which.
//
//   directory.call<wire::Inquire>(id.coordinator, inquiry, kAnswerTime)
#pragma once

#include <utility>

#include "protocols/two_phase_commit/roles.h"
#include "sim/core/hash_map.h"
#include "sim/world/env.h"

namespace seedbed::two_phase_commit {

class Directory {
 public:
  Directory(Env& env, Roles roles) : env_(env), roles_(std::move(roles)) {}

  const Roles& roles() const { return roles_; }

  // Blocks. As Env::call, of whoever is believed to lead there. If there is no answer, as members
  // give none that do not lead, another one is believed next time.
  template <class Rpc>
  Result<typename Rpc::Response> call(NodeId server, typename Rpc::Request request,
                                      Duration timeout) {
    Group& group = groups_[server];
    if (group.members.empty()) group.members = roles_.members(server);
    const size_t believed = group.leader;
    auto answer = env_.call<Rpc>(group.members[believed], std::move(request), timeout);
    if (!answer && group.leader == believed) group.leader = (believed + 1) % group.members.size();
    return answer;
  }

  // Blocks. The same, but of all members, one after the other, until one answers. Each has that
  // long.
  template <class Rpc>
  Result<typename Rpc::Response> call_any(NodeId server, const typename Rpc::Request& request,
                                          Duration timeout) {
    auto answer = call<Rpc>(server, request, timeout);
    for (size_t asked = 1; !answer && asked < roles_.members(server).size(); ++asked) {
      answer = call<Rpc>(server, request, timeout);
    }
    return answer;
  }

 private:
  struct Group {
    std::vector<NodeId> members;
    size_t leader = 0;  // which of them is believed to lead
  };

  Env& env_;
  Roles roles_;
  HashMap<NodeId, Group> groups_;
};

}  // namespace seedbed::two_phase_commit
