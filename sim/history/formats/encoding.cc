#include "sim/history/formats/encoding.h"

#include <algorithm>

#include "sim/core/code_points.h"
#include "sim/history/formats/utf8.h"

namespace seedbed {
namespace {

enum class Encoding { kPlain, kMarked, kLittle16, kBig16 };

constexpr std::string_view kMark = "\xef\xbb\xbf";

bool begins_text(char c) { return (c >= 0x20 && c < 0x7f) || c == '\t' || c == '\r' || c == '\n'; }

// Binary data may resemble a byte-order mark, so a text character must follow the mark.
Encoding encoding_of(std::string_view bytes) {
  const auto begins = [&](std::string_view mark, size_t character) {
    return bytes.starts_with(mark) && bytes.size() > character && begins_text(bytes[character]);
  };
  if (begins(kMark, kMark.size()) || bytes == kMark) return Encoding::kMarked;
  if (begins("\xff\xfe", 2)) return Encoding::kLittle16;
  if (begins("\xfe\xff", 3)) return Encoding::kBig16;
  return Encoding::kPlain;
}

std::string from_utf16(std::string_view bytes, bool little) {
  const auto unit = [&](size_t at) -> uint32_t {
    if (at + 1 >= bytes.size()) return 0;
    const auto first = static_cast<unsigned char>(bytes[at]);
    const auto second = static_cast<unsigned char>(bytes[at + 1]);
    return little ? first | second << 8u : first << 8u | second;
  };
  std::string text;
  text.reserve(bytes.size() / 2);
  for (size_t at = 2; at < bytes.size(); at += 2) {
    const uint32_t pair = code_of_pair(unit(at), unit(at + 2));
    append_code_point(&text, pair != 0 ? pair : unit(at));
    if (pair != 0) at += 2;
  }
  return text;
}

// A text that was copied from Markdown, without the fence around it. The newline after the opening
// fence stays, so that lines keep their numbers.
std::string_view without_fence(std::string_view text) {
  constexpr std::string_view kFence = "```";
  const size_t begin = text.starts_with(kFence) ? text.find('\n') : std::string_view::npos;
  if (begin == std::string_view::npos) return text;
  const std::string_view rest = text.substr(begin, text.find_last_not_of(" \t\r\n") + 1 - begin);
  const bool is_one_block = rest.ends_with("\n```") && rest.find("\n```") == rest.rfind("\n```");
  return is_one_block ? rest.substr(0, rest.size() - kFence.size()) : text;
}

bool has_only_carriage_returns(std::string_view bytes) {
  return bytes.find('\n') == std::string_view::npos && bytes.find('\0') == std::string_view::npos &&
         bytes.find('\r') != std::string_view::npos;
}

}  // namespace

PlainInput::PlainInput(const Input& input) : input_(input) {
  if (input_.directory || input_.files.empty()) return;
  std::string_view& bytes = input_.files[0].bytes;
  const Encoding encoding = encoding_of(bytes);
  if (encoding == Encoding::kMarked) {
    bytes.remove_prefix(kMark.size());
  } else if (encoding != Encoding::kPlain) {
    decoded_ = from_utf16(bytes, encoding == Encoding::kLittle16);
    bytes = decoded_;
  }
  if (has_only_carriage_returns(bytes)) {
    decoded_ = std::string(bytes);
    std::replace(decoded_.begin(), decoded_.end(), '\r', '\n');
    bytes = decoded_;
  }
  bytes = without_fence(bytes);
}

}  // namespace seedbed
