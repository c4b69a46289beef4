#include "protocols/redis_cluster/resp.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <utility>

namespace seedbed::redis_cluster {
namespace {

constexpr size_t kMaxLineBytes = 64 << 10;
constexpr int64_t kMaxWords = 64 << 10;
constexpr std::string_view kSpaces = " \t\r\v\f";

// Removes the escape after a backslash from `text`, and returns its byte.
char take_escape(std::string_view& text) {
  uint8_t byte = 0;
  if (text.size() >= 3 && text[0] == 'x' &&
      std::from_chars(&text[1], &text[1] + 2, byte, 16).ptr == &text[1] + 2) {
    text.remove_prefix(3);
    return static_cast<char>(byte);
  }
  const char letter = text.front();
  text.remove_prefix(1);
  const size_t index = std::string_view("nrtba").find(letter);
  return index == std::string_view::npos ? letter : "\n\r\t\b\a"[index];
}

// Removes one word of an inline command from `text`. Empty if its quotes are unbalanced.
std::optional<std::string> take_word(std::string_view& text) {
  const auto at_end = [&] { return text.empty() || kSpaces.find(text[0]) != std::string::npos; };
  std::string word;
  char quote = 0;
  while (quote != 0 ? !text.empty() : !at_end()) {
    const char byte = text.front();
    text.remove_prefix(1);
    if (quote == 0 && (byte == '"' || byte == '\'')) {
      quote = byte;
    } else if (quote != 0 && byte == quote) {
      return at_end() ? std::optional(word) : std::nullopt;
    } else if (byte == '\\' && quote != 0 && !text.empty() && (quote == '"' || text[0] == '\'')) {
      word += take_escape(text);
    } else {
      word += byte;
    }
  }
  return quote == 0 ? std::optional(word) : std::nullopt;
}

}  // namespace

void RespParser::feed(std::string_view bytes) {
  buffer_.erase(0, std::exchange(consumed_, 0));
  buffer_ += bytes;
}

std::optional<Words> RespParser::next() {
  while (error_.empty() && (missing_words_ == 0 ? read_start() : read_word())) {
    if (missing_words_ == 0 && !words_.empty()) return std::exchange(words_, {});
  }
  return std::nullopt;
}

bool RespParser::read_start() {
  const bool is_array = consumed_ < buffer_.size() && buffer_[consumed_] == '*';
  const auto line = read_line(is_array ? "too big mbulk count string" : "too big inline request");
  if (!line) return false;
  if (!is_array) return split_inline(*line);
  const std::optional<int64_t> count = parse_integer(line->substr(1));
  if (!count || *count > kMaxWords) return fail("invalid multibulk length");
  missing_words_ = std::max<int64_t>(*count, 0);
  command_bytes_ = 0;
  return true;
}

bool RespParser::read_word() {
  if (!word_size_) {
    const auto line = read_line("too big bulk count string");
    if (!line) return false;
    if (!line->starts_with('$')) {
      return fail(fmt::format("expected '$', got '{}'", line->empty() ? ' ' : line->front()));
    }
    const int64_t size = parse_integer(line->substr(1)).value_or(-1);
    if (size < 0 || std::cmp_greater(size, limits_.string_bytes))
      return fail("invalid bulk length");
    word_size_ = size;
    command_bytes_ += *word_size_;
    if (command_bytes_ > limits_.command_bytes()) {
      return fail("command exceeds the limit of " + size_text(limits_.command_bytes()));
    }
  }
  if (buffer_.size() - consumed_ < *word_size_ + 2) return false;
  if (buffer_.compare(consumed_ + *word_size_, 2, "\r\n") != 0) {
    return fail("bulk string is longer than its length");
  }
  words_.Add(buffer_.substr(consumed_, *word_size_));
  consumed_ += *std::exchange(word_size_, std::nullopt) + 2;
  --missing_words_;
  return true;
}

bool RespParser::split_inline(std::string_view line) {
  for (;;) {
    line.remove_prefix(std::min(line.size(), line.find_first_not_of(kSpaces)));
    if (line.empty()) return true;
    std::optional<std::string> word = take_word(line);
    if (!word) return fail("unbalanced quotes in request");
    words_.Add(*std::move(word));
  }
}

std::optional<std::string_view> RespParser::read_line(std::string_view too_long) {
  const std::string_view rest = std::string_view(buffer_).substr(consumed_);
  const size_t end = rest.find('\n');
  if (std::min(end, rest.size()) > kMaxLineBytes) fail(std::string(too_long));
  if (end == std::string_view::npos || !error_.empty()) return std::nullopt;
  consumed_ += end + 1;
  return rest.substr(0, end > 0 && rest[end - 1] == '\r' ? end - 1 : end);
}

bool RespParser::fail(std::string why) {
  error_ = std::move(why);
  return false;
}

void encode(const wire::Reply& reply, std::string& out) {
  if (reply.has_status() || reply.has_error()) {
    // An error may quote a client's words, which must not end the line.
    out += reply.has_status() ? '+' : '-';
    std::ranges::replace_copy_if(
        reply.has_status() ? reply.status() : reply.error(), std::back_inserter(out),
        [](char byte) { return byte == '\r' || byte == '\n'; }, ' ');
    out += "\r\n";
  } else if (reply.has_integer()) {
    out += fmt::format(":{}\r\n", reply.integer());
  } else if (reply.has_bulk()) {
    out += fmt::format("${}\r\n{}\r\n", reply.bulk().size(), reply.bulk());
  } else if (reply.has_array()) {
    out += fmt::format("*{}\r\n", reply.array().elements().size());
    for (const wire::Reply& element : reply.array().elements()) encode(element, out);
  } else {
    out += "$-1\r\n";
  }
}

}  // namespace seedbed::redis_cluster
