// OneOrder, GrantOrder and Footprints: how servers come from the order to states.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "protocols/calvin/checks/explanation.h"
#include "protocols/calvin/checks/invariants.h"
#include "protocols/calvin/checks/reports.h"
#include "protocols/calvin/core/partitioning.h"
#include "sim/core/hash_map.h"

namespace seedbed::calvin {
namespace {

using Kind = Report::Kind;

std::string names_of(const std::vector<TxnId>& transactions) {
  std::string names;
  for (const TxnId& id : transactions) names += (names.empty() ? "" : ", ") + to_string(id);
  return names.empty() ? "none" : names;
}

class OneOrder final : public ReportChecker {
 public:
  explicit OneOrder(ReportsPtr reports) : ReportChecker("OneOrder", std::move(reports)) {}

  void finish() override {
    for (const Report& report : unsettled()) {
      if (report.kind != Kind::kEntered) continue;
      violate(report.event,
              fmt::format("n{} executes {}, and there is no such epoch in the logs",
                          number(report.event.node), names_of(report.transactions)),
              {fact(report.event, fmt::format("takes epoch {}", report.epoch))},
              {.actual = fmt::format("it takes epoch {}", report.epoch),
               .expected = "epochs that are in the logs"});
    }
  }

 private:
  void judge(const Report& report) override {
    Epoch& last = last_[report.event.node];
    if (report.kind == Kind::kBegan) last = report.epoch;
    if (report.kind != Kind::kEntered) return;
    evaluated();
    const Partition partition = partition_of(report.event.node);
    const auto due = order().next_for(partition, last);
    const std::vector<TxnId>& expected = order().of(report.epoch, partition);
    if (due && *due < report.epoch) {
      violate(report.event,
              fmt::format("n{} leaves out {} of epoch {}", number(report.event.node),
                          names_of(order().of(*due, partition)), *due),
              {fact(report.event, fmt::format("takes epoch {}", report.epoch))},
              {.actual = fmt::format("it goes on with epoch {}", report.epoch),
               .expected = fmt::format("epoch {} first, with all batches of it", *due)});
    } else if (const auto complete =
                   is_wrong(report, expected) ? order().complete_at(report.epoch) : std::nullopt;
               complete && *complete > report.event.time) {
      violate(
          report.event,
          fmt::format("n{} executes epoch {} without waiting for the batches of all partitions",
                      number(report.event.node), report.epoch),
          {fact(report.event,
                fmt::format("takes epoch {}, which the logs have whole only {} ms "
                            "later",
                            report.epoch, (*complete - report.event.time) / Duration(1ms)))},
          {.actual = fmt::format("it goes on without what is missing of epoch {}", report.epoch),
           .expected = "an epoch is executed once the logs have a batch of it from every "
                       "partition"});
    } else if (report.transactions != expected) {
      violate(
          report.event,
          fmt::format("of epoch {}, n{} executes {}; the order of the logs is {}", report.epoch,
                      number(report.event.node), names_of(report.transactions), names_of(expected)),
          {fact(report.event, fmt::format("takes epoch {}", report.epoch))},
          {.actual = names_of(report.transactions), .expected = names_of(expected)});
    } else if (report.order != order().digest(report.epoch)) {
      violate(report.event,
              fmt::format("n{} takes epoch {} with other transactions than the logs have, in it or "
                          "before it",
                          number(report.event.node), report.epoch),
              {fact(report.event, fmt::format("takes epoch {}", report.epoch))},
              {.actual = "other transactions at the same places",
               .expected = fmt::format("the order of the logs up to {}", names_of(expected))});
    }
    last = report.epoch;
  }

  bool is_wrong(const Report& report, const std::vector<TxnId>& expected) const {
    return report.transactions != expected || report.order != order().digest(report.epoch);
  }

  HashMap<NodeId, Epoch> last_;  // that had something for the server
};

class GrantOrder final : public ReportChecker {
 public:
  explicit GrantOrder(ReportsPtr reports) : ReportChecker("GrantOrder", std::move(reports)) {}

 private:
  // Of one key on one server.
  struct Key {
    std::map<TxnId, bool> held;  // by whom; true: to write it
    TxnId last_reader;
    TxnId last_writer;
  };

  void judge(const Report& report) override {
    HashMap<std::string, Key>& keys = keys_[report.event.node];
    if (report.kind == Kind::kBegan) keys.clear();
    if (report.kind == Kind::kLocked) grant(report, keys);
    if (report.kind != Kind::kExecuted) return;
    const Request* request = order().find(report.id);
    if (request == nullptr) return;
    for (const KeySet* names : {&request->footprint.reads, &request->footprint.writes}) {
      for (const std::string& name : *names) {
        if (auto* key = keys.find(name)) key->second.held.erase(report.id);
      }
    }
  }

  void grant(const Report& report, HashMap<std::string, Key>& keys) {
    const Request* request = order().find(report.id);
    if (request == nullptr) return;
    evaluated();
    const uint32_t count = order().layout().partitions();
    const Partition self = partition_of(report.event.node);
    const Footprint& all = request->footprint;
    const bool stays = is_active(*request, self, count);
    for (const std::string& name : all.writes) {
      if (calvin::partition_of(name, count) == self) grant(report, name, true, stays, keys[name]);
    }
    for (const std::string& name : all.reads) {
      const bool own = calvin::partition_of(name, count) == self;
      if (own && !all.writes.contains(name)) grant(report, name, false, stays, keys[name]);
    }
  }

  // Who is not active reads at once, and gives its locks back.
  void grant(const Report& report, const std::string& name, bool writes, bool stays, Key& key) {
    const TxnId& id = report.id;
    for (const auto& [other, other_writes] : key.held) {
      if (writes || other_writes) accuse(report, name, other, "has not finished with it");
    }
    if (id < key.last_writer) accuse(report, name, key.last_writer, "had it before");
    if (writes && id < key.last_reader) accuse(report, name, key.last_reader, "had it before");
    TxnId& last = writes ? key.last_writer : key.last_reader;
    last = std::max(last, id);
    if (stays) key.held.emplace(id, writes);
  }

  void accuse(const Report& report, const std::string& name, const TxnId& other,
              std::string_view why) {
    violate(
        report.event,
        fmt::format("on n{}, {} has its locks, {} among them, and {} {}", number(report.event.node),
                    to_string(report.id), name, to_string(other), why),
        {fact(report.event, fmt::format("grants {} to {}", name, words_of(report.id)))},
        {.actual = fmt::format(
             "{}, which {}, does not wait for {}, which {}", to_string(std::max(report.id, other)),
             use_of(std::max(report.id, other), name), to_string(std::min(report.id, other)),
             use_of(std::min(report.id, other), name)),
         .expected = fmt::format("{} first for the earlier one in the logs, {}", name,
                                 words_of(std::min(report.id, other)))});
  }

  std::string use_of(const TxnId& id, const std::string& key) const {
    const Request* request = order().find(id);
    if (request == nullptr) return "uses " + key;
    if (!request->footprint.writes.contains(key)) return "only reads " + key;
    return request->footprint.reads.contains(key) ? "reads and writes " + key
                                                  : "writes " + key + " without reading it";
  }

  std::string words_of(const TxnId& id) const {
    const Request* request = order().find(id);
    return request == nullptr ? to_string(id) : in_words(id, *request);
  }

  HashMap<NodeId, HashMap<std::string, Key>> keys_;
};

class Footprints final : public ReportChecker {
 public:
  explicit Footprints(ReportsPtr reports) : ReportChecker("Footprints", std::move(reports)) {}

 private:
  void judge(const Report& report) override {
    if (report.kind != Kind::kExecuted || report.restarts) return;
    const Request* request = order().find(report.id);
    if (request == nullptr) return;
    evaluated();
    compare(report, report.touched.reads, request->footprint.reads, "reads");
    compare(report, report.touched.writes, request->footprint.writes, "writes");
  }

  void compare(const Report& report, const KeySet& touched, const KeySet& declared,
               std::string_view does) {
    for (const std::string& key : touched) {
      if (declared.contains(key)) continue;
      violate(report.event,
              fmt::format("{} {} {} on n{}, which it has not declared, and so not locked",
                          to_string(report.id), does, key, number(report.event.node)),
              {fact(report.event,
                    fmt::format("runs {}", in_words(report.id, *order().find(report.id))))},
              {.actual = fmt::format("it {} {}", does, key),
               .expected = "only keys that it has declared, and so locked"});
    }
  }
};

}  // namespace

std::unique_ptr<Checker> make_one_order(ReportsPtr reports) {
  return std::make_unique<OneOrder>(std::move(reports));
}
std::unique_ptr<Checker> make_grant_order(ReportsPtr reports) {
  return std::make_unique<GrantOrder>(std::move(reports));
}
std::unique_ptr<Checker> make_footprints(ReportsPtr reports) {
  return std::make_unique<Footprints>(std::move(reports));
}

}  // namespace seedbed::calvin
