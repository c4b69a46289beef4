// RESP 2 and 3, the protocol of Redis, with inline commands and the snapshot that a primary sends
// to its replica. A unit is a simple value, or the header of an aggregate.
#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <utility>
#include <vector>

#include "sim/core/strings.h"
#include "sim/programs/network/traffic/byte_text.h"
#include "sim/programs/network/traffic/decoder.h"

namespace seedbed::programs::traffic {
namespace {

constexpr size_t kMaxRespDepth = 32;
constexpr int64_t kMaxRespLength = int64_t{1} << 40;
constexpr std::string_view kSnapshotText = "(snapshot)";

// -1 stands for null.
std::optional<int64_t> resp_length(std::string_view digits) {
  int64_t value = 0;
  const char* end = digits.data() + digits.size();
  const auto [stop, error] = std::from_chars(digits.data(), end, value);
  const bool is_valid = error == std::errc() && stop == end;
  return is_valid && value >= -1 && value <= kMaxRespLength ? std::optional(value) : std::nullopt;
}

// Builds the text of one command or reply from its values.
class RespValue {
 public:
  explicit RespValue(Side side) : side_(side) {}

  size_t depth() const { return open_.size(); }

  // Begins an aggregate of `count` values, which is positive.
  void open(char type, int64_t count) { open_.push_back({.type = type, .count = count}); }

  // Returns the whole text if `value` is the last one; else nothing.
  std::string add(std::string value) {
    while (!open_.empty()) {
      Aggregate& inner = open_.back();
      const bool is_command = side_ == Side::kClient && open_.size() == 1;
      const bool is_pairs = inner.type == '%' || inner.type == '|';
      if (is_command) hide_password(inner, value);
      append_item(inner.text,
                  is_command                        ? " "
                  : is_pairs && inner.seen % 2 == 1 ? ": "
                                                    : ", ",
                  value);
      if (++inner.seen < inner.count) return "";
      value = is_command ? inner.text : is_pairs ? "{" + inner.text + "}" : "[" + inner.text + "]";
      const char type = inner.type;
      open_.pop_back();
      if (type == '|') return "";  // attributes precede a value, and do not count as one
      if (type == '>') value.insert(0, "push ");
    }
    return value;
  }

 private:
  struct Aggregate {
    char type = '*';
    int64_t count = 0;
    int64_t seen = 0;
    std::string text;
    std::string command;  // in lower case
    bool is_secret = false;
  };

  // AUTH is a command, and an option of HELLO and MIGRATE.
  static void hide_password(Aggregate& command, std::string& word) {
    const std::string lower = ascii_lower(word);
    if (command.is_secret) word = "(hidden)";
    if (command.seen == 0) command.command = lower;
    const bool takes_password =
        command.command == "auth" || command.command == "hello" || command.command == "migrate";
    if (takes_password && (lower == "auth" || lower == "auth2")) command.is_secret = true;
  }

  Side side_;
  std::vector<Aggregate> open_;
};

class RespDecoder final : public Decoder {
 public:
  explicit RespDecoder(bool is_standard_port) : is_known_(is_standard_port) {}

  std::string_view name() const override { return "Redis"; }
  bool answers_in_order() const override { return true; }

  Unit read(Side from, std::string_view bytes) override {
    if (from == Side::kServer && !snapshot_mark_.empty()) return read_until_mark(bytes);
    if (!is_known_ && (from == Side::kServer || bytes.front() != '*')) return Unit::invalid();
    const size_t end = bytes.find('\n');
    if (end == std::string_view::npos) return Unit::incomplete();
    std::string_view line = bytes.substr(0, end);
    if (line.ends_with('\r')) line.remove_suffix(1);
    RespValue& value = values_[static_cast<size_t>(from)];
    Unit unit{.size = end + 1};
    if (line.empty()) return value.depth() == 0 ? unit : Unit::invalid();  // a sign of life
    if (from == Side::kClient && value.depth() == 0 && line.front() != '*') {
      unit.text = inline_command(line);
      return unit;
    }
    if (from == Side::kServer && expects_snapshot_) return read_snapshot(line, unit.size);
    is_known_ = true;
    switch (line.front()) {
      case '$':
      case '=':
      case '!': return read_string(from, line, unit.size, bytes);
      case '*':
      case '~':
      case '>':
      case '%':
      case '|': return read_aggregate(value, line, unit.size);
      case '+':
      case ':':
      case ',':
      case '(': unit.text = value.add(line.size() > 1 ? field_text(line.substr(1)) : "\"\""); break;
      case '-': unit.text = value.add("error: " + field_text(line.substr(1))); break;
      case '#': unit.text = value.add(line == "#t" ? "true" : "false"); break;
      case '_': unit.text = value.add("nil"); break;
      default: return Unit::invalid();
    }
    if (from == Side::kServer && line.starts_with("+FULLRESYNC ")) expects_snapshot_ = true;
    return unit;
  }

 private:
  static std::string inline_command(std::string_view line) {
    const std::vector<std::string> words = split_words(line, " ");
    RespValue command(Side::kClient);
    if (!words.empty()) command.open('*', std::ssize(words));
    std::string text;
    for (const std::string_view word : words) text = command.add(field_text(word));
    return text;
  }

  Unit read_string(Side from, std::string_view line, size_t header_size, std::string_view bytes) {
    RespValue& value = values_[static_cast<size_t>(from)];
    const std::optional<int64_t> length = resp_length(line.substr(1));
    if (!length) return Unit::invalid();
    if (*length < 0) return {.size = header_size, .text = value.add("nil")};
    const uint64_t size = header_size + *length + 2;
    if (!holds_unit(bytes, size)) return Unit::incomplete();
    if (size <= bytes.size() && bytes.substr(size - 2, 2) != "\r\n") return Unit::invalid();
    std::string text = field_text(bytes.substr(header_size, *length), *length);
    const bool is_word = !text.empty() && text.find(' ') == std::string::npos;
    if (line.front() == '!') {
      text.insert(0, "error: ");
    } else if (from == Side::kServer || !is_word) {
      text = '"' + text + '"';
    }
    return {.size = size, .text = value.add(std::move(text))};
  }

  static Unit read_aggregate(RespValue& value, std::string_view line, size_t size) {
    const char type = line.front();
    const bool is_pairs = type == '%' || type == '|';
    const std::optional<int64_t> count = resp_length(line.substr(1));
    if (!count || value.depth() == kMaxRespDepth) return Unit::invalid();
    if (*count > 0) value.open(type, is_pairs ? 2 * *count : *count);
    if (*count > 0 || type == '|') return {.size = size};
    return {.size = size, .text = value.add(*count < 0 ? "nil" : is_pairs ? "{}" : "[]")};
  }

  // "$LENGTH" precedes a snapshot without a final CRLF. "$EOF:MARK" precedes one that ends in MARK.
  Unit read_snapshot(std::string_view line, size_t size) {
    constexpr std::string_view kMarked = "$EOF:";
    constexpr size_t kMarkBytes = 40;
    expects_snapshot_ = false;
    if (line.starts_with(kMarked) && line.size() == kMarked.size() + kMarkBytes) {
      snapshot_mark_ = line.substr(kMarked.size());
      return {.size = size};
    }
    const int64_t length = resp_length(line.substr(1)).value_or(-1);
    if (line.front() != '$' || length < 0) return Unit::invalid();
    return {.size = size + length, .text = std::string(kSnapshotText)};
  }

  Unit read_until_mark(std::string_view bytes) {
    const size_t mark_size = snapshot_mark_.size();
    const size_t found = bytes.find(snapshot_mark_);
    if (found == std::string_view::npos)
      return bytes.size() > mark_size ? Unit{.size = bytes.size() - mark_size} : Unit::incomplete();
    snapshot_mark_.clear();
    return {.size = found + mark_size, .text = std::string(kSnapshotText)};
  }

  bool is_known_;  // the connection is taken for RESP
  std::array<RespValue, 2> values_{RespValue(Side::kClient), RespValue(Side::kServer)};
  bool expects_snapshot_ = false;
  std::string snapshot_mark_;
};

}  // namespace

std::unique_ptr<Decoder> make_resp_decoder(uint16_t server_port) {
  constexpr uint16_t kServerPort = 6379;
  constexpr uint16_t kSentinelPort = 26379;
  return std::make_unique<RespDecoder>(server_port == kServerPort || server_port == kSentinelPort);
}

}  // namespace seedbed::programs::traffic
