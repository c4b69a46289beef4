#include "protocols/parts/storage/direct_wal.h"

#include <optional>
#include <utility>

namespace seedbed::storage {

DirectWal::DirectWal(Env& env, WalOptions options)
    : env_(env), wal_(env.disk(), std::move(options)), changed_(env.scheduler()) {}

Result<Recovered> DirectWal::recover() { return wal_.recover(number(env_.incarnation())); }

Lsn DirectWal::commit(Batch& batch, std::function<void()> durable) {
  if (batch.empty()) return wal_.last();
  if (durable) {
    wal_.append(batch, [this, durable = std::move(durable)](seedbed::Status status) {
      if (status) durable();
      decided(status);
    });
  } else {
    wal_.append(batch, [this](seedbed::Status status) { decided(status); });  // allocates nothing
  }
  batch.clear();
  return wal_.last();
}

void DirectWal::decided(const seedbed::Status& status) {
  if (!status && !failed_) {
    failed_ = true;
    env_.spawn("stop", [this] { env_.fail_stop("the disk failed"); });
  }
  changed_.notify_all();
}

// After a disk failure the log rejects batches, so its end does not prove the last one durable.
void DirectWal::await(Lsn end) {
  while (failed_ || wal_.durable() < end) changed_.wait();
}

bool DirectWal::checkpoint(Lsn end, std::string_view state) {
  Signal done(env_.scheduler());
  std::optional<seedbed::Status> result;
  wal_.checkpoint(end, state, [&](seedbed::Status status) {
    result = status;
    done.notify_all();
  });
  while (!result) done.wait();
  if (!*result && result->error() != Error::kNoSpace) env_.fail_stop("the disk failed");
  return result->ok();
}

}  // namespace seedbed::storage
