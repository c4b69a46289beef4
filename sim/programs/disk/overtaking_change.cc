#include "sim/programs/disk/overtaking_change.h"

#include <utility>

#include "sim/core/asides.h"
#include "sim/core/check.h"

namespace seedbed::programs {

Future<Nothing> OvertakingChange::submit(Request request) {
  constexpr Duration kLatency = 60us;  // the default mean of a cached write
  CHECK(!pending());
  request_ = std::move(request);
  if (Asides* listener = Asides::listener()) listener->on_disk_operation(request_.kind);
  scheduler_.stream().emit({.kind = EventKind::kDiskSubmit,
                            .node = owner_,
                            .id = request_.number,
                            .value = request_.bytes,
                            .name = request_.path});
  auto [promise, future] = Promise<Nothing>::make(scheduler_);
  promise_.emplace(std::move(promise));
  scheduler_.schedule_in(*this, kLatency);
  return std::move(future);
}

void OvertakingChange::abandon() {
  scheduler_.cancel(*this);
  request_ = {};
  promise_.reset();
}

void OvertakingChange::fire() {
  const Request request = std::exchange(request_, {});
  const Status status = request.effect(request.number);
  scheduler_.stream().emit({.kind = EventKind::kDiskComplete,
                            .node = owner_,
                            .id = request.number,
                            .value = status ? 0 : static_cast<uint64_t>(status.error()) + 1,
                            .name = request.path});
  promise_->resolve(status ? Result<Nothing>(Nothing{}) : Result<Nothing>(status.error()));
  promise_.reset();
}

}  // namespace seedbed::programs
