// Breakpoints: the int3 instructions in one address space, for stalls, for coverage and for faults
// in functions. A fork copies them, so it copies this object.
//
// Only private, read-only mappings of files get breakpoints, and only in pages that still equal the
// file. A site that is hit too often rests, so that hot code costs little.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/core/time.h"
#include "sim/os/supervisor/code/code_table.h"
#include "sim/os/supervisor/code/emulation.h"
#include "sim/os/supervisor/trace/code_mappings.h"
#include "sim/os/supervisor/trace/tracee.h"

namespace seedbed::guest {

struct HotSpotLayout;
struct OwnFunctions;
class ScriptFunctions;

class Breakpoints {
 public:
  struct StallSite {
    enum State : uint8_t {
      kArmed,    // it holds its breakpoint
      kLifted,   // it has its own byte, while the thread that has hit it takes one step
      kResting,  // it has its own byte until `since`
    };

    uint32_t index = 0;   // in the table
    uint16_t visits = 0;  // since it was armed
    uint8_t rests = 0;
    State state = kArmed;
    Duration since{};  // the end of its last rest
  };

  struct Module {
    CodeMapping mapping;
    std::string name;                        // of the file, without its folder
    std::shared_ptr<const CodeTable> table;  // null: it has no breakpoints
    std::vector<StallSite> stall_sites;      // by index
    std::span<bool> reached;                 // see BlockWatcher; may be empty
    // Unless null, it has no stall sites yet, but breakpoints at these starts of its table.
    const std::vector<uint32_t>* awaited = nullptr;
    std::span<const uint32_t> watched = {};  // further sites, whose first hit goes to the TestGate
    // For the FunctionWatch. Unless null, the module has a table.
    std::shared_ptr<const OwnFunctions> functions = nullptr;
    std::set<uint32_t> entries = {};  // the indices of the sites that have breakpoints for it
    uint64_t round_of_entries = 0;
  };

  struct Hit {
    Address address = 0;
    const Module* module = nullptr;
    const CodeSite* code = nullptr;
    StallSite* site = nullptr;  // null unless it is an armed stall site
  };

  // Sets the breakpoints of mappings that are new. `select` completes a Module that has a mapping.
  // Returns false if the host refuses writes to code.
  bool scan(const Tracee& tracee, const std::function<void(Module&)>& select);
  // Removes the breakpoints of the modules that overlap a range. scan() sees them as new unless
  // the program has the right to change them.
  enum class Reason { kReplaced, kMayChange };
  void remove(const Tracee& tracee, Address begin, uint64_t size, Reason reason);

  // Gives each module with `functions` the entries that `select` returns, unless it has those of
  // that round.
  void set_entries(const Tracee& tracee, uint64_t round,
                   const std::function<std::set<uint32_t>(const OwnFunctions&)>& select);
  static bool is_entry(const Hit& hit);
  // The site is an entry no longer, but keeps its breakpoint.
  void forget_entry(const Hit& hit);

  // The site at `address`, whose block has now run. The table decides, so that a breakpoint is also
  // recognised if the program has saved it and written it back.
  std::optional<Hit> hit_at(Address address);
  // Executes the instruction of an armed site in place of the thread that has hit it. Returns false
  // if the thread must do that itself.
  bool emulate(Tracee& tracee, const Hit& hit);
  // These write the site's own byte, and the breakpoint. A stall site that is lifted must be
  // restored or rest before any other thread runs.
  static void lift(const Tracee& tracee, const Hit& hit);
  static void restore(const Tracee& tracee, const Hit& hit);

  // Leaves a lifted site without a breakpoint, for longer each time.
  void rest(const Hit& hit, Duration now);
  // Arms up to `count` sites whose rest is over. Returns their number.
  int64_t wake(const Tracee& tracee, Duration now, int64_t count);

  bool is_empty() const;

  bool needs_scan = true;
  bool has_stall_sites = false;  // as of the last scan
  bool is_shared = false;        // with another thread or, in part, another process
  bool generates_code = false;
  std::shared_ptr<const HotSpotLayout> jvm;  // null unless JavaStalls has recognised one
  Address java_loader = 0;  // of the program's class that has last started a thread
  // The paths of the files of Java classes that it has opened, each backwards.
  std::set<std::string> class_files;
  std::optional<bool> is_go_test;   // known once its threads may stall
  bool awaits_go_test = false;      // it has yet to reach one of the `test_starts`
  bool may_be_initializing = true;  // it cannot have passed a start of concurrency unseen
  // The functions of its Java or Python, as they were last read; may be null.
  std::shared_ptr<const ScriptFunctions> script;
  Duration next_reading_of_script{};  // if a function is missing
  int readings_of_script = 0;

 private:
  std::optional<Hit> find(Address address);

  std::vector<Module> modules_;
  std::multimap<Duration, Address> resting_;             // by the end of the rest
  std::map<Address, EmulatedInstruction> instructions_;  // of the stall sites that were hit
};

}  // namespace seedbed::guest
