// Background work: what services say to each other outside of a request. Idle polling is what they
// also say without that request, and the rest is the request's work.
//
//   WorkFilter filter(idle_keys_of(without_request.exchange()));
//   if (filter.takes(exchange)) ...   // a point of the request
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples {

using Exchanges = google::protobuf::RepeatedPtrField<Exchange>;
// Hashes, so that a reproducer has no text of an idle service.
using IdleKeys = std::set<uint64_t>;

// The numbers of a message, or of its reply, count only if they are the same in each idle exchange
// of that form. So the time in a poll does not count, and the number of rows that it finds does.
IdleKeys idle_keys_of(const Exchanges& idle);
bool is_idle(const Exchange& exchange, const IdleKeys& idle);

class WorkFilter {
 public:
  explicit WorkFilter(IdleKeys idle = {}) : idle_(std::move(idle)) {}

  // Call it with all exchanges in their order. The one that follows a node's work is taken even if
  // it looks idle, and is marked as routine: the COMMIT of a poll looks like that of a job.
  bool takes(Exchange& exchange);

 private:
  IdleKeys idle_;
  std::set<uint32_t> working_nodes_;
};

// Equal for two messages between the same services that differ only in their numbers and ids.
uint64_t form_of_message(const Exchange& exchange);

// What became of the whole request's work `due` after a cut at its exchange `point`, from 1:
// "relay never sent queue `LPUSH jobs 1`". Empty if `seen` neither lacks nor repeats a message.
std::string fate_of_work(const Exchanges& due, uint32_t point, const Exchanges& seen);
// Likewise for the request's own messages: the first to another peer that no attempt has sent.
std::string fate_of_request(const Exchanges& due, uint32_t point,
                            const std::set<std::string>& sent);

}  // namespace seedbed::examples
