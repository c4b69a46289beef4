// TimelineAudit: the checks T1 to T8. reads.cc judges listings against the Model, and edges.cc the
// edge caches; audit.cc follows the run, and at its end compares the servers' disks with the Model.
#pragma once

#include <initializer_list>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/parts/storage/invariants_durable_state.h"
#include "protocols/timeline/checks/model.h"
#include "protocols/timeline/client.h"
#include "protocols/timeline/core/feeds.h"
#include "protocols/timeline/likes.h"
#include "sim/check/audit.h"
#include "sim/check/replicas/work_meter.h"

namespace seedbed::timeline {

inline constexpr std::string_view kCheckpointOk = "CheckpointOK";
inline constexpr std::string_view kAppliedOnce = "AppliedOnce";
inline constexpr std::string_view kComplete = "Complete";
inline constexpr std::string_view kOnlyPermitted = "OnlyPermitted";
inline constexpr std::string_view kDeletedStaysHidden = "DeletedStaysHidden";
inline constexpr std::string_view kNoDuplicates = "NoDuplicates";
inline constexpr std::string_view kReadYourPosts = "ReadYourPosts";
inline constexpr std::string_view kInOrder = "InOrder";
inline constexpr std::string_view kStablePages = "StablePages";
inline constexpr std::string_view kLikesExact = "LikesExact";
inline constexpr std::string_view kEdgeInvalidated = "EdgeInvalidated";

inline constexpr std::string_view kFanOutLag = "TL-W1";
inline constexpr std::string_view kStaleEdge = "TL-W2";

class TimelineAudit final : public Audit, public WorkMeter {
 public:
  // Without faults, the fan-out and the likes must make progress within `quiet_time`.
  TimelineAudit(const Config& config, Duration quiet_time);

  EventKinds interests() const override;
  bool needs(Topic topic) const override;
  void on_event(const TraceEvent& event) override;
  WorkLeft work_left() const override;
  Duration longest_pause() const override { return quiet_time_; }

 private:
  struct Call {
    Operation operation;
    Fact invoked;
    Window window;
    Fact returned;  // its text has the response
    // Of a view: the servers that it asked, each with its last refresh of the post before that.
    std::map<NodeId, Fact> edges = {};
  };
  struct Disk {
    storage::DurableState<Feeds> feeds{std::string(Feeds::kDirectory)};
    storage::DurableState<LikeCounts> likes{std::string(LikeCounts::kDirectory)};
  };
  struct Tally {
    uint64_t invoked = 0;
    uint64_t acknowledged = 0;
    Fact last;  // invocation
  };

  void on_disk(const TraceEvent& event);
  void on_applied(const TraceEvent& event, const wire::Applied& applied);
  void on_watermark(const TraceEvent& event, uint64_t watermark);
  void on_return(const TraceEvent& event);
  void judge_action(const Call& call, uint64_t sequence);
  void judge_likes(const Call& call, int64_t likes);
  void on_end(const TraceEvent& event);
  void compare_feeds(const TraceEvent& event);
  void compare_feed(const TraceEvent& event, const std::string& name, std::set<PostId> due);
  void judge_feed_length(const TraceEvent& event, const std::string& name, const Feed& feed);
  void compare_likes(const TraceEvent& event);

  void judge_listing(const Call& call, const Listing& listing);
  void judge_order(const Call& call, const Listing& listing);
  void judge_shown(const Call& call, const Listing::Item& item);
  void judge_missing(const Call& call, const Listing& listing, uint64_t id);
  void judge_pages(const Call& call, const Listing& listing);

  void on_message(const TraceEvent& event);
  // The event's node must have sent all edge caches a refresh for that action, if it is on a post.
  void judge_refreshes(const TraceEvent& event, uint64_t sequence);
  void judge_view(const Call& call, const std::optional<std::string>& text);
  // A view does not show the effect of the action `cause`.
  void blame_unless_cached(std::string_view check, const Call& call, const std::string& flaw,
                           uint64_t cause);

  // Records a finding about a response. `causes` are actions; 0 is none.
  CheckResult& blame(std::string_view check, const Call& call, const std::string& flaw,
                     std::string expected, std::initializer_list<uint64_t> causes);
  // A read that does not yet show the effect of `causes` is a violation if their fan-out had ended,
  // or if the read does not depend on the fan-out of `post`.
  void blame_unless_pending(std::string_view check, const Call& call, const Model::Post& post,
                            const std::string& flaw, std::string expected,
                            std::initializer_list<uint64_t> causes);

  Config config_;
  Duration quiet_time_;
  Model model_;
  std::map<NodeId, Disk> disks_;
  std::map<uint64_t, Call> calls_;             // in flight
  std::map<uint32_t, uint64_t> last_actions_;  // the moment of each client's last action
  std::map<std::string, Tally> likes_;
  // Both by server and post: the last refresh received, and the receivers of those not yet judged.
  std::map<std::pair<NodeId, std::string>, Fact> refreshed_;
  std::map<std::pair<NodeId, std::string>, std::set<NodeId>> refreshes_sent_;
  uint64_t watermark_ = 0;        // the highest of any member of the store
  uint64_t last_fanned_out_ = 0;  // the highest such action
  std::set<uint64_t> fanned_out_since_healing_;
  bool is_healed_ = false;  // and no fault is permanent
  Time last_progress_{};    // the last healing, change or end of a fan-out
};

}  // namespace seedbed::timeline
