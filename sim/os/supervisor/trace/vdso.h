// Vdso: the memory that the supervisor shares with all processes of one program. It replaces the
// kernel's vDSO, so that a program reads its virtual clock without a system call.
//
//   page 0     an ELF library with clock_gettime, gettimeofday and time
//   page 1     the ClockPage
//   pages 2-3  scratch space for the arguments of calls that the supervisor makes in the program
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "sim/core/time.h"
#include "sim/os/supervisor/trace/arch.h"

namespace seedbed::guest {

inline constexpr size_t kPageBytes = 4096;
inline constexpr size_t kVdsoBytes = 4 * kPageBytes;
inline constexpr Address kVdsoAddress = 0x6000'0000'0000;
inline constexpr Address kClockPageAddress = kVdsoAddress + kPageBytes;
// Each process holds the shared memory at this descriptor, so that it can be mapped after execve.
inline constexpr int kVdsoDescriptor = 1023;
// Each reading advances the clock, so that a loop that waits for a certain time ends.
inline constexpr Duration kClockReadCost{200};

// A program may repeat a loop until two readings show that it has taken measurable time. So every
// so many readings, one takes longer.
inline constexpr int64_t kReadingsPerSlowOne = 5;
inline constexpr Duration kDelayOfSlowReading{1000};

struct ClockPage {
  // The code of the vDSO does the same.
  void pay_for_reading() {
    monotonic += kClockReadCost;
    if (--until_slow_reading > 0) return;
    until_slow_reading = kReadingsPerSlowOne;
    monotonic += kDelayOfSlowReading;
  }

  Duration monotonic{};
  Duration wall_offset{};  // the time of day minus `monotonic`
  int64_t reads_left = 0;  // further readings make a system call
  int64_t until_slow_reading = kReadingsPerSlowOne;
};

class Vdso {
 public:
  // Throws std::system_error.
  Vdso();
  // The same memory as that of the Vdso with this descriptor().
  explicit Vdso(int other_descriptor);
  ~Vdso();
  Vdso(const Vdso&) = delete;
  Vdso& operator=(const Vdso&) = delete;

  int descriptor() const { return descriptor_; }
  ClockPage& clock() const { return *reinterpret_cast<ClockPage*>(memory_ + kPageBytes); }
  // Copies `text` and a terminating zero into the scratch space. Returns its address in the
  // program.
  Address stage(std::string_view text);

 private:
  void map();

  int descriptor_ = -1;
  char* memory_ = nullptr;
};

}  // namespace seedbed::guest
