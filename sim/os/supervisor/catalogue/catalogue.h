// The catalogue declares how far the supervisor supports each system call of Linux 6.17 on x86-64.
// `seedbed list syscalls`, --strace and docs/reference/syscalls.md come from it, and
// tests/programs/guest/table_test.cc compares it with the handlers and the filter.
//
//   find_declaration(316)->note   // "no RENAME_EXCHANGE ..."
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace seedbed::guest {

enum class CallSupport { kSupported, kPartial, kUnsupported };
std::string_view name_of_support(CallSupport support);

enum class ArgumentKind : char {
  kInt = 'i',
  kLong = 'n',
  kHex = 'x',  // flags without names
  kPointer = 'p',
  kDescriptor = 'd',  // or AT_FDCWD
  kString = 's',
  kStrings = 'l',  // as argv
  kMode = 'm',
  kSignal = 'k',
  kTimespec = 't',
  kOpenFlags = 'o',
  kDescriptorFlags = 'c',  // O_CLOEXEC and O_NONBLOCK
  kPathFlags = 'f',
  kProtection = 'r',
  kMapFlags = 'q',
  kMessageFlags = 'g',
  kFamily = 'y',
  kSocketType = 'z',
  kWhence = 'w',
  kFcntlCommand = 'j',
  kFutexOperation = 'u',
  kMessage = 'h',  // a msghdr
  // The next argument has the size of these.
  kBuffer = 'b',
  kVector = 'v',
  kAddress = 'a',
  // Capital letters stand for memory that the call fills.
  kFilledBuffer = 'B',
  kFilledVector = 'V',
  kFilledMessage = 'H',
  kFilledAddress = 'A',
  kFilledPair = 'D',  // of descriptors
};

struct CallDeclaration {
  int64_t number = 0;
  std::string_view name;
  std::string_view arguments;  // one ArgumentKind each
  CallSupport support = CallSupport::kUnsupported;
  // How a partial call differs from Linux. An unsupported call has a note if it is not reported.
  std::string_view note = "";
};

// Ordered by number.
std::span<const CallDeclaration> call_declarations();
// Null if no call has that `number`.
const CallDeclaration* find_declaration(int64_t number);

}  // namespace seedbed::guest
