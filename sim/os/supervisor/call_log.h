// CallLog: the system calls that the supervised programs of one run made, in order. It is no part
// of the run. When two runs of one seed differ, their logs show where that began.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/core/time.h"
#include "sim/os/supervisor/output_log.h"
#include "sim/os/supervisor/run_inputs.h"

namespace seedbed::guest {

class CallLog {
 public:
  using TextId = uint32_t;  // 0: none

  struct Entry {
    Duration time{};  // of the node's clock
    uint64_t place = 0;
    uint64_t sent = 0;      // a hash of the data that the program gave to the call
    uint64_t received = 0;  // a hash of the result, and of what else the call told the program
    TextId node = 0;
    TextId path = 0;  // of the file of the host that the call looked at
    int32_t thread = 0;
    int32_t call = 0;
  };

  TextId intern(const std::string& text);
  void add(const Entry& entry);
  // Notes that a program has read, executed or mapped this file of the host.
  void note_input(const std::string& path) { inputs_.files.insert(path); }
  void note_examined(const std::string& path) { inputs_.examined.insert(path); }
  void note_image(const std::string& role, const std::string& digest) {
    inputs_.images[role] = digest;
  }
  const std::set<std::string>& inputs() const { return inputs_.files; }
  const RunInputs& all_inputs() const { return inputs_; }
  // Forgets the calls and logs no more, because they depend on earlier runs.
  void abandon();
  OutputLog& output() { return output_; }

  // Names the first call in which two logs differ, and the likely cause, in two lines. Empty if
  // neither has any calls.
  friend std::string first_difference(const CallLog& first, const CallLog& second);

 private:
  static constexpr size_t kMaxEntries = 1'000'000;

  std::string describe(const Entry& entry) const;
  // What the first call on each file received, by path and call.
  std::map<std::pair<std::string, int32_t>, uint64_t> first_results() const;

  std::vector<Entry> entries_;
  std::vector<std::string> texts_{""};
  std::map<std::string, TextId> ids_;
  RunInputs inputs_;
  bool abandoned_ = false;
  OutputLog output_;
};

std::string first_difference(const CallLog& first, const CallLog& second);

}  // namespace seedbed::guest
