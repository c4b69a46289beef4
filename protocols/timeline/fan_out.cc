#include "protocols/timeline/fan_out.h"

#include <map>
#include <string>

#include "protocols/event_log/client.h"
#include "protocols/parts/calls/leader_call.h"
#include "protocols/parts/calls/retries.h"
#include "protocols/timeline/edge_cache.h"
#include "sim/core/codec.h"

namespace seedbed::timeline {
namespace {

constexpr Site kSlowWorker("timeline.slow_worker", ChoiceClass::kFault);
constexpr const char* kWorkerGroup = "fan_out";
// The outbox is shortened after this many notices, to save entries of the store's log.
constexpr uint64_t kNoticesPerMark = 4;

}  // namespace

void FanOut::start() {
  env_.spawn("relay", [this] { relay(); });
  env_.spawn("worker", [this] { work(); });
}

// Any notice in the outbox is committed, so a deposed leader may finish its send.
void FanOut::relay() {
  uint64_t published = 0;
  for (uint64_t count = 0;;) {
    const Notice notice = store_.await_notice_after(published);
    if (!log_.perform(event_log::send(notice.author, notice.text())).ok()) {
      env_.sleep(config_.poll_interval);
      continue;
    }
    published = notice.sequence;
    if (++count % kNoticesPerMark == 0) store_.mark_published(published);
  }
}

void FanOut::work() {
  for (bool has_uncommitted = false;;) {
    const event_log::Batch batch = event_log::batch_of(log_.perform(event_log::poll(kWorkerGroup)));
    has_uncommitted = has_uncommitted || !batch.messages.empty();
    const auto commit = [&] {
      if (has_uncommitted) has_uncommitted = !log_.perform(event_log::commit(kWorkerGroup)).ok();
    };
    if (config_.rules.commits_before_fan_out()) commit();
    std::vector<Notice> notices;
    for (const event_log::Message& message : batch.messages) {
      // Other components may write to the same log.
      if (auto notice = Notice::parse(message.key, message.value)) notices.push_back(*notice);
    }
    if (!notices.empty()) deliver(notices);
    commit();
    if (batch.messages.empty()) env_.sleep(config_.poll_interval);
  }
}

void FanOut::deliver(const std::vector<Notice>& notices) {
  constexpr calls::Policy kPolicy{.attempt_timeout = 200ms, .pause = 20ms};
  std::map<NodeId, wire::Deliver::Request> requests;
  for (const Notice& notice : notices) {
    store_.await(notice.sequence);
    for (const FeedUpdate& update : store_.store().updates_for(notice)) {
      requests[config_.home_of(update.feed)].add_updates(Codec::encode(update));
    }
  }
  if (const uint64_t delay = env_.buggify(kSlowWorker, 8)) env_.sleep(4ms * (1 << delay));
  for (const auto& request : requests) {
    (void)calls::retry(env_, kPolicy, calls::kNoDeadline, [&](Duration timeout) {
      return env_.call_adaptive<wire::Deliver>(request.first, request.second, {.least = timeout});
    });
  }
  for (const Notice& notice : notices) announce(notice);
  if (config_.pull_pending) report(notices);
}

void FanOut::report(const std::vector<Notice>& notices) {
  wire::ReportFanOut::Request request;
  for (const Notice& notice : notices) request.add_sequences(notice.sequence);
  while (!calls::call_leader<wire::ReportFanOut>(env_, store_leader_, request, 1s)) {
    env_.sleep(config_.poll_interval);
  }
}

void FanOut::announce(const Notice& notice) {
  if (notice.kind != Notice::Kind::kOfEdge) {
    refresh_edges(env_, config_, notice.subject, notice.sequence);
  }
  wire::FannedOut done;
  done.set_sequence(notice.sequence);
  env_.probe(done);
}

}  // namespace seedbed::timeline
