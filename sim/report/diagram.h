// Diagram: a scene drawn as text, time going down, a column for each node.
//
//       time       n1            n2            n3            c1
//    9.800 s ================ partition: n1 | n2 n3 =================
//   10.200 s        |<------------------Put-------------------|
//   10.200 s        |-------AppendEntries------x|             |       cut off
//   10.201 s    commit 4          |             |             |
//   10.313 s >> n2: became leader of term 2, with a log of 3 entries
//
// Lifelines: `|` up, `:` paused, blank down.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/report/scene.h"

namespace seedbed {

struct DiagramStyle {
  bool utf8 = false;
  bool colour = false;             // rows that facts refer to stand out
  std::vector<std::string> parts;  // what nodes are there for, by id: a second heading
  Duration notable_delay{};        // of a message that took less, no second time is given
  std::vector<Fact> facts = {};  // of the scene, to be written out; without them, rows get numbers
  bool draws_messages_of_facts = true;  // otherwise only those that were dropped
};

// Lines of at most report_width() characters, without their ends: a heading, the rows, and if
// something is left out, how much. What does not fit beside a row goes on below it. Empty if there
// is nothing to show. `events` are those the scene was chosen from.
std::vector<std::string> draw(const Scene& scene, std::span<const StoredEvent> events,
                              const std::vector<std::string>& node_names,
                              const DiagramStyle& style = {});

}  // namespace seedbed
