// The table of system calls. Each family has a file in this folder, and lists its handlers by the
// kernel's names, so that none depends on the processor. Calls that never reach the supervisor are
// in trace/filter.cc. catalogue/catalogue.cc declares the calls of both tables.
#pragma once

#include <string_view>
#include <vector>

#include "sim/os/supervisor/call.h"

namespace seedbed::guest {

struct Handler {
  std::string_view name;
  Outcome (*handle)(const Call& call);
};
using Family = std::vector<Handler>;

Family asynchronous_io_calls();
Family attribute_calls();
Family clock_calls();
Family descriptor_calls();
Family directory_calls();
Family entropy_calls();
Family epoll_calls();
Family exec_calls();
Family extended_attribute_calls();
Family file_calls();
Family futex_calls();
Family io_calls();
Family lock_calls();
Family machine_calls();
Family mapping_calls();
Family metadata_calls();
Family name_calls();
Family pipe_calls();
Family poll_calls();
Family prctl_calls();
Family process_calls();
Family scheduling_calls();
Family shared_memory_calls();
Family signal_calls();
Family socket_calls();
Family socket_io_calls();
Family socket_option_calls();
Family splice_calls();
Family sync_calls();
Family timer_calls();
Family user_calls();
Family wait_calls();
Family watch_calls();
// All of the families above.
std::vector<Family> common_families();

// Handles the call at which `thread` is stopped. Afterwards it is ready, waiting or finished. A
// call without a handler fails with ENOSYS, and is reported to the Port.
void handle_call(Kernel& kernel, Thread& thread);

}  // namespace seedbed::guest
