#include "protocols/raft/kv/command.h"

#include <fmt/format.h>

#include <limits>

#include "sim/core/codec.h"
#include "sim/core/join.h"

namespace seedbed::raft {
namespace {

// First byte of a command: one of these, or the alternative of KvOperation plus one.
constexpr uint8_t kRegister = 0;
constexpr uint8_t kActivate = 0xfe;
constexpr uint8_t kKeepAlive = 0xff;

// Encodes the absence of a timestamp in a command.
constexpr uint64_t kNoTime = ~uint64_t{0};

// Fills `command` in place: each move of a command visits two variants.
bool take_command(ByteReader& in, Command& command) {
  const uint8_t kind = in.u8();
  if (kind == kRegister) {
    command = RegisterClient{.client = in.u64()};
  } else if (kind == kKeepAlive) {
    command = KeepAlive{.session = in.u64()};
  } else if (kind == kActivate) {
    const uint64_t version = in.u64();
    if (version == 0 || version > std::numeric_limits<uint32_t>::max()) return false;
    command = Activate{.version = KvVersion(version)};
  } else {
    Request& request = command.emplace<Request>();
    Codec::read(in, request.session, request.sequence, request.lowest_unanswered);
    Codec::read_alternative(in, kind - 1U, request.operation);
  }
  return in.finished();
}

std::string in_words(const std::optional<std::string>& value) {
  return value ? fmt::format("\"{}\"", *value) : "absent";
}

struct Describe {
  std::string operator()(const Get& op) const { return fmt::format("get {}", op.key); }
  std::string operator()(const Put& op) const {
    return fmt::format("put {} \"{}\"", op.key, op.value);
  }
  std::string operator()(const Append& op) const {
    return fmt::format("append {} \"{}\"", op.key, op.suffix);
  }
  std::string operator()(const Cas& op) const {
    return fmt::format("cas {} {} \"{}\"", op.key, in_words(op.expected), op.desired);
  }
  std::string operator()(const Expect& op) const {
    return fmt::format("expect {} {}", op.key, in_words(op.value));
  }
  std::string operator()(const Delete& op) const { return fmt::format("delete {}", op.key); }
  std::string operator()(const Add& op) const {
    return fmt::format("add {} {}", op.key, op.amount);
  }
  std::string operator()(const AtLeast& op) const {
    return fmt::format("at least {} in {}", op.least, join_with(op.keys, " + "));
  }
  std::string operator()(const Transaction& op) const {
    std::string text = "transaction";
    for (const Transaction::Step& step : op.steps) text += " (" + std::visit(*this, step) + ")";
    return text;
  }
};

}  // namespace

std::string encode_found(const FoundValues& reads) {
  ByteWriter out;
  for (const std::optional<std::string>& read : reads) Codec::write(out, read);
  return out.take();
}

std::optional<FoundValues> decode_found(std::string_view bytes) {
  ByteReader in(bytes);
  FoundValues reads;
  while (in.ok() && !in.finished()) Codec::read(in, reads.emplace_back());
  if (!in.ok()) return std::nullopt;
  return reads;
}

std::string encode(const Command& command) {
  if (const auto* open = std::get_if<RegisterClient>(&command))
    return Codec::encode(kRegister, *open);
  if (const auto* alive = std::get_if<KeepAlive>(&command))
    return Codec::encode(kKeepAlive, *alive);
  if (const auto* activation = std::get_if<Activate>(&command)) {
    return Codec::encode(kActivate, uint64_t{number(activation->version)});
  }
  const auto& request = std::get<Request>(command);
  ByteWriter out;
  Codec::write(out, static_cast<uint8_t>(request.operation.index() + 1), request.session,
               request.sequence, request.lowest_unanswered);
  Codec::write_alternative(out, request.operation);
  return out.take();
}

std::optional<Command> decode_command(std::string_view bytes) {
  ByteReader in(bytes);
  std::optional<Command> command(std::in_place);
  if (!take_command(in, *command)) command.reset();
  return command;
}

std::string stamp(std::optional<LogTime> time, std::string_view command) {
  ByteWriter out;
  out.u64(time ? static_cast<uint64_t>(nanoseconds(*time)) : kNoTime);
  out.raw(command);
  return out.take();
}

std::optional<Stamped> decode_stamped(std::string_view entry) {
  ByteReader in(entry);
  const uint64_t time = in.u64();
  const bool is_time = time <= uint64_t{std::numeric_limits<int64_t>::max()};
  std::optional<Stamped> stamped(std::in_place);
  if (is_time) stamped->time = LogTime(Duration(static_cast<int64_t>(time)));
  if ((!is_time && time != kNoTime) || !take_command(in, stamped->command)) stamped.reset();
  return stamped;
}

std::string to_string(const KvOperation& operation) { return std::visit(Describe{}, operation); }

}  // namespace seedbed::raft
