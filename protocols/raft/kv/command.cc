#include "protocols/raft/kv/command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <limits>

#include "sim/core/bytes.h"

namespace seedbed::raft {
namespace {

// First byte of a command: one of these, or the alternative of KvOperation plus one.
constexpr uint8_t kRegister = 0;
constexpr uint8_t kActivate = 0xfe;
constexpr uint8_t kKeepAlive = 0xff;

// Stands where the time of a command would, if it has none.
constexpr uint64_t kNoTime = ~uint64_t{0};

struct PutOperation {
  ByteWriter& out;
  void optional(const std::optional<std::string>& value) const {
    out.u8(value.has_value() ? 1 : 0);
    if (value) out.string(*value);
  }
  void operator()(const Get& op) const { out.string(op.key); }
  void operator()(const Put& op) const {
    out.string(op.key);
    out.string(op.value);
  }
  void operator()(const Append& op) const {
    out.string(op.key);
    out.string(op.suffix);
  }
  void operator()(const Cas& op) const {
    out.string(op.key);
    optional(op.expected);
    out.string(op.desired);
  }
  void operator()(const Expect& op) const {
    out.string(op.key);
    optional(op.value);
  }
  void operator()(const Delete& op) const { out.string(op.key); }
  void operator()(const Add& op) const {
    out.string(op.key);
    out.u64(static_cast<uint64_t>(op.amount));
  }
  void operator()(const AtLeast& op) const {
    out.u32(static_cast<uint32_t>(op.keys.size()));
    for (const std::string& key : op.keys) out.string(key);
    out.u64(static_cast<uint64_t>(op.least));
  }
  void operator()(const Transaction& op) const {
    out.u32(static_cast<uint32_t>(op.steps.size()));
    for (const Transaction::Step& step : op.steps) {
      out.u8(static_cast<uint8_t>(step.index()));
      std::visit(*this, step);
    }
  }
};

std::optional<std::string> take_optional(ByteReader& in, bool& canonical) {
  const uint8_t present = in.u8();
  canonical = canonical && present <= 1;
  if (present == 0) return std::nullopt;
  return in.string();
}

// A count is not believed: what is not there ends the reading.
AtLeast take_at_least(ByteReader& in) {
  AtLeast condition;
  for (uint32_t left = in.u32(); left > 0 && in.ok(); --left) condition.keys.push_back(in.string());
  condition.least = static_cast<int64_t>(in.u64());
  return condition;
}

std::optional<Transaction::Step> take_step(ByteReader& in, bool& canonical) {
  const uint8_t kind = in.u8();
  if (kind == 6) return take_at_least(in);
  std::string key = in.string();
  switch (kind) {
    case 0: return Get{std::move(key)};
    case 1: return Append{std::move(key), in.string()};
    case 2: return Expect{std::move(key), take_optional(in, canonical)};
    case 3: return Put{std::move(key), in.string()};
    case 4: return Delete{std::move(key)};
    case 5: return Add{std::move(key), static_cast<int64_t>(in.u64())};
    default: return std::nullopt;
  }
}

std::optional<KvOperation> take_transaction(ByteReader& in, bool& canonical) {
  Transaction transaction;
  for (uint32_t left = in.u32(); left > 0; --left) {
    std::optional<Transaction::Step> step = take_step(in, canonical);
    if (!in.ok() || !canonical || !step) return std::nullopt;
    transaction.steps.push_back(*std::move(step));
  }
  return transaction;
}

// These two fill their result in place: each move of a command visits two variants.
bool take_operation(ByteReader& in, uint8_t kind, KvOperation& operation) {
  bool canonical = true;
  switch (kind) {
    case 1: operation.emplace<Get>(Get{in.string()}); break;
    case 2: operation.emplace<Put>(Put{in.string(), in.string()}); break;
    case 3: operation.emplace<Append>(Append{in.string(), in.string()}); break;
    case 4:
      operation.emplace<Cas>(Cas{in.string(), take_optional(in, canonical), in.string()});
      break;
    case 5: operation.emplace<Delete>(Delete{in.string()}); break;
    case 6: {
      std::optional<KvOperation> transaction = take_transaction(in, canonical);
      if (!transaction) return false;
      operation = *std::move(transaction);
      break;
    }
    default: return false;
  }
  return canonical;
}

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
    request.session = in.u64();
    request.sequence = in.u64();
    request.lowest_unanswered = in.u64();
    if (!take_operation(in, kind, request.operation)) return false;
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
    return fmt::format("at least {} in {}", op.least, fmt::join(op.keys, " + "));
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
  for (const std::optional<std::string>& read : reads) {
    out.u8(read.has_value() ? 1 : 0);
    if (read) out.string(*read);
  }
  return out.take();
}

std::optional<FoundValues> decode_found(std::string_view bytes) {
  ByteReader in(bytes);
  FoundValues reads;
  bool canonical = true;
  while (in.ok() && canonical && !in.finished()) reads.push_back(take_optional(in, canonical));
  if (!in.ok() || !canonical) return std::nullopt;
  return reads;
}

std::string encode(const Command& command) {
  ByteWriter out;
  if (const auto* registration = std::get_if<RegisterClient>(&command)) {
    out.u8(kRegister);
    out.u64(registration->client);
    return out.take();
  }
  if (const auto* alive = std::get_if<KeepAlive>(&command)) {
    out.u8(kKeepAlive);
    out.u64(alive->session);
    return out.take();
  }
  if (const auto* activation = std::get_if<Activate>(&command)) {
    out.u8(kActivate);
    out.u64(number(activation->version));
    return out.take();
  }
  const Request& request = std::get<Request>(command);
  out.u8(static_cast<uint8_t>(request.operation.index() + 1));
  out.u64(request.session);
  out.u64(request.sequence);
  out.u64(request.lowest_unanswered);
  std::visit(PutOperation{out}, request.operation);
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
