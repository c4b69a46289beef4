// OutputLog: the bytes that the programs of one run sent, wrote to files and printed. It is no part
// of the run, and serves to compare two runs (sim/explore/reproducer/replay/byte_comparison.h).
//
//   log.add({.kind = OutputLog::kPrinted, .node = "n1", .target = "stderr", .hash = hash}, bytes);
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/time.h"

namespace seedbed::guest {

class HostCopy;

class OutputLog {
 public:
  enum Kind : uint8_t { kSent, kWritten, kPrinted };
  using Digests = std::array<uint64_t, 3>;  // by Kind

  // Why the bytes of an honest program need not repeat. A later value overrides an earlier one.
  enum class Doubt : uint8_t { kNone, kSharedPath, kRandomAddresses, kReused, kUnsupervised };

  // The bytes of one system call, or the final content of a mapped file.
  struct Output {
    Kind kind = kSent;
    std::string node;
    std::string target;  // "stderr", "a TCP socket", or a path
    Duration time{};     // of the node's clock
    uint64_t hash = 0;   // of the bytes
    bool is_mapping = false;
    size_t size = 0;   // add() sets this and the next
    size_t start = 0;  // the sum of the sizes of all earlier outputs
  };

  // A state to which the log can return.
  struct Mark {
    Digests digests{};
    size_t outputs = 0;
    size_t bytes = 0;
  };

  void add(Output output, std::string_view bytes);
  // Adds the stderr of a program that runs without the supervisor, which shows no other bytes.
  void add_unsupervised(const std::string& node, Duration time, std::string_view errors);
  // A program may store into the host's file at `host_path` through a mapping. The log keeps that
  // file open until add_mapped_files(). Both need a ChildDoor, and may throw ChildFailure.
  void watch_mapping(Output output, const std::string& host_path);
  // Adds the present content of the watched files. Call it after the run.
  void add_mapped_files();

  // Notes that the run has a program.
  void note_program(Doubt doubt) {
    has_programs_ = true;
    doubt_ = std::max(doubt_, doubt);
  }
  Mark mark() const { return {digests_, outputs_.size(), total_bytes_}; }
  // Forgets the outputs since `mark`.
  void rewind(const Mark& mark);

  bool has_programs() const { return has_programs_; }
  Doubt doubt() const { return doubt_; }
  // They cover the whole run. Traces and reproducers store them, so they must not change.
  const Digests& digests() const { return digests_; }
  // The first outputs of the run.
  const std::deque<Output>& outputs() const { return outputs_; }
  // The bytes of an output; only their beginning, or none, late in a run.
  std::string_view bytes_of(const Output& output) const {
    return std::string_view(bytes_).substr(std::min(output.start, bytes_.size()), output.size);
  }

 private:
  struct MappedFile {
    Output output;
    std::string host_path;
    std::shared_ptr<HostCopy> file;
  };

  Digests digests_{};
  std::deque<Output> outputs_;
  std::string bytes_;  // the beginning of all outputs, joined
  size_t total_bytes_ = 0;
  std::vector<MappedFile> mapped_;
  bool has_programs_ = false;
  Doubt doubt_ = Doubt::kNone;
};

}  // namespace seedbed::guest
