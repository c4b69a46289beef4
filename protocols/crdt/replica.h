// Replica: one server of all replicated data types. It answers every client on its own, however
// many of the others it can reach, and now and then tells the others what they do not know yet.
//
//   client ──Change──> make an update ──> disk ──> show it, answer ──Gossip──> the others
//
// Updates have numbers, which others know them by. So an update is on the disk before anybody hears
// of it: a replica that forgot one would give its number to another, and nobody would take that in.
// Therefore it has two stores. `ahead_` has its own updates at once, and makes the next ones;
// `shown_` has them when they are durable, and is all that clients and replicas see.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/clocks/causal_inbox.h"
#include "protocols/clocks/vector_clock.h"
#include "protocols/crdt/core/objects.h"
#include "protocols/crdt/core/store.h"
#include "protocols/crdt/core/update_log.h"
#include "protocols/crdt/crdt.pb.h"
#include "protocols/crdt/wire.h"
#include "protocols/storage/wal.h"
#include "sim/core/wait.h"
#include "sim/world/process.h"

namespace seedbed::crdt {

// Replicas of both may be live at once, and start from each other's disks.
enum class Version {
  k1,  // tells all there is, every time
  k2,  // tells the others what they lack
};

struct ReplicaOptions {
  std::vector<NodeId> replicas;  // all of them
  Duration gossip_interval = 50ms;
  wire::Synchronisation synchronisation = wire::DELTAS;
  size_t most_kept = 0;           // updates, for those who lack them; 0: all
  size_t checkpoint_every = 100;  // records of its log
  bool clocks = false;            // messages and updates carry vector clocks
  bool keeps_name = false;        // also if it has lost its disk
  Version version = Version::k2;
  Rules rules = Rules();
  size_t most_waiting = 1024;  // updates that are held until their predecessors arrive
};

class Replica final : public Process {
 public:
  Replica(Env& env, ReplicaOptions options);

  // Blocks until the disk has been read; nothing is served before.
  void start() override;
  // An operator takes a server out (remove_server): the others do not keep updates for it any more.
  // If it comes back, it takes another name.
  void operate(std::string_view order, NodeId about) override;

 private:
  // An update on its way to the disk, or a state that was merged.
  struct Record {
    wire::Logged logged;
    std::optional<Update> own;  // to be shown once it is durable
  };
  struct Confirmed {
    ReplicaId by{};
    VersionVector version;
  };
  using Keys = std::set<std::string, std::less<>>;

  bool recover();
  void restore(const wire::Saved& saved);
  void replay(const wire::Logged& logged);

  // Blocks until the change is durable and shown.
  Result<wire::Change::Response> change(NodeId client, const wire::Change::Request& request);
  bool make(NodeId client, const wire::Change::Request& request);
  wire::Read::Response read(const wire::Read::Request& request) const;

  // Writes out whatever has come meanwhile, again and again.
  void keep_saving();
  // Blocks until it is durable, or ends the process.
  void save(const std::vector<Record>& records);
  void show(const std::vector<Record>& records);
  void checkpoint();

  void keep_gossiping();
  void retire(NodeId replica);
  // Whether the updates that it has not confirmed are kept no longer.
  bool is_retired(NodeId replica) const;
  void perhaps_take_new_name();
  wire::Gossip what_it_has() const;
  bool add_news(NodeId peer, wire::Gossip* gossip);
  // In replica_summary.cc: a peer that lacks what is not kept any more.
  void add_summary(wire::Gossip* gossip) const;
  void ask_for_differences(NodeId peer, const wire::Gossip& summary);
  void tell_objects(NodeId peer, const wire::Gossip& request);
  // What the peer has, whole; nothing if it has told only a part, and the rest has changed since.
  std::optional<Store> state_in(const wire::Gossip& gossip) const;
  void stamp(wire::Gossip* gossip);
  void send(NodeId to, wire::Gossip&& gossip);
  void tell_everybody(const std::vector<Update>& updates);
  void take_in(NodeId peer, const wire::Gossip& gossip);
  void hear(const wire::Gossip& gossip);
  void note_confirmed(NodeId peer, const wire::Gossip& gossip);
  void learn(Update update, Keys* changed);
  // To `shown_` alone. False if it was known.
  bool apply(const Update& update, Keys* changed);
  void learn(const Store& theirs, Keys* changed);
  // Says whether it is concurrent with the last update of its object, by their vector clocks.
  void look_for_conflict(const Update& update);
  void forget_what_all_have();
  // `changed`: all objects that it has learned anything of since the last report.
  void report(const Keys& changed);
  // Brings what is derived from that object in `shown_` up to date.
  void look_at(const std::string& key);
  Keys all_objects() const;
  // The objects whose state is not the one last reported, although no update has named them since.
  Keys unreported_objects();
  uint64_t share_of(const std::string& key) const;

  // In replica_state.cc: for the check Recovered.
  void report_recovery();
  void describe_state(StateFields& fields) const;
  void describe_name(StateFields& fields) const;

  Env& env_;
  ReplicaOptions options_;
  storage::Wal wal_;
  ReplicaId self_{};
  Store ahead_;
  Store shown_;
  UpdateLog log_;                                // of what is shown
  clocks::CausalInbox<Update> waiting_;          // for what their makers had seen
  std::map<NodeId, uint64_t> last_operations_;   // of clients
  std::map<NodeId, uint64_t> shown_operations_;  // of them, those that are durable
  std::map<NodeId, Confirmed> confirmed_;        // what the others will not forget
  VersionVector durable_;                        // what this one will not
  std::optional<clocks::VectorClock> clock_;     // of this process, if it has one
  std::map<std::string, Update> latest_;         // with a clock: the last of each object
  std::set<NodeId> to_retire_;                   // an operator has said so
  std::set<NodeId> of_version_1_;                // by their latest word
  std::vector<Record> unsaved_;
  uint64_t made_ = 0;   // updates of its own since it was started
  uint64_t saved_ = 0;  // of them, those that are shown
  size_t records_ = 0;  // since the last checkpoint
  Signal has_unsaved_;
  Signal has_saved_;
  // Of shown_, as it was last reported.
  std::map<std::string, uint64_t> shares_;  // of each object in hash_
  uint64_t hash_ = 0;                       // their sum
  std::vector<std::string> retired_;        // names
  wire::Shown report_;                      // kept for its memory
  VersionVector audited_;                   // the version at which unreported_objects() last looked
};

}  // namespace seedbed::crdt
