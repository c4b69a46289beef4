#include "sim/report/payload_fields.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/unknown_field_set.h>

#include <algorithm>
#include <charconv>
#include <optional>

#include "sim/history/printable.h"
#include "sim/trace/field_format.h"

namespace seedbed {
namespace {

using google::protobuf::FieldDescriptor;
using ProtoMessage = google::protobuf::Message;

bool is_binary(char byte) { return static_cast<unsigned char>(byte) < ' '; }

// How much of the printable `run` is a text, given the bytes before it. Short runs also occur in
// numbers, so they count only behind their length, in one byte or in four.
size_t text_length(std::string_view before, std::string_view run) {
  constexpr size_t kLongRun = 6;
  constexpr std::string_view kHighBytes("\0\0\0", 3);
  if (before.size() > kHighBytes.size() && before.ends_with(kHighBytes)) {
    const auto length = static_cast<unsigned char>(before[before.size() - 4]);
    if (length > 1 && length <= run.size()) return length;
  }
  const bool has_length = !before.empty() && static_cast<size_t>(before.back()) == run.size();
  return run.size() >= (has_length ? 2 : kLongRun) ? run.size() : 0;
}

// <57 bytes with "k6", "c17.1">
std::string embedded_texts(std::string_view bytes) {
  constexpr size_t kLongestList = 2000;
  const auto is_printable = [](char byte) { return byte >= ' ' && byte <= '~'; };
  std::string texts;
  const char* const end = bytes.data() + bytes.size();
  for (const char* at = bytes.data(); at != end && texts.size() < kLongestList;) {
    const std::string_view run(at, std::find_if_not(at, end, is_printable));
    if (const size_t length = text_length({bytes.data(), at}, run)) {
      const std::string text = fmt::format("\"{}\"", run.substr(0, length));
      if (texts.find(text) == std::string::npos) texts += (texts.empty() ? " with " : ", ") + text;
    }
    at = std::find_if(at + run.size(), end, is_printable);
  }
  return fmt::format("<{} bytes{}>", bytes.size(), texts);
}

std::string decoded_bytes(const std::string& bytes, int depth);

// Returns nothing unless `bytes` are a message of varints and strings, in its canonical encoding.
std::optional<std::string> embedded_message(const std::string& bytes, int depth) {
  using google::protobuf::UnknownField;
  constexpr int kDeepest = 8;
  google::protobuf::UnknownFieldSet fields;
  std::string again;
  if (depth == kDeepest || !fields.ParseFromString(bytes) || !fields.SerializeToString(&again) ||
      again != bytes)
    return std::nullopt;
  std::string text;
  for (int i = 0; i < fields.field_count(); ++i) {
    const UnknownField& field = fields.field(i);
    const bool is_number = field.type() == UnknownField::TYPE_VARINT;
    if (!is_number && field.type() != UnknownField::TYPE_LENGTH_DELIMITED) return std::nullopt;
    text +=
        fmt::format("{}{}: {}", i == 0 ? "" : ", ", field.number(),
                    is_number ? std::to_string(field.varint())
                              : decoded_bytes(std::string(field.length_delimited()), depth + 1));
  }
  return '{' + text + '}';
}

std::string decoded_bytes(const std::string& bytes, int depth) {
  if (std::none_of(bytes.begin(), bytes.end(), is_binary)) return '"' + printable(bytes) + '"';
  return embedded_message(bytes, depth).value_or(embedded_texts(bytes));
}

// Applies the FieldFormat of `field`, if it has one, to the decimal integer `scalar`.
std::string formatted_scalar(const FieldDescriptor& field, const std::string& scalar) {
  const FieldFormat::Formatter formatter = FieldFormat::find(field.full_name());
  if (formatter == nullptr) return scalar;
  const bool is_negative = scalar.starts_with('-');
  uint64_t magnitude = 0;
  std::from_chars(scalar.data() + (is_negative ? 1 : 0), scalar.data() + scalar.size(), magnitude);
  const std::string text = formatter(is_negative ? 0 - magnitude : magnitude);
  return text.empty() ? scalar : text;
}

enum class BinaryValues { kEscaped, kDecoded };

// Writes values on one line, and stops soon after it is full.
class ValueWriter {
 public:
  ValueWriter(size_t width, BinaryValues binary) : width_(width), binary_(binary) {}

  void field(const ProtoMessage& message, const FieldDescriptor& field) {
    if (!field.is_repeated()) return value(message, field, -1);
    const int size = message.GetReflection()->FieldSize(message, &field);
    text_ += '[';
    for (int i = 0; i < size; ++i) {
      if (i > 0) text_ += ", ";
      if (text_.size() >= width_) {
        text_ += fmt::format("… {} more", size - i);
        break;
      }
      value(message, field, i);
    }
    text_ += ']';
  }

  std::string take() { return std::move(text_); }

 private:
  void nested(const ProtoMessage& message) {
    std::vector<const FieldDescriptor*> fields;
    message.GetReflection()->ListFields(message, &fields);
    text_ += '{';
    for (const FieldDescriptor* one : fields) {
      text_ += fmt::format("{}{}: ", one == fields.front() ? "" : ", ", one->name());
      field(message, *one);
    }
    text_ += '}';
  }

  // `index` is -1 unless the field is repeated.
  void value(const ProtoMessage& message, const FieldDescriptor& field, int index) {
    const google::protobuf::Reflection& reflection = *message.GetReflection();
    if (field.cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) {
      nested(index < 0 ? reflection.GetMessage(message, &field)
                       : reflection.GetRepeatedMessage(message, &field, index));
    } else if (field.cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
      const std::string bytes = index < 0 ? reflection.GetString(message, &field)
                                          : reflection.GetRepeatedString(message, &field, index);
      if (binary_ == BinaryValues::kDecoded) {
        text_ += abridged(decoded_bytes(bytes, 0), width_);
        return;
      }
      const std::string shown = printable(abridged(bytes, width_));
      text_ += bytes.starts_with("{\"") ? shown : '"' + shown + '"';  // JSON has its own quotes
    } else {
      static const google::protobuf::TextFormat::Printer kPrinter;
      std::string scalar;
      kPrinter.PrintFieldValueToString(message, &field, index, &scalar);
      text_ += formatted_scalar(field, scalar);
    }
  }

  size_t width_;
  BinaryValues binary_;
  std::string text_;
};

std::vector<PayloadField> written_fields(const ProtoMessage& message, size_t width,
                                         BinaryValues binary) {
  std::vector<PayloadField> fields;
  const google::protobuf::Descriptor& type = *message.GetDescriptor();
  for (int i = 0; i < type.field_count(); ++i) {
    const FieldDescriptor& field = *type.field(i);
    if (field.has_presence() && !message.GetReflection()->HasField(message, &field)) continue;
    ValueWriter writer(width, binary);
    writer.field(message, field);
    fields.push_back({.name = std::string(field.name()), .value = writer.take()});
  }
  return fields;
}

bool is_empty(const PayloadField& field) { return field.value == "\"\"" || field.value == "[]"; }

}  // namespace

std::vector<PayloadField> payload_fields(const ProtoMessage& message, size_t width) {
  return written_fields(message, width, BinaryValues::kEscaped);
}

std::string decoded_payload(const ProtoMessage& message, size_t width) {
  std::string line;
  for (const PayloadField& field : written_fields(message, width, BinaryValues::kDecoded)) {
    if (is_empty(field)) continue;
    line += fmt::format("{}{}: {}", line.empty() ? "" : " ", field.name, field.value);
  }
  return line;
}

std::string payload_lines(const ProtoMessage& message, size_t width) {
  std::string lines;
  for (const PayloadField& field : payload_fields(message, width)) {
    if (is_empty(field)) continue;
    lines += fmt::format("{}{}: {}", lines.empty() ? "" : "\n", field.name, field.value);
  }
  return abridged(lines, 2 * width);
}

std::string abridged(std::string_view text, size_t width) {
  if (text.size() <= width) return std::string(text);
  size_t end = 0;
  while (end < width) end += decode_utf8(text.substr(end)).size;
  return fmt::format("{}… ({} bytes)", text.substr(0, end), text.size());
}

}  // namespace seedbed
