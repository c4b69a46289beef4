// RequestWork: the background work that tested requests cause, and how its services poll.
//
//   const RequestWork work(whole.exchange(), without_requests.exchange());
//   for (const uint32_t point : work.points()) ...
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "sim/programs/requests/background.h"
#include "sim/programs/requests/comparison.h"

namespace seedbed::examples {

class RequestWork {
 public:
  // The exchanges of a serial trial, and those of one without tested requests.
  RequestWork(const Exchanges& whole, const Exchanges& idle);

  const Exchanges& exchanges() const { return work_; }
  // Positions in exchanges(), from 1. Of a loop, they have the first two rounds.
  std::vector<uint32_t> points() const;
  // Those of scheduled jobs, each of whose messages counts once.
  std::vector<uint32_t> scheduled_points() const;
  // The longest time for which a service that does this work has left its peers alone while idle.
  uint32_t polling_period_ms() const { return polling_period_ms_; }
  // True if the difference is another value in a table or a key that those services poll, such as a
  // job's number of attempts.
  bool is_bookkeeping(const Difference& difference) const;
  // Lets `trial` tell the work from idle polling.
  void describe_in(Trial& trial) const;

 private:
  uint64_t form_at(int position) const;

  IdleKeys idle_;
  Exchanges work_;
  uint32_t polling_period_ms_ = 0;
  std::set<std::pair<std::string, std::string>> polled_words_;  // each after its peer
};

// In lower case, and in their order.
std::vector<std::string> words_in_message(std::string text);

}  // namespace seedbed::examples
