// FirstError: what is wrong with a text protobuf, as `place:line:column: what`.
#pragma once

#include <fmt/format.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/stubs/common.h>
#include <google/protobuf/text_format.h>

#include <string>
#include <string_view>

namespace seedbed {

// Keeps the first error, with its place. `place` must outlive it.
class FirstError final : public google::protobuf::io::ErrorCollector {
 public:
  explicit FirstError(std::string_view place) : place_(place) {}
  // Protocol Buffers calls RecordError since version 22, and AddError before. These functions do
  // not say `override`, because most versions declare only one of the two.
#if GOOGLE_PROTOBUF_VERSION >= 4022000
  void RecordError(int line, google::protobuf::io::ColumnNumber column, absl::string_view message) {
    AddError(line, column, std::string(message));
  }
#endif
  void AddError(int line, google::protobuf::io::ColumnNumber column, const std::string& message) {
    if (!text.empty()) return;
    this->line = line + 1;
    text = line < 0 ? fmt::format("{}: {}", place_, message)
                    : fmt::format("{}:{}:{}: {}", place_, line + 1, column + 1, message);
  }
  void AddWarning(int, google::protobuf::io::ColumnNumber, const std::string&) {}
  std::string text;
  int line = 0;  // from 1; 0: none in particular

 private:
  std::string_view place_;
};

// A parser for users' texts. Protobuf's own has no limit on nesting, and overflows its stack.
class TextParser final : public google::protobuf::TextFormat::Parser {
 public:
  explicit TextParser(FirstError& error) {
    constexpr int kMaxDepth = 100;
    RecordErrorsTo(&error);
    SetRecursionLimit(kMaxDepth);
  }
};

}  // namespace seedbed
