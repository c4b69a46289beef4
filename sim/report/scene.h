// Scene: the few events of a run that a diagram shows, and the nodes that it shows them on.
//
// A run has ten thousands of events, a diagram twenty lines. An event earns its place by
//   1. being a fact of the contradiction, or the event where it was noticed;
//   2. having caused one of those, the nearer the better;
//   3. what it is: a crash says more than a message, a rare caption more than a frequent one;
//   4. what it tells of: the keys and transactions that facts name, the rarer the better;
//   5. how shortly before a fact it happened.
// What says the same as the last time says nothing, and nothing after the end of the contradiction
// is shown.
//
// A crash or a loss of stored data between two facts does not compete: it gets a row, even beyond
// a small limit. One row may stand for several crashes of a node between the same two facts.
// Those without a row of their own are listed in Scene::hidden_losses.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "sim/check/checker.h"
#include "sim/report/event_log.h"

namespace seedbed {

struct SceneRow {
  Time time{};
  EventIndex index{};
  NodeId node{};
  const StoredEvent* event = nullptr;    // nullptr: a fact whose event was not stored
  const StoredEvent* send = nullptr;     // of a receive or a drop, if it is known
  const StoredEvent* receive = nullptr;  // of a send: its first arrival
  const StoredEvent* drop = nullptr;     // of a send: if it was dropped
  std::vector<size_t> facts;             // positions in the list of facts, from 1
  std::string words;                     // of a fact, where the event says nothing itself
  bool noticed = false;                  // here the check saw it
  uint64_t alike = 1;                    // how many such drops or crashes it stands for
};

struct Scene {
  std::vector<NodeId> columns;  // ascending
  std::vector<SceneRow> rows;   // in order of time
  uint64_t hidden = 0;          // events between the first row and the last that are not shown
  // The crashes and losses of data between two facts that have no row of their own.
  std::vector<const StoredEvent*> hidden_losses = {};
};

struct SceneLimits {
  size_t rows = 18;
  size_t columns = 7;
  EventIndex decided = kNoEvent;  // where it went wrong, if that is no fact
  std::string about;              // names keys and transactions that matter; empty: as the facts do
  std::vector<std::string> topics;    // further words that matter
  EventIndex broke_first = kNoEvent;  // where another promise broke before this one
  bool faults_are_needed = false;  // of a shrunk run: each lost or doubled message has a part in it
  // Nodes say nothing of themselves, so the messages between them must tell the story.
  bool black_box = false;
  bool clients_are_programs = false;  // their messages and operations are part of that story
  size_t rows_with_losses = 18;  // crashes and losses between facts may exceed `rows` up to this
  size_t servers = 0;      // the crashes of so many nodes count even if they also act as clients
  bool has_probes = true;  // a probe that the code has reached may get a row
  std::string due = {};    // the answer that was due; the first write of its value gets a row
};

// `events` as EventLog gives them; `at` is where it was noticed, kNoEvent: at the end.
Scene choose_scene(std::span<const StoredEvent> events, const std::vector<Fact>& facts,
                   EventIndex at, const std::vector<std::string>& node_names,
                   const SceneLimits& limits = {});

// True if `name` stands in `text` as a word.
bool mentions(std::string_view text, std::string_view name);

// The names in it that are no node's: "k1", "n1.1.9", "c8.36", "4.1.0".
std::vector<std::string> topics_of(std::string_view text, const std::vector<std::string>& nodes);

}  // namespace seedbed
