// ServiceTraffic: follows the messages between the services of a run, tells which request has
// caused each, and holds or cuts a request at one of them.
//
// A message is what the opener of a connection sends until the other side answers. The points of a
// request are the replies to its messages, numbered from 1. Those that only log in to a database,
// or prepare a statement, are left out. Holding a reply lets other requests still use that
// connection, as they do if a client of Redis has only one. The exchanges that no request waits for
// are background work, and have numbers of their own (sim/programs/requests/background.h).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/programs/network/segment_gate.h"
#include "sim/programs/network/traffic/conversation.h"
#include "sim/programs/node/shared_run.h"
#include "sim/programs/requests/background.h"
#include "sim/programs/requests/trial_result.pb.h"

namespace seedbed::servers {

// Adds a row to the report of a failure. The rows of the client always stand there.
void tell_step(Env& env, const std::string& text);

class ServiceTraffic final : public programs::SegmentGate {
 public:
  struct SeenMessage {
    NodeId peer{};
    std::string text;
    NodeId sender{};
    uint64_t connection = 0;
  };

  // All three must outlive the nodes.
  ServiceTraffic(Scheduler* scheduler, const Setup* setup, programs::SharedRun* run);

  Fate admit(Env& sender, const guest::net::Packet& segment) override;
  void await_release(const guest::net::Packet& segment) override;

  // The client sends a request to `server`, or has got its reply. `request` is a position in
  // Trial::tested, or 0 for any other request.
  void begin_request(uint32_t request, NodeId server);
  void end_request(uint32_t request);
  // From now on, messages are reported as probes, and the next request meets what `trial` plans.
  void begin_test(const examples::Trial& trial, Env& client);
  void end_requests() { has_tested_requests_ = false; }
  void begin_days() { is_in_days_ = true; }
  void end_test() { trial_.reset(); }  // after the wait for background work

  // Blocks until the services have been silent for a moment, or for a second if they never are.
  void await_silence();
  // Blocks until they have done no work for a few seconds, or for a minute if they never rest.
  void await_end_of_work();
  bool has_struck() const { return has_struck_; }
  // Those of the first request since begin_test().
  const std::vector<SeenMessage>& messages() const { return messages_; }
  // The texts of all its messages, also of its repetitions.
  const std::set<std::string>& sent_texts() const { return sent_texts_; }
  // Those since begin_test() that the trial does not know as idle.
  const examples::Exchanges& exchanges() const { return exchanges_; }
  // The service that has been cut off or killed. Empty if there is none.
  const std::string& cut_role() const { return cut_role_; }
  // What the stand-ins have accepted since the run began.
  std::vector<examples::Record> accepted_outside() const;

 private:
  struct Rest {
    Duration length;
    Duration max_wait;
  };
  // Blocks. `last` moves on meanwhile.
  void await_rest_since(const Time& last, Rest rest);

  struct OpenMessage {
    std::optional<uint32_t> request;  // none: background work
    std::string text;
    Time begin{};
  };
  struct Link {
    programs::traffic::Conversation conversation;
    NodeId opener{};
    NodeId acceptor{};
    bool is_outside = false;
    uint64_t sent[2] = {};        // by the opener and by the acceptor
    std::string streams[2] = {};  // only if `is_outside`
    std::optional<OpenMessage> open = {};
    std::optional<uint32_t> last_request = {};
    Time last_message{};
    Time last_reply{};
    uint64_t answered_executions = 0;  // see Decoder::executions()
    bool is_broken = false;
    Time busy_until{};  // a little after its last message that is no idle poll
  };
  struct OpenRequest {
    NodeId server{};
    Time begin{};
    std::vector<uint64_t> waits;  // the connections of its open messages, the latest last
    Time held_until{};
  };
  using Direction = std::pair<uint64_t, bool>;  // a connection, and whether its opener sends

  Link& link_of(NodeId sender, const guest::net::Packet& segment);
  std::optional<uint32_t> cause_of_message(const Link& link) const;
  Fate admit_message(Link& link, uint64_t connection, const std::string& text);
  Fate admit_reply(Env& sender, Link& link, uint64_t connection, const std::string& text);
  Fate admit_duplex(Env& sender, Link& link, Direction direction, const std::string& text);
  Fate delay_push(const Link& link, uint64_t connection);
  bool note_point(const Link& link, uint64_t connection, const std::string& text);
  examples::Exchange exchange_on(const Link& link, const std::string& message,
                                 const std::string& reply) const;
  bool has_form_in_trial(const Link& link, const std::string& message) const;
  bool note_exchange(Env& sender, const Link& link, const OpenMessage& message,
                     const std::string& reply);
  Fate strike(Link& link, Direction direction);
  Fate hold(Direction direction, Duration length);
  void release_pushes();
  std::string role_name(NodeId node) const;

  Scheduler& scheduler_;
  const Setup& setup_;
  programs::SharedRun& run_;
  std::map<uint64_t, Link> links_;
  std::map<uint32_t, OpenRequest> requests_;
  std::map<Direction, Time> held_until_;
  std::vector<Direction> pushes_;  // those of held_until_ that wait for the end of a request
  Signal released_;
  Time last_data_{};
  Time last_work_{};
  // A service that is killed after a message runs on for a moment, and must send no other.
  struct {
    NodeId node{};
    uint64_t connection = 0;
    Time until{};
  } dying_;
  Time last_answer_{};  // to a request of the client

  std::optional<examples::Trial> trial_;  // without its requests
  Env* client_ = nullptr;
  Time begin_of_test_{};
  bool has_tested_requests_ = false;
  bool is_in_days_ = false;
  std::optional<uint64_t>
      awaited_form_;  // of the message at which a crowd meets, or a job is skipped
  std::set<std::string> sent_texts_;
  bool is_first_request_ = false;
  bool has_struck_ = false;
  std::string cut_role_;
  std::vector<SeenMessage> messages_;
  bool follows_work_ = false;  // the trial knows what is idle, so its report can have the rest
  examples::WorkFilter work_filter_;
  examples::IdleKeys unreported_;
  examples::Exchanges exchanges_;
  std::map<NodeId, Time> last_exchange_;  // of each sender
};

}  // namespace seedbed::servers
