#include "sim/os/supervisor/files/disk_work.h"

#include <csignal>
#include <memory>
#include <utility>

#include "sim/os/supervisor/data/data_directory.h"
#include "sim/os/supervisor/data/disk_callers.h"

namespace seedbed::guest {
namespace {

// Takes its arguments by value, because the handler that runs again may replace the thread's Wait.
// NOLINTNEXTLINE(performance-unnecessary-value-param)
Outcome continue_turn(const Call call, const std::shared_ptr<DiskTurn> turn) {
  if (turn->state == DiskTurn::State::kQueued) {
    if (call.kernel.options.data->current_turn(&call.kernel) != turn) return std::nullopt;
    const Outcome result = call.dispatch();
    if (turn->state == DiskTurn::State::kQueued) turn->state = DiskTurn::State::kOver;
    return result;
  }
  if (!turn->operations.empty()) return std::nullopt;
  turn->state = DiskTurn::State::kOver;
  if (turn->error != 0) return -turn->error;
  return turn->finish ? turn->finish() : 0;
}

// The thread's node may be paused, and must not hold up the other nodes of its disk.
void end_turn_early(const Thread& thread, DiskTurn& turn) {
  turn.state = DiskTurn::State::kOver;
  if (turn.error != 0 || !turn.finish || thread.state == Thread::State::kFinished) return;
  try {
    turn.finish = [result = turn.finish()] { return result; };
  } catch (const CallError& error) {
    turn.error = error.number;
  }
}

}  // namespace

Outcome use_disk(const Call& call, std::vector<FileOperation> operations,
                 std::function<int64_t()> finish, const FileHandle* writer) {
  if (operations.empty()) return finish ? finish() : 0;
  DataDirectory& data = *call.kernel.options.data;
  const std::shared_ptr<DiskTurn> current = data.current_turn(&call.kernel);
  const bool runs_again = current != nullptr && current->thread == call.thread.id &&
                          current->state == DiskTurn::State::kQueued;
  const std::shared_ptr<DiskTurn> turn =
      runs_again ? current : data.queue_turn(call.kernel, call.thread.id, writer);
  if (data.current_turn(&call.kernel) == turn) {
    for (FileOperation& operation : operations)
      turn->operations.push_back(std::make_shared<const FileOperation>(std::move(operation)));
    turn->finish = std::move(finish);
    turn->stack = DiskCallers::stack_of(call.thread.tracee);
    if (call.files().common_disk() != nullptr)
      turn->end_early = [&thread = call.thread](DiskTurn& own) { end_turn_early(thread, own); };
    data.start_turn(call.kernel);
  }
  if (runs_again) return std::nullopt;
  return call.wait({.attempt = [call, turn] { return continue_turn(call, turn); },
                    .on_signal = Wait::OnSignal::kGoOn});
}

void collect_stores_for_sync(const Call& call, const Inode& inode) {
  if (call.kernel.options.data->collect_stores(inode)) return;
  call.raise(SIGBUS);
  throw CallError{ENOSPC};
}

}  // namespace seedbed::guest
