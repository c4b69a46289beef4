// The protocol of NATS, with the acknowledgements of JetStream. A unit is a line with its payload.
#include <fmt/format.h>

#include <charconv>
#include <vector>

#include "sim/core/strings.h"
#include "sim/programs/network/traffic/byte_text.h"
#include "sim/programs/network/traffic/decoder.h"

namespace seedbed::programs::traffic {
namespace {

constexpr std::string_view kNatsGreeting = "INFO {";

std::optional<uint32_t> nats_length(const std::string& digits) {
  uint32_t value = 0;
  const char* const end = digits.data() + digits.size();
  const auto [stop, error] = std::from_chars(digits.data(), end, value);
  return error == std::errc() && stop == end ? std::optional(value) : std::nullopt;
}

// The subject of an answer or an acknowledgement is made up, and says nothing.
std::string nats_action(Side from, const std::string& subject) {
  if (subject.starts_with("_INBOX.")) return "answer";
  if (subject.starts_with("$JS.ACK.")) return "acknowledge";
  return (from == Side::kClient ? "publish to " : "deliver from ") + field_text(subject);
}

class NatsDecoder final : public Decoder {
 public:
  std::string_view name() const override { return "NATS"; }
  bool is_duplex() const override { return true; }
  std::optional<uint64_t> executions() const override { return executions_; }

  Unit read(Side from, std::string_view bytes) override {
    if (!is_greeted_ && (from == Side::kClient ||
                         !kNatsGreeting.starts_with(bytes.substr(0, kNatsGreeting.size()))))
      return Unit::invalid();
    const size_t end = bytes.find("\r\n");
    if (end == std::string_view::npos) return Unit::incomplete();
    is_greeted_ = true;
    const std::string_view line = bytes.substr(0, end);
    const std::vector<std::string> words = split_words(line, " \t");
    if (words.empty()) return {.size = end + 2};
    const std::string verb = ascii_lower(words[0]);
    if (verb == "pub" || verb == "msg" || verb == "hpub" || verb == "hmsg")
      return read_message(from, words, bytes.substr(end + 2), end + 2);
    // CONNECT has the password.
    const bool is_shown = verb != "connect" && verb != "info";
    return {.size = end + 2, .text = field_text(is_shown ? line : words[0])};
  }

 private:
  // The last word is the size of the payload, and the one before that of its headers, if any.
  Unit read_message(Side from, const std::vector<std::string>& words, std::string_view rest,
                    size_t line_bytes) {
    if (words.size() < 3) return Unit::invalid();
    const auto total = nats_length(words.back());
    const auto headers = words[0].size() == 4 ? nats_length(words[words.size() - 2]) : 0;
    if (!total || !headers || *headers > *total) return Unit::invalid();
    if (rest.size() < *total + size_t{2} && line_bytes + rest.size() < kMaxUnitBytes)
      return Unit::incomplete();
    std::string text = nats_action(from, words[1]);
    const std::string_view payload = rest.substr(0, *total);
    if (*headers == *total && *total > 0) {
      text += " " + field_text(payload.substr(0, payload.find('\r')));  // a status
    } else if (*headers < payload.size()) {
      text += " " + field_text(payload.substr(*headers), *total - *headers);
    }
    ++executions_;
    return {.size = line_bytes + *total + 2, .text = std::move(text)};
  }

  bool is_greeted_ = false;
  uint64_t executions_ = 0;
};

}  // namespace

std::unique_ptr<Decoder> make_nats_decoder() { return std::make_unique<NatsDecoder>(); }

}  // namespace seedbed::programs::traffic
