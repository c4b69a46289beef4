// ExtremesWatch: collects the extremes (extremes.h) of one run from its events and asides
// (Asides::Listening). Create one per run, outside the run's arena.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/asides.h"
#include "sim/core/event.h"
#include "sim/explore/campaign/extremes.h"

namespace seedbed {

class ExtremesWatch final : public EventSink, public Asides {
 public:
  // Timers are tracked only for node ids up to `servers`; the other nodes are clients.
  explicit ExtremesWatch(size_t servers) : servers_(servers) {}

  // The extremes by subject and name. Ignores the events of teardown, after the end event.
  Extremes extremes() const;

  EventKinds interests() const override;
  void on_event(const TraceEvent& event) override;
  void on_tasks(NodeId of, const TaskGroup& tasks) override;
  void on_timer(const TimedWait& wait) override;
  void on_disk_operation(std::string_view kind) override { disk_kind_ = kind; }
  void on_request(std::string_view task) override { request_by_ = task; }

 private:
  // The time of a row's latest event on a node. Cleared when the node crashes.
  struct Last {
    size_t row;
    Extreme::Moment moment;
    Time at;
  };
  // A write that no sync has covered yet.
  struct Unsynced {
    std::string place;  // the file, or the folder where names changed
    size_t row;
    Time at;
  };
  struct DiskOperation {
    size_t row = 0;
    Time submitted{};
    std::string_view kind;
    std::string path;
  };
  struct Machine {
    const TaskGroup* tasks = nullptr;  // the tasks of its latest incarnation
    std::vector<Last> last;
    std::optional<Time> died;  // time of the latest crash
    uint64_t operation = 0;    // a client's current operation
    std::map<uint64_t, DiskOperation> running;
    std::vector<Unsynced> unsynced;
    std::set<size_t> missed;  // rows of messages in flight at its crash
  };
  // State shared by a message, its duplicates and the client's retries.
  struct Content {
    uint64_t operation = 0;  // the requesting client's operation
    std::optional<Time> delivered;
  };
  struct Message {
    size_t row = 0;
    Time sent{};
    std::optional<size_t> content;  // index into contents_; unset if never sent
  };

  size_t row(Extreme::Subject subject, const std::string& name);
  size_t row_of_message(const TraceEvent& event);
  Machine& machine(NodeId id);
  void happened(NodeId on, size_t row, Extreme::Moment moment, Time at);
  void send(const TraceEvent& event);
  size_t content_of(const TraceEvent& event);
  void receive(const TraceEvent& event);
  void miss(const TraceEvent& event);
  void submit(const TraceEvent& event);
  void complete(const TraceEvent& event);
  void die(const TraceEvent& event);

  size_t servers_;
  bool begun_ = false;
  bool over_ = false;
  Extremes rows_;
  std::map<std::pair<Extreme::Subject, std::string>, size_t> places_;
  std::map<uint64_t, size_t> message_rows_;  // by the hash of the type
  std::vector<Machine> machines_;            // by number
  std::vector<Message> messages_;            // by number
  std::vector<Content> contents_;
  std::map<uint64_t, size_t> requests_;  // latest contents_ index, by hash of a client request
  std::string_view disk_kind_;
  std::string_view request_by_;
  std::string scratch_;
};

}  // namespace seedbed
