// Words that do not belong: doors that go round Env, sources of nondeterminism, unfinished
// business, and the paths of somebody's machine.
#pragma once

#include <string_view>
#include <vector>

#include "tests/tidy/finding.h"

namespace seedbed::tidy {

struct BannedWord {
  std::string_view word;
  std::vector<std::string_view> where;  // beginnings of paths
  std::string_view instead;
};
const std::vector<BannedWord>& banned_words();

// C++ code (not its comments and strings) holds no banned word.
Findings check_banned_words(const SourceFile& file);

// No map<> field in a .proto: protobuf serialises it in a different order in every run.
Findings check_proto_maps(const SourceFile& file);

// TODO and FIXME name the test or the decision that settles them: TODO(Suite.Test), TODO(0007).
Findings check_todos(const SourceFile& file);

// No test signals a program after a fixed delay, which a busy machine makes too short.
Findings check_timed_signals(const SourceFile& file);

// The product searches no message, reason or other sentence, except in sim/run/stored. Sentences
// quote users' programs, and their wording changes; findings have fields.
Findings check_sentence_searches(const SourceFile& file);

// Only sim/run/evidence knows the stored form of evidence. Other code passes a `gap_signs` to that
// codec or gets it from there, and neither composes nor parses the name of a probe with a detail.
Findings check_packed_evidence(const SourceFile& file);

// Only sim/run/plan/subject.cc, and the protocols that set them, name the kind of a protocol.
Findings check_kinds_of_protocols(const SourceFile& file);

// Only sim/os/process/native starts a program outside of a simulation. Each caller of that folder,
// and of the classes that wrap it, needs an exception that says why the user's files are safe.
Findings check_native_starts(const SourceFile& file);

// Commands write the user's files only through OutputFile.
Findings check_file_writers(const SourceFile& file);

// No absolute path of one machine, in any text.
Findings check_machine_paths(const SourceFile& file);

}  // namespace seedbed::tidy
