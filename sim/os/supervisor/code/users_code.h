// Tells the user's own functions in a Go program from those of Go and of other modules.
//
//   if (find_range(users_go_code_in("./shop"), site.offset) != nullptr) ...
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/code/address_range.h"

namespace seedbed::guest {

// Ranges of offsets in the host's file at `path`, in order. Empty unless it is a Go program.
std::vector<code::AddressRange> users_go_code_in(const std::string& path);

namespace code {

class GoTable;

// Tells where the source files of a Go program come from.
class GoOrigins {
 public:
  enum class Origin { kMainModule, kOtherModule, kGo };

  // `go` must outlive this object.
  explicit GoOrigins(const GoTable& go);
  // Assembly and generated code count as Go's.
  Origin of(std::string_view file) const;

 private:
  std::string_view main_;  // the file of main.main, or of a test
  std::string_view root_;  // the folder of Go's own files
};

}  // namespace code
}  // namespace seedbed::guest
