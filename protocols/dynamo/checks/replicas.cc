// The checks of where versions end up: D2 and D6.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "protocols/dynamo/checks/checks.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/work_meter.h"
#include "sim/check/text.h"

namespace seedbed::dynamo {
namespace {

class HandoffSafe final : public HistoryCheck {
 public:
  using HistoryCheck::HistoryCheck;

 private:
  void check(const TraceEvent& event, const Step& step) override {
    for (const DiskChange& change : step.changes) {
      evaluated();
      if (change.is_reap || !change.after.empty()) continue;
      for (const Write* write : change.before) check_dropped(event, change, *write);
    }
    if (step.has_new_membership || !step.changes.empty()) check_departed(event);
  }

  void check_departed(const TraceEvent& event) {
    const State& disk = history().disk(event.node);
    if (counter_of(disk.membership, event.node) < kDeparted || disk.objects.empty()) return;
    const auto& [key, object] = *disk.objects.begin();
    const std::string held = to_string(object.versions);
    report(event, key,
           {.message = fmt::format("{} has departed for good, but holds {} under {}",
                                   server_name(event.node), held, in_quotes(key)),
            .actual = held,
            .expected = "nothing on a server that may be switched off",
            .facts = {fact(event, "is departed, and holds " + held)}});
  }

  void check_dropped(const TraceEvent& event, const DiskChange& change, const Write& write) {
    const KeyHistory& key = *change.key;
    const auto complain = [&](const std::string& flaw) {
      report(event, key.name,
             {.message =
                  fmt::format("{} deletes its copy of {} of {}, but {}", server_name(change.node),
                              describe(write), in_quotes(key.name), flaw),
              .actual = flaw,
              .expected = "the copy stays until its owners have stored it",
              .facts = facts_of(write) + fact(event, "deletes " + describe(change.before))});
    };
    // The handoff ran under one of the rings that this server has had.
    std::optional<NodeId> lacking;
    for (const Counters& membership : history().memberships(change.node)) {
      lacking = first_lacking_target(change, write, membership);
      if (!lacking) break;
    }
    if (lacking)
      return complain(fmt::format("the owner {} has never had it", server_name(*lacking)));
    const auto copies = std::count_if(key.disks.begin(), key.disks.end(), [&](const auto& disk) {
      return history().cover_or_reaped(TrueHistory::held(key, disk.first), write) != nullptr;
    });
    if (copies == 0) return complain("no other disk has it");
    const bool keeps_quorum = history().cluster().options.full_transfers() && write.acknowledged &&
                              !write.used_fallback &&
                              history().cover_or_reaped({}, write) == nullptr;
    if (keeps_quorum && copies < write.quorum.w()) {
      complain(fmt::format("that leaves {} of its W = {} copies", copies, write.quorum.w()));
    }
  }

  std::optional<NodeId> first_lacking_target(const DiskChange& change, const Write& write,
                                             const Counters& membership) const {
    const std::vector<NodeId> owners =
        history().ring().first(membership, change.key->name, history().cluster().n());
    std::vector<NodeId> targets = change.hints_before;
    std::erase_if(targets, [&](NodeId hint) { return !includes(owners, hint); });
    for (const NodeId target : targets.empty() ? owners : targets) {
      if (!history().has_held(target, write)) return target;
    }
    return std::nullopt;
  }
};

// A delayed message can disturb the replicas at any time. So they must have converged at the end,
// or else when such a message arrived after the last operation.
class Converged final : public HistoryCheck, public WorkMeter {
 public:
  using HistoryCheck::HistoryCheck;

  WorkLeft work_left() const override {
    return {.unit = "differences between replicas",
            .amount = has_converged_ ? 0 : differences(SIZE_MAX).size()};
  }
  Duration longest_pause() const override { return time_needed(); }

 private:
  struct Difference {
    std::string key;
    NodeId server{};
    std::string actual;
    std::string expected;
  };

  void check(const TraceEvent& event, const Step&) override {
    if (event.kind == EventKind::kHeal) healed_ = true;
    if (event.kind == EventKind::kOutside) lost_.push_back(event.node);
    if (event.kind == EventKind::kHeal || event.kind == EventKind::kReturn) {
      idle_since_ = event.time;
      has_converged_ = false;
    }
    if (event.kind == EventKind::kDurable) last_write_[event.node] = moment_of(event);
    if (event.kind == EventKind::kDurable) last_change_ = event.time;
    if (event.kind == EventKind::kSend) follow_transfer(event);
    const bool is_quiet = event.time - std::max(last_change_, idle_since_) > kQuiet;
    if (event.kind == EventKind::kReceive && healed_ && is_quiet && !has_converged_ &&
        (received_as<wire::Put::Request>(event) || received_as<wire::Store::Request>(event) ||
         received_as<wire::Certify::Request>(event))) {
      has_converged_ = !first_difference();
    }
    if (event.kind == EventKind::kEnd && healed_) conclude_run(event);
  }

  void follow_transfer(const TraceEvent& event) {
    const auto* store = payload_as<wire::Store::Request>(event);
    if (store == nullptr || store->purpose() != wire::Store::ANTI_ENTROPY) return;
    last_transfer_ = moment_of(event);
    transferred_key_ = store->key();
  }

  void conclude_run(const TraceEvent& event) {
    evaluated();
    const std::optional<Difference> difference = first_difference();
    const Duration idle = event.time - idle_since_;
    if (!difference) return check_silence(event);
    if (has_converged_) return;
    Moment last = last_write_[difference->server];
    if (!last) last = {event.index, event.time, difference->server};
    const bool had_time = idle >= time_needed();
    report(
        event, difference->key,
        {.message = fmt::format("{} after the last operation, {} has {}{}", seconds(kStart + idle),
                                server_name(difference->server), difference->actual,
                                had_time ? "" : "; limits.settle_ms is too short to judge that"),
         .actual = difference->actual,
         .expected = difference->expected,
         .facts = {last.fact("writes to its disk for the last time")},
         .status = had_time ? CheckStatus::kLiveness : CheckStatus::kInconclusive});
  }

  // Equal replicas have equal Merkle trees, and transfer nothing.
  void check_silence(const TraceEvent& event) {
    const Time settled = std::max(last_change_, idle_since_) + history().cluster().timeout() * 8;
    if (!lost_.empty() || !last_transfer_ || last_transfer_.time <= settled) return;
    report(event, transferred_key_,
           {.message = fmt::format("{} still sends {} to other owners, although all agree",
                                   server_name(last_transfer_.node), in_quotes(transferred_key_)),
            .actual = "anti-entropy transfers an object",
            .expected = "equal Merkle trees",
            .facts = {last_transfer_.fact("sends the object")},
            .status = CheckStatus::kLiveness});
  }

  // Each server must meet each other one, and a failed round of reaping must be finished.
  Duration time_needed() const {
    const wire::Options& options = history().cluster().options;
    const auto peers = static_cast<int64_t>(history().cluster().servers.size()) - 1;
    return std::chrono::milliseconds(peers * options.anti_entropy_ms() + 4 * options.gossip_ms() +
                                     2 * options.handoff_ms() + 5 * options.reap_ms() +
                                     options.depart_ms());
  }

  // True if no node is lost, other than servers that have departed.
  bool all_remain(const Counters& membership) const {
    return std::all_of(lost_.begin(), lost_.end(),
                       [&](NodeId node) { return counter_of(membership, node) == kDeparted; });
  }

  std::optional<Difference> first_difference() const {
    std::vector<Difference> found = differences(1);
    if (found.empty()) return std::nullopt;
    return std::move(found.front());
  }

  // Stops looking once it has found `enough`.
  std::vector<Difference> differences(size_t enough) const {
    std::vector<NodeId> servers = history().cluster().servers;
    std::erase_if(servers, [&](NodeId server) { return includes(lost_, server); });
    Counters membership;
    for (const NodeId server : servers) {
      for (const auto& [member, changes] : history().disk(server).membership) {
        membership[member] = std::max(membership[member], changes);
      }
    }
    std::vector<Difference> found;
    for (const NodeId server : servers) {
      const State& disk = history().disk(server);
      if (disk.membership != membership) {
        found.push_back({"", server, "an outdated ring", "all joins and leaves"});
      }
      for (const auto& [key, certificate] : disk.certificates) {
        if (!all_remain(membership)) break;
        found.push_back({key, server, "a death certificate of " + in_quotes(key), "none"});
      }
      for (const auto& [key, object] : disk.objects) {
        if (found.size() >= enough) return found;
        if (auto one = difference_in(server, key, membership)) found.push_back(*std::move(one));
      }
      const uint64_t changes = counter_of(membership, server);
      if (history().cluster().options.depart_ms() > 0 && all_remain(membership) && changes > 0 &&
          changes != kDeparted && !history().ring().is_member(membership, server)) {
        found.push_back({"", server, "left the ring, but not departed", "a departure for good"});
      }
    }
    return found;
  }

  std::optional<Difference> difference_in(NodeId server, const std::string& key,
                                          const Counters& membership) const {
    const Versions& versions = history().disk(server).object(key).versions;
    const auto holds = [&](const Versions& held, std::string_view remark) {
      return fmt::format("{} under {}{}", to_string(held), in_quotes(key), remark);
    };
    const std::vector<NodeId> owners =
        history().ring().first(membership, key, history().cluster().n());
    if (!includes(owners, server)) {
      const auto is_lost = [&](NodeId owner) { return includes(lost_, owner); };
      if (std::any_of(owners.begin(), owners.end(), is_lost)) return std::nullopt;
      return Difference{key, server, holds(versions, ", which it does not own"),
                        "nothing, after a handoff to the owners"};
    }
    for (const NodeId owner : owners) {
      const Versions& theirs = history().disk(owner).object(key).versions;
      if (includes(lost_, owner) || theirs == versions) continue;
      const std::string expected =
          fmt::format("{}, as on {}", to_string(versions), server_name(server));
      return Difference{key, owner, holds(theirs, ", and not " + expected), expected};
    }
    const auto has_value = [](const Version& version) { return version.value.has_value(); };
    if (all_remain(membership) && history().cluster().options.reap_ms() > 0 &&
        std::none_of(versions.begin(), versions.end(), has_value)) {
      return Difference{key, server, holds(versions, ""),
                        "nothing: all servers have seen the delete"};
    }
    return std::nullopt;
  }

  static constexpr Duration kQuiet = 100ms;

  bool healed_ = false;
  std::vector<NodeId> lost_;    // nodes that were not healed
  Time idle_since_{};           // the last operation, or the end of the faults
  Time last_change_{};          // of any disk
  bool has_converged_ = false;  // since idle_since_
  std::map<NodeId, Moment> last_write_;
  Moment last_transfer_;
  std::string transferred_key_;
};

}  // namespace

std::unique_ptr<Checker> make_handoff_safe(std::string name, CheckInputs inputs) {
  return std::make_unique<HandoffSafe>(std::move(name), std::move(inputs));
}

std::unique_ptr<Checker> make_converged(std::string name, CheckInputs inputs) {
  return std::make_unique<Converged>(std::move(name), std::move(inputs));
}

}  // namespace seedbed::dynamo
