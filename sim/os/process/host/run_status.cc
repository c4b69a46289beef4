#include "sim/os/process/host/run_status.h"

#include <sys/mman.h>

#include <cerrno>
#include <system_error>
#include <utility>

namespace seedbed {
namespace {

constexpr size_t kStatusLineBytes = 256;  // the last one stays zero

}  // namespace

RunStatus::RunStatus(std::function<void(std::string_view)> on_change)
    : on_change_(std::move(on_change)),
      line_(static_cast<char*>(mmap(nullptr, kStatusLineBytes, PROT_READ | PROT_WRITE,
                                    MAP_SHARED | MAP_ANONYMOUS, -1, 0))) {
  if (line_ == MAP_FAILED)
    throw std::system_error(errno, std::generic_category(), "no memory for the progress of a run");
}

RunStatus::~RunStatus() { munmap(line_, kStatusLineBytes); }

void RunStatus::set(std::string_view text) {
  line_[text.copy(line_, kStatusLineBytes - 1)] = '\0';
  if (on_change_) on_change_(text);
}

std::string RunStatus::text() const { return line_; }

}  // namespace seedbed
