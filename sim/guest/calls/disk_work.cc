#include "sim/guest/calls/disk_work.h"

#include <memory>
#include <utility>

#include "sim/guest/calls/table.h"
#include "sim/guest/data/data_directory.h"

namespace seedbed::guest {
namespace {

// Takes its arguments by value, because the handler that runs again may replace the thread's Wait.
// NOLINTNEXTLINE(performance-unnecessary-value-param)
Outcome continue_turn(const Call call, const std::shared_ptr<DiskTurn> turn) {
  if (call.kernel.options.data->current_turn() != turn) return std::nullopt;
  if (turn->state == DiskTurn::State::kQueued) {
    const Outcome result =
        dispatch_call(Call(call.kernel, call.thread, call.thread.tracee.registers().call()));
    if (turn->state == DiskTurn::State::kQueued) turn->state = DiskTurn::State::kOver;
    return result;
  }
  if (!turn->operations.empty()) return std::nullopt;
  turn->state = DiskTurn::State::kOver;
  if (turn->error != 0) return -turn->error;
  return turn->finish ? turn->finish() : 0;
}

bool is_covered(const Call& call, const Location& location) {
  const GuestOptions& options = call.kernel.options;
  return options.data != nullptr && options.data->covers(location.path) && !location.is_virtual &&
         (is_within(location.path, kDataDirectory) || !options.files->is_shared(location.path));
}

}  // namespace

bool is_on_disk(const Call& call, const Location& location) {
  if (location.inode != nullptr) return location.inode->cached != nullptr;
  return !location.exists() && is_covered(call, location);
}

bool moves_to_disk(const Call& call, Location& location) {
  if (location.inode == nullptr && is_covered(call, location)) {
    if (CallLog* log = call.kernel.options.log.get(); log != nullptr && S_ISREG(location.mode))
      log->note_input(location.path);
    call.kernel.options.data->adopt(location);
  }
  return is_on_disk(call, location);
}

Inode* inode_on_disk(const Call& call, int descriptor) {
  const auto found = call.process.descriptors.find(descriptor);
  if (found == call.process.descriptors.end()) return nullptr;
  const Location* const location = found->second.description->location();
  if (location == nullptr || location->inode == nullptr) return nullptr;
  return location->inode->cached == nullptr ? nullptr : location->inode.get();
}

FileOperation creation_of(const Call& call, const Location& absent, mode_t mode) {
  const std::shared_ptr<CachedFile> file = call.kernel.options.data->storage().new_file();
  file->mode = mode;
  file->modified = call.kernel.now(ClockKind::kWall);
  file->target = absent.target;
  return {.kind = FileOperation::Kind::kCreate, .file = file, .to = absent.path};
}

Outcome use_disk(const Call& call, std::vector<FileOperation> operations,
                 std::function<int64_t()> finish) {
  if (operations.empty()) return finish ? finish() : 0;
  DataDirectory& data = *call.kernel.options.data;
  const std::shared_ptr<DiskTurn> current = data.current_turn();
  const bool runs_again = current != nullptr && current->thread == call.thread.id &&
                          current->state == DiskTurn::State::kQueued;
  const std::shared_ptr<DiskTurn> turn = runs_again ? current : data.queue_turn(call.thread.id);
  if (runs_again || current == nullptr) {
    for (FileOperation& operation : operations)
      turn->operations.push_back(std::make_shared<const FileOperation>(std::move(operation)));
    turn->finish = std::move(finish);
    data.start_turn();
  }
  if (runs_again) return std::nullopt;
  return call.wait({.attempt = [call, turn] { return continue_turn(call, turn); },
                    .on_signal = Wait::OnSignal::kGoOn});
}

}  // namespace seedbed::guest
