#include "sim/os/supervisor/strace/call_text.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/uio.h>

#include <algorithm>
#include <vector>

#include "sim/core/join.h"
#include "sim/os/supervisor/catalogue/catalogue.h"
#include "sim/os/supervisor/strace/constants.h"

namespace seedbed::guest {
namespace {

constexpr uint64_t kShownBufferBytes = 64;
constexpr uint64_t kShownStringBytes = 256;
constexpr uint64_t kShownElements = 12;
constexpr int64_t kLargestErrno = 4095;

std::string shown_pointer(Address address) {
  return address == 0 ? "NULL" : fmt::format("{:#x}", address);
}

// Replaces the first run of zero groups by "::".
std::string shown_ipv6(const in6_addr& address) {
  std::string text = ":";
  for (const uint16_t group : address.s6_addr16) text += fmt::format("{:x}:", ntohs(group));
  if (const size_t zeros = text.find(":0:0:"); zeros != std::string::npos) {
    while (text.compare(zeros, 3, ":0:") == 0) text.erase(zeros, 2);
    text.insert(zeros, 1, ':');
  }
  if (!text.starts_with("::")) text.erase(0, 1);
  if (!text.ends_with("::")) text.pop_back();
  return text;
}

class CallPrinter {
 public:
  explicit CallPrinter(const Tracee& tracee) : tracee_(tracee), call_(tracee.registers().call()) {
    const CallDeclaration* const declared = find_declaration(call_.number);
    name_ =
        declared == nullptr ? fmt::format("call_{}", call_.number) : std::string(declared->name);
    kinds_ = declared == nullptr ? "xxxxxx" : declared->arguments;
    while (inputs_ < kinds_.size() && kinds_[inputs_] >= 'a') ++inputs_;
  }

  std::string at_entry() const { return name_ + "(" + arguments(0, inputs_); }

  std::string at_exit(int64_t result) {
    result_ = result;
    const std::string text = arguments(inputs_, kinds_.size()) + ") = ";
    if (result < 0 && result >= -kLargestErrno)
      return text + "-1 " + errno_text(static_cast<int>(-result));
    return text +
           (name_ == "mmap" || name_ == "shmat" ? shown_pointer(result) : std::to_string(result));
  }

 private:
  std::string arguments(size_t begin, size_t end) const {
    std::string text;
    for (size_t i = begin; i < end; ++i) {
      if (i > 0) text += ", ";
      const bool is_unfilled = kinds_[i] < 'a' && result_ < 0;
      try {
        text += is_unfilled ? shown_pointer(call_.arguments[i]) : argument(i);
      } catch (const CallError&) {
        text += shown_pointer(call_.arguments[i]);
      }
    }
    return text;
  }

  // This function and those below throw CallError for memory that cannot be read.
  std::string argument(size_t index) const {
    using Kind = ArgumentKind;
    const uint64_t value = call_.arguments[index];
    const uint64_t next = index + 1 < kinds_.size() ? call_.arguments[index + 1] : 0;
    const int integer = static_cast<int>(value);
    switch (const auto kind = static_cast<Kind>(kinds_[index])) {
      case Kind::kInt: return std::to_string(integer);
      case Kind::kLong: return std::to_string(static_cast<int64_t>(value));
      case Kind::kHex: return value == 0 ? "0" : shown_pointer(value);
      case Kind::kPointer: return shown_pointer(value);
      case Kind::kDescriptor: return integer == AT_FDCWD ? "AT_FDCWD" : std::to_string(integer);
      case Kind::kMode: return fmt::format("{:#o}", static_cast<uint16_t>(value));
      case Kind::kString: return string(value);
      case Kind::kStrings: return strings(value);
      case Kind::kBuffer: return buffer(value, next);
      case Kind::kFilledBuffer: return buffer(value, std::min<uint64_t>(next, result_));
      case Kind::kVector: return buffers(value, next, UINT64_MAX);
      case Kind::kFilledVector: return buffers(value, next, result_);
      case Kind::kMessage: return message(read<msghdr>(value), UINT64_MAX);
      case Kind::kFilledMessage: return message(read<msghdr>(value), result_);
      case Kind::kAddress: return socket_address(value, static_cast<socklen_t>(next));
      case Kind::kFilledAddress: return socket_address(value, read<socklen_t>(next));
      case Kind::kFilledPair:
        return fmt::format("[{}, {}]", read<int>(value), read<int>(value + sizeof(int)));
      case Kind::kTimespec: {
        const auto time = read<timespec>(value);
        return fmt::format("{}.{:09}s", time.tv_sec, time.tv_nsec);
      }
      default: return constant_text(kind, integer);
    }
  }

  template <class T>
  T read(Address address) const {
    T value{};
    tracee_.read(address, &value, sizeof(value));
    return value;
  }

  std::string buffer(Address address, uint64_t size, uint64_t limit = kShownBufferBytes) const {
    std::string bytes(std::min(size, limit), '\0');
    tracee_.read(address, bytes.data(), bytes.size());
    return fmt::format("\"{}\"{}", escape_bytes(bytes), size > limit ? "..." : "");
  }

  std::string string(Address address) const {
    return buffer(address, tracee_.read_available(address, kShownStringBytes + 1).find('\0'),
                  kShownStringBytes);
  }

  std::string strings(Address array) const {
    std::vector<std::string> items;
    for (; items.size() <= kShownElements && read<Address>(array) != 0; array += sizeof(Address))
      items.push_back(items.size() == kShownElements ? "..." : string(read<Address>(array)));
    return fmt::format("[{}]", join_with(items, ", "));
  }

  // The first `bytes` in an array of `count` iovecs.
  std::string buffers(Address array, uint64_t count, uint64_t bytes) const {
    std::vector<std::string> items;
    for (uint64_t i = 0; i < count && i <= kShownElements && bytes > 0; ++i) {
      const auto part = read<iovec>(array + i * sizeof(iovec));
      const uint64_t size = std::min<uint64_t>(part.iov_len, bytes);
      items.push_back(i == kShownElements ? "..."
                                          : buffer(reinterpret_cast<Address>(part.iov_base), size));
      bytes -= size;
    }
    return fmt::format("[{}]", join_with(items, ", "));
  }

  std::string message(const msghdr& header, uint64_t bytes) const {
    return fmt::format(
        "{{{}, {}}}",
        socket_address(reinterpret_cast<Address>(header.msg_name), header.msg_namelen),
        buffers(reinterpret_cast<Address>(header.msg_iov), header.msg_iovlen, bytes));
  }

  std::string socket_address(Address address, socklen_t size) const {
    if (address == 0 || size < sizeof(sa_family_t)) return shown_pointer(address);
    const auto family = read<sa_family_t>(address);
    if (family == AF_INET) {
      const auto socket = read<sockaddr_in>(address);
      const uint32_t host = ntohl(socket.sin_addr.s_addr);
      return fmt::format("{}.{}.{}.{}:{}", host >> 24, (host >> 16) & 255, (host >> 8) & 255,
                         host & 255, ntohs(socket.sin_port));
    }
    if (family == AF_INET6) {
      const auto socket = read<sockaddr_in6>(address);
      return fmt::format("[{}]:{}", shown_ipv6(socket.sin6_addr), ntohs(socket.sin6_port));
    }
    if (family != AF_UNIX || size == sizeof(family))
      return constant_text(ArgumentKind::kFamily, family);
    const Address path = address + sizeof(family);
    return read<char>(path) == 0 ? buffer(path, size - sizeof(family)) : string(path);
  }

  const Tracee& tracee_;
  SystemCall call_;
  std::string name_;
  std::string_view kinds_;
  size_t inputs_ = 0;  // the arguments before the first that the call fills
  int64_t result_ = 0;
};

}  // namespace

std::string call_text_at_entry(const Tracee& tracee) { return CallPrinter(tracee).at_entry(); }

std::string call_text_at_exit(const Tracee& tracee, int64_t result) {
  return CallPrinter(tracee).at_exit(result);
}

std::string escape_bytes(std::string_view bytes) {
  constexpr std::string_view kSpecial("\0\n\r\t\"\\", 6);
  constexpr std::string_view kLetters = "0nrt\"\\";
  std::string text;
  for (const char byte : bytes) {
    if (const size_t special = kSpecial.find(byte); special != std::string_view::npos) {
      text += {'\\', kLetters[special]};
    } else if (byte >= ' ' && byte <= '~') {
      text += byte;
    } else {
      text += fmt::format("\\x{:02x}", static_cast<uint8_t>(byte));
    }
  }
  return text;
}

}  // namespace seedbed::guest
