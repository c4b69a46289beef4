#include "protocols/parts/calls/round_trip.h"

namespace seedbed::calls {

size_t RoundTrip::doublings() const {
  const size_t excused = is_measured_ ? kTrustedSilences - 1 : 0;
  return silences_ > excused ? (silences_ - excused) / members_ : 0;
}

Duration RoundTrip::timeout(Duration least) const {
  Duration timeout = std::max(least, 2 * smoothed_);
  for (size_t left = doublings(); left > 0 && timeout < kLongestBackoff; --left) {
    timeout = std::min(2 * timeout, kLongestBackoff);
  }
  return timeout;
}

void RoundTrip::note_answer(Duration elapsed) {
  constexpr int kSmoothing = 8;  // a new measurement has the weight 1/8
  const bool is_believed = is_measured_ && doublings() == 0;
  smoothed_ = is_believed ? smoothed_ + (elapsed - smoothed_) / kSmoothing : elapsed;
  is_measured_ = true;
  silences_ = 0;
}

void RoundTrip::note_timeout(NodeTime sent, NodeTime now) {
  if (sent < last_silence_) return;
  ++silences_;
  last_silence_ = now;
}

}  // namespace seedbed::calls
