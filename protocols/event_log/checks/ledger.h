// Ledger: the checks of replication. It follows the brokers' disks, the controller's decisions and
// the leaders' high watermarks. The content of a committed record comes from the leader's stored
// log. losses.cc classifies lost records, and maintenance.cc judges flushes and the removal of
// records.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/event_log/checks/committed.h"
#include "protocols/event_log/core/config.h"
#include "protocols/event_log/event_log.pb.h"
#include "protocols/parts/storage/invariants_durable_state.h"
#include "sim/check/audit.h"
#include "sim/check/replicas/work_meter.h"

namespace seedbed::event_log {

inline constexpr std::string_view kCheckpointOk = "CheckpointOK";
inline constexpr std::string_view kOneLeaderPerEpoch = "OneLeaderPerEpoch";
inline constexpr std::string_view kReplicasAgree = "ReplicasAgree";
inline constexpr std::string_view kInSyncComplete = "InSyncComplete";
inline constexpr std::string_view kCompactionSafe = "CompactionSafe";
inline constexpr std::string_view kAckedRecordsStay = "AckedRecordsStay";
inline constexpr std::string_view kProducedOnce = "ProducedOnce";
inline constexpr std::string_view kReadsCommitted = "ReadsCommitted";
inline constexpr std::string_view kReplicasRejoin = "ReplicasRejoin";
inline constexpr std::string_view kRetentionSafe = "RetentionSafe";
inline constexpr std::string_view kFailsOver = "FailsOver";
inline constexpr std::string_view kLogsMaintained = "LogsMaintained";

inline constexpr std::string_view kLeaderAcks = "LOG-W1";
inline constexpr std::string_view kUncleanElection = "LOG-W2";
inline constexpr std::string_view kLastReplicaStanding = "LOG-W3";

// A record that a documented weakness has lost, or has let a retry append again.
struct Loss {
  std::string_view weakness;
  Partition partition = 0;
  Record record;
  Fact cause;
  EventIndex sent = kNoEvent;     // when its producer first sent the record
  EventIndex noticed = kNoEvent;  // a record that is sent later follows the loss in the log
};

class Ledger final : public Audit, public WorkMeter {
 public:
  explicit Ledger(const Config& config);

  EventKinds interests() const override;
  bool needs(Topic topic) const override;
  void on_event(const TraceEvent& event) override;

  const Config& config() const { return config_; }
  const CommittedLog& committed(Partition partition) const {
    return partitions_[partition].committed;
  }
  // Those of acks=1 are known only after complete().
  const std::vector<Loss>& losses() const { return losses_; }
  // The loss of a committed record that explains why a consumer misses `record`: one at the same
  // offset, or one in whose favour `record` was compacted. Null if there is none.
  const Loss* loss_that_hides(Partition partition, const Record& record) const;
  // The highest log start offset that retention allows so far.
  Offset max_log_start(Partition partition) const;
  // True if the faults have been over for long enough that all sessions and ISRs must be right, and
  // none of them is permanent.
  bool has_settled(Time now) const;
  // The time in which an idle broker finishes its work in the background.
  Duration idle_time() const { return 1s + config_.extra_time; }
  WorkLeft work_left() const override;

 private:
  // A restart in which a replica has lost unsynced changes.
  struct Restart {
    Fact loaded;
    Log before;
    Log after;
    bool is_pending = true;  // the replica has neither led nor fetched since
    bool was_last = false;   // it then led as the only member of the ISR

    bool has_lost(const Record& record) const {
      return covers(before, record) && !covers(after, record);
    }
  };
  struct PartitionView {
    wire::PartitionState state;
    Fact decided;                   // the controller's last change
    std::map<Epoch, Fact> leaders;  // who began to lead in each epoch
    CommittedLog committed;
    std::map<NodeId, size_t> verified;  // committed records that each disk is known to have
    bool has_recovered = false;         // all replicas were in sync at some time after the faults
    // The last unclean election. Until its leader begins, the extent of the loss is unknown.
    Epoch unclean_epoch = 0;
    Fact unclean_election;
    bool awaits_unclean_leader = false;
    std::set<std::pair<Offset, Epoch>> lost;
    std::vector<Restart> restarts;
    Epoch restart_epoch = 0;  // the last one that began with a Restart::was_last
    Offset highest_watermark = 0;
    std::map<NodeId, Offset> watermarks;  // of each leader
    std::map<NodeId, Offset> fetched;     // the highest offset that each consumer has asked for
    // For each replaying client, the highest offset up to which it has had each leader epoch.
    std::map<NodeId, std::map<Epoch, Offset>> replayed;
  };
  // An acknowledgement under acks=1.
  struct LeaderAck {
    Partition partition = 0;
    Record record;
    Fact fact;
  };

  void finish() override;
  // The logs on a broker's disk; with flush_ms, those in its memory.
  const Logs& stored(NodeId node) const;
  const Log& stored(NodeId node, Partition partition) const { return stored(node).of(partition); }
  void on_buffered(const TraceEvent& event, const wire::Buffered& buffered);
  void on_shortened(const TraceEvent& event, Partition partition);
  void on_fetch(const TraceEvent& event, const wire::Fetch::Request& request);
  void on_topology(const TraceEvent& event, const wire::Topology& topology);
  void on_refusal(const TraceEvent& event, const wire::Produce::Response& refusal);
  void on_disk(const TraceEvent& event);
  void on_decision(const TraceEvent& event, const wire::PartitionState& state);
  void on_leading(const TraceEvent& event, const wire::Leading& leading);
  void begin_epoch(const TraceEvent& event, const wire::Leading& leading);
  void commit(const TraceEvent& event, Partition partition, const Record& record);
  void verify_isr(const TraceEvent& event, Partition partition);
  void verify(const TraceEvent& event, Partition partition, NodeId replica);
  void on_ack(const TraceEvent& event, const wire::Produce::Response& ack);
  void judge_empty_read(const TraceEvent& event, const wire::Fetch::Response& response);
  void on_read(const TraceEvent& event, const wire::Fetch::Response& response);
  void on_end(const TraceEvent& event);

  void on_loaded(const TraceEvent& event);
  // The replica leads or fetches, so the controller knows of its restarts. Returns true if it has
  // lost changes in one of them.
  bool end_restarts(NodeId replica, Partition partition, bool was_last);
  // True if the replica had the record in memory, and lost it in a restart.
  bool lost_in_restart(NodeId replica, Partition partition, const Record& record) const;
  // Removes from the committed log what the new leader lacks, if a weakness allows that.
  void adopt_log(const TraceEvent& event, const wire::Leading& leading);
  void lose(const TraceEvent& event, Partition partition, const Record& record, bool is_unclean);
  const Loss* lost_replacement(Partition partition, const Record& record) const;
  // Returns the weakness that let the producer's record be appended again; empty if none did.
  std::string_view explain_repetition(const TraceEvent& event, Partition partition,
                                      const Record& record);
  void add_loss(Loss loss, EventIndex noticed);
  // True if a finding is left to the checks of the clients' history.
  bool is_left_to_clients(std::string_view weakness) const {
    return config_.visible_losses_only && !weakness.empty();
  }

  void judge_log_start(const TraceEvent& event, Partition partition);
  void judge_maintenance(const TraceEvent& event);
  // What compaction or retention should have removed from an idle replica; empty if nothing.
  std::string overdue_removal(NodeId replica, Partition partition) const;

  Config config_;
  std::map<NodeId, storage::DurableState<Logs>> disks_;
  std::map<NodeId, Logs> buffered_;
  Time last_change_{};  // of any buffered log, ISR or high watermark
  std::vector<PartitionView> partitions_;
  std::map<NodeId, uint64_t> highest_sent_;  // sequence number of each producer
  std::map<Stamp, EventIndex> first_sent_;
  std::vector<LeaderAck> leader_acks_;
  std::vector<Loss> losses_;
  std::optional<Time> healed_at_;
  bool has_permanent_faults_ = false;
};

}  // namespace seedbed::event_log
