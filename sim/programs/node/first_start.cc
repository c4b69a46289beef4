#include "sim/programs/node/first_start.h"

#include <algorithm>
#include <map>
#include <optional>

#include "sim/guest/data/data_directory.h"
#include "sim/programs/disk/file_system.h"
#include "sim/programs/network/datagram.pb.h"
#include "sim/programs/node/container/health_check.h"
#include "sim/programs/node/node_setup.h"
#include "sim/world/connection.pb.h"

namespace seedbed::programs {
namespace {

// Tells the file systems when their nodes send data to another node.
class ContactWatch final : public EventSink {
 public:
  explicit ContactWatch(Scheduler* scheduler) { scheduler->stream().watch(*this); }

  EventKinds interests() const override { return EventKinds(EventKind::kSend); }
  void on_event(const TraceEvent& event) override {
    const auto sender = file_systems.find(event.node);
    if (sender == file_systems.end() || event.peer == event.node) return;
    if (!sender->second->is_in_first_start()) return;
    const auto* const segment = dynamic_cast<const connection::Segment*>(event.payload);
    const auto* const datagram = dynamic_cast<const servers::Datagram*>(event.payload);
    if ((segment != nullptr && !segment->payload().empty()) ||
        (datagram != nullptr && !datagram->port_unreachable()))
      sender->second->note_contact();
  }

  std::map<NodeId, FileSystem*> file_systems;  // which belong to the disks
};

// Null without the option.
FileSystem* protected_file_system(const Machine& server) {
  const std::optional<DataOptions>& data = server.shared().options.data;
  if (!data || !data->durable_first_start) return nullptr;
  return &dynamic_cast<FileSystem&>(*DiskVolume::mounted_on(server.env().disk()));
}

bool is_in_first_start(const Machine& server) {
  const FileSystem* const file_system = protected_file_system(server);
  return file_system != nullptr && file_system->is_in_first_start();
}

}  // namespace

void protect_first_start(Machine& server) {
  FileSystem* const file_system = protected_file_system(server);
  if (file_system == nullptr) return;
  Env& env = server.env();
  server.setup().views->get<ContactWatch>(&env.scheduler())->file_systems[env.self()] = file_system;
  if (file_system->protect_first_starts()) forget_setup_on_disk(server);
}

void end_first_start(Machine& server) {
  if (!is_in_first_start(server)) return;
  std::optional<Breakdown> breakdown;
  try {
    server.guest().options().data->collect_stores();
  } catch (const ChildFailure& failure) {
    breakdown = breakdown_of(failure);
  }
  if (breakdown) server.break_down(*breakdown);
  protected_file_system(server)->end_first_start();
  server.log("(the first start is over, and its files are durable)");
}

bool passes_ready_test(Machine& server) {
  const std::shared_ptr<Job> job = run_health_check(server);
  if (job->succeeded()) end_first_start(server);
  return job->succeeded();
}

void await_end_of_first_start(Machine& server) {
  for (Duration pause = 100ms; is_in_first_start(server);
       pause = std::min<Duration>(2 * pause, 1s)) {
    server.env().sleep(pause);
    if (is_in_first_start(server)) passes_ready_test(server);
  }
}

}  // namespace seedbed::programs
