// HostView: the files and variables that users' programs get from the machine. As a rule they are
// this machine's. A bundle (sim/os/image/bundle.h) replaces them by those of another one.
//
//   if (S_ISREG(host_view().mode_of(path))) read(host_view().content_of(path));
//
// Within a run, the caller must hold a ChildDoor.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "sim/os/process/host/program_inputs.h"
#include "sim/os/process/variables.h"

namespace seedbed {

enum class HostUse : uint8_t {
  kName,     // a look at the entry itself, which may be absent
  kTarget,   // the same, through a final symbolic link
  kEntries,  // the listing of a folder
  kContent,
  kProgram,  // an execution, which also needs the interpreter or the loader
};
using HostUses = std::set<std::pair<std::string, HostUse>>;  // with absolute paths

class HostView {
 public:
  virtual ~HostView() = default;

  // These follow symbolic links. A relative path counts from the working directory.
  virtual std::optional<std::string> canonical(const std::string& path) const;
  virtual mode_t mode_of(const std::string& path) const;  // 0 if there is no such file
  virtual bool is_executable(const std::string& path) const;
  // The file of this machine that has the bytes; empty if the view lacks them.
  virtual std::string content_of(const std::string& path) const;
  // Stops after more than `limit` names.
  virtual std::vector<std::string> names_in(const std::string& folder, size_t limit,
                                            std::error_code& error) const;

  // Differs between views that have different files. It is 0 for those of this machine.
  virtual uint64_t key_of_files() const { return 0; }
  virtual bool is_packed() const { return false; }
  // True if no program may look at files behind the supervisor's back, or come from a cache.
  bool needs_supervisor() const { return is_packed() || uses != nullptr; }

  // What programs inherit.
  Variables variables() const;

  void note(const std::string& path, HostUse use) const {
    if (uses != nullptr) add_use(path, use);
  }

  std::optional<Variables> given_variables;  // instead of those of this process
  std::string ready_scenarios;  // the canonical folder of Seedbed's own scenarios; may be empty
  HostUses* uses = nullptr;     // collects what a bundle must hold

 private:
  void add_use(const std::string& path, HostUse use) const;
};

// The view of the innermost ProgramScope.
const HostView& host_view();
// This machine's own view. A program sets its `ready_scenarios` once, at its start.
HostView& view_of_machine();
// Gives the programs `view`, which must not change afterwards.
void use_host(std::shared_ptr<const HostView> view, ProgramInputs& inputs);

}  // namespace seedbed
