#include "sim/os/process/stderr_tap.h"

#include <utility>

#include "sim/os/process/host/program_inputs.h"

namespace seedbed {
namespace {

constexpr size_t kMaxTappedBytes = 20'000'000;

size_t tapped_size(const StderrChunk& chunk) { return sizeof(chunk) + chunk.text.size(); }

}  // namespace

void StderrTap::offer(StderrChunk chunk) {
  if (ProgramScope::inputs().stderr_tap == nullptr) return;
  StderrTap& tap = *ProgramScope::inputs().stderr_tap;
  const bool is_new_run = !tap.chunks_.empty() && chunk.event < tap.chunks_.back().event;
  if (is_new_run) {
    tap.chunks_.clear();
    tap.bytes_ = 0;
  }
  tap.bytes_ += tapped_size(chunk);
  tap.chunks_.push_back(std::move(chunk));
  for (; tap.bytes_ > kMaxTappedBytes; tap.chunks_.pop_front()) {
    tap.bytes_ -= tapped_size(tap.chunks_.front());
  }
}

}  // namespace seedbed
