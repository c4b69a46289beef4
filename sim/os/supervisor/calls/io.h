// The buffers of a program's reads and writes.
#pragma once

#include <sys/uio.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/call.h"
#include "sim/os/supervisor/files/open_file.h"

namespace seedbed::guest {

// Linux cuts a longer transfer short.
inline constexpr size_t kMaxTransferBytes = 0x7ffff000;
// The flags of pwritev2(2) that are simulated.
inline constexpr uint32_t kTransferFlags = RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_APPEND;

// An iovec in the memory of the program.
struct Buffer {
  Address address = 0;
  size_t size = 0;
};
using Buffers = std::vector<Buffer>;

Buffers read_buffers(const Call& call, Address address, size_t count);

// The size of `buffers`, up to what one call transfers.
size_t total_size(const Buffers& buffers);
// The first `max_bytes` of `buffers`.
std::string gather(const Call& call, const Buffers& buffers, size_t max_bytes = ~size_t{0});
// Writes `bytes` into `buffers`, behind their first `offset` bytes.
void scatter(const Call& call, const Buffers& buffers, std::string_view bytes, size_t offset = 0);

// The descriptor is the call's first argument.
Outcome read_descriptor(const Call& call, const Buffers& buffers, Start start = std::nullopt);
Outcome write_descriptor(const Call& call, const Buffers& buffers, Start start = std::nullopt,
                         int flags = 0);
// The same for a file, which needs no descriptor.
Outcome read_open_file(const Call& call, const std::shared_ptr<OpenFile>& file,
                       const Buffers& buffers, Start start);
Outcome write_open_file(const Call& call, const std::shared_ptr<OpenFile>& file,
                        const Buffers& buffers, Start start, int flags);

}  // namespace seedbed::guest
