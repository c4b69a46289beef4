#include "protocols/timeline/likes.h"

#include <fmt/format.h>

#include <utility>

#include "protocols/parts/calls/retries.h"
#include "sim/core/codec.h"

namespace seedbed::timeline {

uint64_t LikeCounts::count(const std::string& post) const {
  const auto found = counters_.find(post);
  return found == counters_.end() ? 0 : found->second.value();
}

Serial LikeCounts::last_of(uint32_t client) const {
  const auto found = clients_.find(client);
  return found == clients_.end() ? Serial() : found->second;
}

bool LikeCounts::take(uint8_t type, std::string_view payload) {
  if (States states; type == kMerged && Codec::decode_into(payload, states)) {
    merge(states);
    return true;
  }
  NodeId replica{};
  std::string post;
  uint32_t client = 0;
  Serial serial;
  if (type != kIncremented || !Codec::decode_into(payload, replica, post, client, serial)) {
    return false;
  }
  counters_[post].increment(replica, 1);
  clients_[client] = serial;
  return true;
}

void LikeCounts::merge(const States& states) {
  for (const auto& [post, entries] : states) {
    crdt_counter::GCounter other;
    for (const auto& [replica, likes] : entries) other.increment(replica, likes);
    counters_[post].merge(other);
  }
}

std::string LikeCounts::bytes() const {
  States states;
  for (const auto& [post, counter] : counters_) states[post] = counter.entries();
  return Codec::encode(states, clients_);
}

bool LikeCounts::restore(std::string_view bytes) {
  *this = {};
  States states;
  if (!Codec::decode_into(bytes, states, clients_)) return false;
  merge(states);
  return true;
}

std::vector<std::pair<std::string, std::string>> LikeCounts::fields() const {
  std::vector<std::pair<std::string, std::string>> fields;
  for (const auto& [post, counter] : counters_) {
    for (const auto& [replica, likes] : counter.entries())
      fields.emplace_back(fmt::format("the count of n{} for {}", number(replica), post),
                          fmt::to_string(likes));
  }
  for (const auto& [client, serial] : clients_)
    fields.emplace_back(fmt::format("the last like of c{}", client),
                        fmt::format("operation {} of incarnation {}", serial.second, serial.first));
  return fields;
}

Likes::Likes(Env& env, const Config& config)
    : env_(env),
      config_(config),
      counts_(env, LikeCounts::kDirectory, {.checkpoint_every = config.snapshot_entries}),
      changed_(env.scheduler()) {}

void Likes::start() {
  if (!counts_.recover()) return;
  for (const NodeId peer : config_.servers) {
    if (peer == env_.self()) continue;
    std::set<std::string>& unsent = unsent_[peer];
    for (const auto& counter : counts_.state().counters()) unsent.insert(counter.first);
    env_.spawn("likes", [this, peer] { send_changes(peer); });
  }
  env_.serve<wire::Like>([this](NodeId, const auto& request) { return like(request); });
  env_.serve<wire::CountLikes>([this](NodeId, const wire::CountLikes::Request& request) {
    wire::CountLikes::Response response;
    response.set_likes(counts_.state().count(request.post()));
    return response;
  });
  env_.serve<wire::MergeLikes>([this](NodeId, const wire::MergeLikes::Request& request) {
    if (Codec::decode<LikeCounts::States>(request.counters())) {
      counts_.change(LikeCounts::kMerged, request.counters());
      counts_.await();
    }
    return wire::MergeLikes::Response();
  });
}

wire::Like::Response Likes::like(const wire::Like::Request& request) {
  const uint32_t client = request.origin().client();
  const Serial serial = serial_of(request.origin());
  const Serial last = counts_.state().last_of(client);
  wire::Like::Response response;
  if (serial < last) return response;
  if (config_.rules.counts_like(serial == last)) {
    counts_.change(LikeCounts::kIncremented,
                   Codec::encode(env_.self(), request.post(), client, serial));
    for (auto& unsent : unsent_) unsent.second.insert(request.post());
    changed_.notify_all();
  }
  counts_.await();
  response.set_counted(true);
  return response;
}

// An entry is sent only when it is durable. Otherwise a restarted server would reuse its values,
// and the peers would ignore the new likes.
void Likes::send_changes(NodeId peer) {
  constexpr calls::Policy kPolicy{.attempt_timeout = 200ms, .pause = 50ms};
  for (;;) {
    while (unsent_[peer].empty()) changed_.wait();
    LikeCounts::States states;
    for (const std::string& post : std::exchange(unsent_[peer], {})) {
      states[post] = counts_.state().counters().at(post).entries();
    }
    counts_.await();
    wire::MergeLikes::Request request;
    request.set_counters(Codec::encode(states));
    (void)calls::retry(env_, kPolicy, calls::kNoDeadline, [&](Duration timeout) {
      return env_.call_adaptive<wire::MergeLikes>(peer, request, {.least = timeout});
    });
  }
}

}  // namespace seedbed::timeline
