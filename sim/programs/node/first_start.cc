#include "sim/programs/node/first_start.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "sim/os/supervisor/data/data_directory.h"
#include "sim/programs/disk/file_system.h"
#include "sim/programs/network/datagram.pb.h"
#include "sim/programs/node/container/health_check.h"
#include "sim/programs/node/node_setup.h"
#include "sim/world/connection.pb.h"

namespace seedbed::programs {
namespace {

bool carries_data(const TraceEvent& sent) {
  const auto* const segment = dynamic_cast<const connection::Segment*>(sent.payload);
  const auto* const datagram = dynamic_cast<const servers::Datagram*>(sent.payload);
  return (segment != nullptr && !segment->payload().empty()) ||
         (datagram != nullptr && !datagram->port_unreachable());
}

// Notices when nodes in their first start exchange data with other nodes.
class ContactWatch final : public EventSink {
 public:
  explicit ContactWatch(Scheduler* scheduler) : node_was_addressed(*scheduler) {
    scheduler->stream().watch(*this);
  }

  EventKinds interests() const override { return EventKinds(EventKind::kSend); }
  void on_event(const TraceEvent& event) override {
    if (event.peer == event.node) return;
    if (is_starting(event.node) && carries_data(event)) file_systems[event.node]->note_contact();
    if (is_starting(event.peer) && carries_data(event) && addressed.insert(event.peer).second)
      node_was_addressed.notify_all();
  }

  std::map<NodeId, FileSystem*> file_systems;  // which belong to the disks
  std::set<NodeId> addressed;                  // another node has sent them data
  Signal node_was_addressed;

 private:
  bool is_starting(NodeId node) const {
    const auto found = file_systems.find(node);
    return found != file_systems.end() && found->second->is_in_first_start();
  }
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

// Without a health check, nothing tells when a server has started. So its first start lasts until
// it could be asked to store something: by another node, by a set-up command, or after the set-up.
void end_first_start_before_requests(Machine& server, const std::shared_ptr<ContactWatch>& watch) {
  if (!is_setting_up(server)) return end_first_start(server);
  Env& env = server.env();
  // The fiber keeps the watch alive, because a run releases its views before it ends its fibers.
  env.spawn("first request", [&server, watch] {
    while (!watch->addressed.contains(server.env().self())) watch->node_was_addressed.wait();
    end_first_start(server);
  });
  env.spawn("end of set-up", [&server] {
    server.shared().phase->await_end();
    end_first_start(server);
  });
}

}  // namespace

void protect_first_start(Machine& server) {
  FileSystem* const file_system = protected_file_system(server);
  if (file_system == nullptr) return;
  Env& env = server.env();
  const auto watch = server.setup().views->get<ContactWatch>(&env.scheduler());
  watch->file_systems[env.self()] = file_system;
  if (file_system->protect_first_starts()) forget_setup_on_disk(server);
  if (has_health_check(server) || !file_system->is_in_first_start()) return;
  file_system->note_contact();  // the server may have started long ago, so a crash keeps its files
  end_first_start_before_requests(server, watch);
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
  if (!has_health_check(server)) return;
  for (Duration pause = 100ms; is_in_first_start(server);
       pause = std::min<Duration>(2 * pause, 1s)) {
    server.env().sleep(pause);
    if (is_in_first_start(server)) passes_ready_test(server);
  }
}

}  // namespace seedbed::programs
