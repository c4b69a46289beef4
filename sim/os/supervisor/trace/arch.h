// Everything about tracing that depends on the processor. arch.cc implements it for x86-64. On any
// other processor is_ported() is false, and nothing else here may be called.
#pragma once

#include <sys/types.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed::guest {

using Address = uint64_t;  // in the memory of a traced process
using Arguments = std::array<uint64_t, 6>;

struct SystemCall {
  int64_t number = 0;
  Arguments arguments{};
};

// The general registers of a stopped thread.
class Registers {
 public:
  // Both return false if the thread is gone.
  bool load(pid_t thread);
  bool store(pid_t thread) const;

  Address instruction_pointer() const;
  void set_instruction_pointer(Address address);
  Address stack_pointer() const;
  bool is_64_bit() const;
  // The general register with that number in DWARF, or the return address column; else 0.
  uint64_t by_dwarf_number(size_t number) const;
  void set_by_dwarf_number(size_t number, uint64_t value);
  uint64_t flags() const;
  void set_flags(uint64_t flags);
  // The base of thread-local storage.
  Address thread_pointer() const;
  bool has_trap_flag() const;
  void clear_trap_flag();

  // These apply to a thread that is stopped in a system call.
  SystemCall call() const;
  int64_t result() const;
  void set_arguments(const Arguments& arguments);
  // At the entry of a call: makes the kernel execute `call` in its place.
  void replace_call(const SystemCall& call);
  // Makes the thread skip or leave its call, and return `result`.
  void finish_call(int64_t result);
  // Makes the thread skip or leave its call, and then execute the same instruction with `call`.
  void repeat_call(const SystemCall& call);

  // If `code`, the bytes at the instruction pointer, reads the time stamp counter, executes that
  // instruction with the value `counter`, and returns true.
  bool emulate_counter_reading(std::string_view code, uint64_t counter);

  uint64_t hash() const;

 private:
  std::array<uint64_t, 34> words_{};
};

namespace arch {

bool is_ported();
// The value of `seccomp_data::arch` for native system calls.
uint32_t audit_architecture();

// The kernel's name of a system call; empty if the number is unknown.
std::string_view call_name(int64_t number);
// CHECK-fails unless a system call has that `name`. Allocates nothing.
int64_t call_number(std::string_view name);
// The machine code that makes a system call.
std::string_view call_instruction();
// The position of `child_tid` among the arguments of clone(2).
size_t clone_child_tid_argument();

// A hash of the floating-point and vector registers of a stopped thread.
uint64_t hash_vector_registers(pid_t thread);
// The lowest 128 bits of a stopped thread's vector register. The setter returns false if it fails.
using VectorRegister = std::array<char, 16>;
VectorRegister vector_register(pid_t thread, size_t number);
bool set_vector_register(pid_t thread, size_t number, const VectorRegister& value);

inline constexpr size_t kDebugRegisters = 4;
// Makes a stopped thread raise SIGTRAP before it executes any of `addresses`, and no others.
bool set_debug_registers(pid_t thread, const std::vector<Address>& addresses);

// Makes reads of the time stamp counter raise SIGSEGV, in this thread and across execve.
void trap_time_stamp_counter(bool traps);
// The same for cpuid, until the next execve. Not every processor supports it.
void trap_cpuid(bool traps);
// The call by which another thread does that.
SystemCall call_that_traps_cpuid();
bool can_trap_cpuid();

struct CpuidResult {
  uint32_t eax = 0, ebx = 0, ecx = 0, edx = 0;
};
CpuidResult host_cpuid(uint32_t leaf, uint32_t subleaf);
// The vendor, family and model of the processor, and a digest of its features.
std::string describe_processor();
// True if `code` has the bytes of rdrand or rdseed. They may also be part of another instruction.
bool has_random_instruction(std::string_view code);

// The functions of the replacement vDSO. They read the ClockPage (vdso.h) that follows their page.
struct VdsoCode {
  struct Function {
    std::string_view name;
    size_t offset = 0;
  };
  std::string_view bytes;
  std::vector<Function> functions;
  std::string_view version;  // of the symbols
  uint16_t machine = 0;      // for the ELF header
};
VdsoCode vdso_code();

}  // namespace arch
}  // namespace seedbed::guest
