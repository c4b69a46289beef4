#include "tools/cli/common/safe_output.h"

#include <sys/poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <new>
#include <utility>

#include "sim/core/arena/arena.h"
#include "sim/driver/files/output_file.h"
#include "sim/history/printable.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed {
namespace {

// What Terminal::paint(), Ink and `learn watch` write.
constexpr std::string_view kColourSequences[] = {
    "\x1b[0m",    "\x1b[1m",    "\x1b[2m",    "\x1b[1;31m", "\x1b[1;32m",
    "\x1b[1;33m", "\x1b[31;1m", "\x1b[32;1m", "\x1b[33;1m", "\x1b[H\x1b[2J"};
constexpr std::string_view kProgressSequences[] = {"\r", "\x1b[K"};

constexpr size_t kLeastBufferBytes = 1024;  // every buffer of stdio is a multiple

// True if more bytes could make `text` one UTF-8 character.
bool is_incomplete_character(std::string_view text) {
  const auto continues = [](char c) { return (static_cast<unsigned char>(c) & 0xc0u) == 0x80u; };
  return text.size() < 4 && static_cast<unsigned char>(text.front()) >= 0xc2 &&
         std::all_of(text.begin() + 1, text.end(), continues);
}

bool write_to_descriptor(int descriptor, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = write(descriptor, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return false;
    bytes.remove_prefix(static_cast<size_t>(written));
  }
  return true;
}

}  // namespace

ControlFilter::ControlFilter(const Terminal& terminal) : allowed_{"\n", "\t"} {
  if (terminal.colour) {
    allowed_.insert(allowed_.end(), std::begin(kColourSequences), std::end(kColourSequences));
  }
  if (terminal.moving_progress) {
    allowed_.insert(allowed_.end(), std::begin(kProgressSequences), std::end(kProgressSequences));
  }
}

std::string ControlFilter::filter(std::string_view piece, bool last) {
  const std::string text = std::exchange(held_, {}).append(piece);
  std::string result;
  std::string_view rest = text;
  while (!rest.empty()) {
    const Utf8Character character = decode_utf8(rest);
    size_t passing = is_printable(character) ? character.size : 0;
    bool incomplete = !character.valid && is_incomplete_character(rest);
    for (size_t i = 0; passing == 0 && i < allowed_.size(); ++i) {
      if (rest.starts_with(allowed_[i])) passing = allowed_[i].size();
      incomplete = incomplete || allowed_[i].starts_with(rest);
    }
    if (passing > 0) {
      result += rest.substr(0, passing);
      rest.remove_prefix(passing);
    } else if (incomplete && !last) {
      break;
    } else {
      result += printable(rest.substr(0, character.size));
      rest.remove_prefix(character.size);
    }
  }
  held_ = rest;
  return result;
}

// Stands in for the stream that `variable` (&stdout or &stderr) points to.
class SafeOutput::Stream {
 public:
  Stream(std::FILE** variable, int buffering, const Terminal& terminal)
      : variable_(variable),
        original_(*variable),
        descriptor_(fileno(original_)),
        filter_(terminal) {
    std::FILE* filtered = fopencookie(this, "w", {.write = on_write});
    if (filtered == nullptr) throw std::bad_alloc();
    std::setvbuf(filtered, nullptr, buffering, BUFSIZ);
    std::fflush(original_);
    *variable_ = filtered;
  }
  ~Stream() {
    std::fclose(std::exchange(*variable_, original_));
    pass_on("", true);
  }
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

 private:
  // Returns 0 on an error, as fopencookie(3) asks.
  static ssize_t on_write(void* cookie, const char* bytes, size_t size) {
    const bool written = static_cast<Stream*>(cookie)->pass_on({bytes, size}, false);
    return written ? static_cast<ssize_t>(size) : 0;
  }

  bool pass_on(std::string_view piece, bool last) noexcept {
    const RunArena::Outside outside;  // the code under test may print during a run
    try {
      std::string text = std::exchange(unfinished_line_, {}).append(piece);
      // A full buffer may end within a secret.
      if (const size_t end = text.rfind('\n');
          !last && piece.size() % kLeastBufferBytes == 0 && end != std::string::npos) {
        unfinished_line_ = text.substr(end + 1);
        text.resize(end + 1);
      }
      return write_to_descriptor(descriptor_, filter_.filter(masked(std::move(text)), last));
    } catch (const std::bad_alloc&) {
      return false;
    }
  }

  std::FILE** variable_;
  std::FILE* original_;
  int descriptor_;
  ControlFilter filter_;
  std::string unfinished_line_;
};

SafeOutput::SafeOutput(const Terminal& terminal)
    : results_(std::make_unique<Stream>(&stdout, isatty(STDOUT_FILENO) != 0 ? _IOLBF : _IOFBF,
                                        Terminal{.colour = terminal.colour})),
      errors_(std::make_unique<Stream>(&stderr, _IONBF, terminal)) {}

SafeOutput::~SafeOutput() = default;

void print_file_content(std::string_view bytes) {
  std::string filtered;
  if (isatty(STDOUT_FILENO) != 0) {
    filtered = ControlFilter(Terminal{}).filter(bytes, true);
    bytes = filtered;
  }
  if (std::fflush(stdout) != 0 || !write_to_descriptor(STDOUT_FILENO, bytes)) {
    throw OutputError("the results could not be written to stdout");
  }
}

bool pass_output_on(int descriptor, std::string_view bytes) {
  std::fflush(stderr);
  while (!bytes.empty()) {
    const ssize_t written = ::write(descriptor, bytes.data(), bytes.size());
    if (written >= 0) {
      bytes.remove_prefix(static_cast<size_t>(written));
    } else if (errno == EAGAIN) {
      pollfd writable{.fd = descriptor, .events = POLLOUT, .revents = 0};
      ::poll(&writable, 1, -1);
    } else if (errno != EINTR) {
      return false;
    }
  }
  return true;
}

}  // namespace seedbed
