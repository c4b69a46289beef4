// ExtremesWatch: takes the extremes (extremes.h) of one run, whose events it watches and whose
// asides it hears (Asides::Listening). Make it outside the run's arena, one for each run.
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
  // The timers of nodes up to that one are of interest: the others are clients.
  explicit ExtremesWatch(size_t servers) : servers_(servers) {}

  // By subject and name. Of what was seen until the end event: a world that is unwound goes on
  // talking.
  Extremes extremes() const;

  EventKinds interests() const override;
  void on_event(const TraceEvent& event) override;
  void on_tasks(NodeId of, const TaskGroup& tasks) override;
  void on_timer(const TimedWait& wait) override;
  void on_disk_operation(std::string_view kind) override { disk_kind_ = kind; }
  void on_request(std::string_view task) override { request_by_ = task; }

 private:
  // When something last happened on a node, to one row. Forgotten at its crash.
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
    const TaskGroup* tasks = nullptr;  // of its last incarnation
    std::vector<Last> last;
    std::optional<Time> died;  // most recently
    uint64_t operation = 0;    // of a client: what it does
    std::map<uint64_t, DiskOperation> running;
    std::vector<Unsynced> unsynced;
    std::set<size_t> missed;  // rows of messages that found it dead, or another
  };
  // A message, and whatever else says the same: its copies, and a client's request made again.
  struct Content {
    uint64_t operation = 0;  // of the client that asks
    std::optional<Time> delivered;
  };
  struct Message {
    size_t row = 0;
    Time sent{};
    std::optional<size_t> content;  // a place in contents_; none: it was never sent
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
  std::map<uint64_t, size_t> requests_;  // of clients: the latest of a hash of what they ask
  std::string_view disk_kind_;
  std::string_view request_by_;
  std::string scratch_;
};

}  // namespace seedbed
