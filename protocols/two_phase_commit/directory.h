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

  // Blocks. Calls the member that is believed to lead the group of `server`. Followers are silent,
  // so after a timeout the next member is believed. A member that answered the previous call gets
  // a second chance: a leader is also silent while a request waits for a lock. A refusal
  // counts as an answer, because only a leader refuses. A long round trip raises `timeout`, but
  // the call never takes more than `longest`.
  template <class Rpc>
  Result<typename Rpc::Response> call(NodeId server, typename Rpc::Request request,
                                      Duration timeout, Duration longest = Duration::max()) {
    Group& group = groups_[server];
    if (group.members.empty()) group.members = roles_.members(server);
    const size_t believed = group.leader;
    auto answer = env_.call_adaptive<Rpc>(group.members[believed], std::move(request),
                                          {.least = timeout, .most = longest});
    if (answer || answer.error() == Error::kUnavailable) {
      group.leader = believed;
      group.answered = true;
    } else if (group.leader == believed && !std::exchange(group.answered, false)) {
      group.leader = (believed + 1) % group.members.size();
    }
    return answer;
  }

  // Blocks. The same, but of all members, one after the other, until one answers. Each has that
  // long.
  template <class Rpc>
  Result<typename Rpc::Response> call_any(NodeId server, const typename Rpc::Request& request,
                                          Duration timeout) {
    const size_t members = roles_.members(server).size();
    const size_t calls = members > 1 && groups_[server].answered ? members + 1 : members;
    auto answer = call<Rpc>(server, request, timeout);
    for (size_t asked = 1; !answer && asked < calls; ++asked) {
      answer = call<Rpc>(server, request, timeout);
    }
    return answer;
  }

 private:
  struct Group {
    std::vector<NodeId> members;
    size_t leader = 0;      // which of them is believed to lead
    bool answered = false;  // true if that member answered the last call that ended
  };

  Env& env_;
  Roles roles_;
  HashMap<NodeId, Group> groups_;
};

}  // namespace seedbed::two_phase_commit
