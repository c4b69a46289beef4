// Net: Maelstrom's network, with its services and the mailboxes of its clients. It runs in the
// router, the node to which every host sends its program's messages (HostOptions::router).
//
// Only messages between servers and services have latency. Nothing is lost but by a partition.
// A server takes in 5,000 messages a second, or 20,000 from services, and further ones queue. Some
// programs pass Maelstrom with messages that circulate forever, because its pipes are no faster.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "protocols/maelstrom/directory.h"
#include "protocols/maelstrom/endpoint.h"
#include "protocols/maelstrom/harness/settings.h"
#include "sim/core/wait.h"

namespace seedbed::maelstrom::harness {

struct MessageCounts {
  uint64_t sent = 0;
  uint64_t received = 0;
};

struct Traffic {
  MessageCounts clients;  // from or to a client
  MessageCounts servers;  // all others, those of services too
};

// For each receiver, the senders whose messages it drops.
using Grudge = std::map<std::string, std::set<std::string>>;

class Net {
 public:
  // Where an open client gets the reply to its request. It ignores all other messages.
  struct Inbox {
    explicit Inbox(Scheduler& scheduler) : filled(scheduler) {}
    uint64_t awaited = 0;  // the msg_id of the request
    std::optional<Json> reply;
    std::optional<Json> last_ignored;
    Signal filled;
  };

  // All arguments must outlive the net. If a program uses a name that never existed, or a
  // server's queue grows without bound, the net stops the run, and says so in `failure`.
  Net(Env& env, const Directory& directory, const Settings& settings, const Observers& observers,
      Traffic& traffic, std::string& failure);

  // Returns the next free name: "c0", "c1" and so on. `inbox` must live until close_client().
  std::string open_client(Inbox& inbox);
  void close_client(const std::string& name) { inboxes_.erase(name); }

  void send(const std::string& src, const std::string& dest, std::string body);
  // Counts and logs a message that a host has given to its program by itself: `init`.
  void count_delivered(const std::string& src, const std::string& dest, std::string body);
  void set_grudge(Grudge grudge) { grudge_ = std::move(grudge); }

 private:
  struct Envelope {
    uint64_t id = 0;
    std::string src;
    std::string dest;
    std::string body;
    bool is_queued = false;  // it has arrived, and waits for its turn at a server

    std::string line() const;
  };

  void from_host(NodeId host, const std::string& src, const std::string& dest, std::string body);
  void stop(std::string failure);
  bool is_client(const std::string& name) const;
  bool exists(const std::string& name) const;
  MessageCounts& counts_of(const Envelope& message);
  void note_sent(const Envelope& message);
  void note_received(const Envelope& message);
  Duration draw_latency();
  void deliver_when_due();
  void deliver_at(NodeTime time, Envelope message);
  void deliver(Envelope message);
  void deliver_to_server(NodeId server, Envelope message);
  void deliver_to_client(const Envelope& message);

  Env& env_;
  const Directory& directory_;
  const Settings& settings_;
  const Observers& observers_;
  Traffic& traffic_;
  std::string& failure_;
  std::map<std::string, Endpoint::Handler> services_;
  std::map<std::string, Inbox*> inboxes_;  // of the open clients
  std::set<std::string> clients_;          // all that were ever opened
  std::multimap<NodeTime, Envelope> in_flight_;
  std::map<NodeId, NodeTime> next_turns_;  // when each server can take in another message
  Signal next_deadline_changed_;
  Grudge grudge_;
  uint64_t next_id_ = 0;
};

}  // namespace seedbed::maelstrom::harness
