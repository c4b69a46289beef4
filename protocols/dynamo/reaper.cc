#include "protocols/dynamo/reaper.h"

#include <optional>
#include <utility>
#include <vector>

#include "protocols/parts/calls/quorum.h"

namespace seedbed::dynamo {
namespace {

// A certificate of this age belongs to a round that has failed.
constexpr int kAbandonedAge = 3;

}  // namespace

std::vector<wire::Object> Reaper::due_tombstones() {
  std::vector<wire::Object> due;
  for (const auto& [key, object] : replica_.state().objects) {
    if (is_deleted(object.versions) && replica_.owners(key).front() == env_.self()) {
      due.push_back(object_record(key, {object.versions}));
    }
  }
  std::map<std::string, int> ages;
  for (const auto& [key, tombstones] : replica_.state().certificates) {
    ages[key] = certificate_ages_[key] % kAbandonedAge + 1;
    if (ages[key] == kAbandonedAge) due.push_back(object_record(key, {tombstones}));
  }
  certificate_ages_ = std::move(ages);
  return due;
}

void Reaper::reap() {
  const std::vector<NodeId>& servers = replica_.cluster().servers;
  const Rules& rules = replica_.rules();
  if (!rules.may_reap(servers.size() - peers_.suspected().size(), servers.size())) return;
  const std::vector<wire::Object> due = due_tombstones();
  if (due.empty()) return;
  const wire::Certify::Request certify = replica_.offer(due);

  // A failed call counts as an answer, so that gather() waits for all calls.
  const auto responses =
      calls::gather(env_, "certify", servers, servers.size(), [this, certify](NodeId server) {
        return std::optional(peers_.call<wire::Certify>(server, certify));
      });
  Counters fences;
  for (const auto& response : *responses) {
    if (!response || !response->has_generation()) continue;
    fences[NodeId{response->generation().node()}] = response->generation().value();
  }
  if (!rules.may_reap(fences.size(), servers.size())) return;
  wire::Reap::Request request;
  store(fences, request.mutable_fences());
  *request.mutable_tombstones() = certify.tombstones();
  env_.reached("dynamo.tombstone_reaped");
  (void)calls::gather(env_, "reap", servers, servers.size(), [this, request](NodeId server) {
    return peers_.call<wire::Reap>(server, request);
  });
}

}  // namespace seedbed::dynamo
