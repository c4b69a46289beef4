// Jepsen's history.txt: tab-separated columns for process, type, function and value, and an
// optional error, which may span lines. Terminals and issue trackers may turn the tabs into spaces.
// A jepsen.log has the same lines after the logger's name. So do the logs of Jepsen's etcd test in
// Porcupine (https://github.com/anishathalye/porcupine, test_data/jepsen), which interprets them
// differently.
#include <fmt/format.h>

#include "sim/history/formats/bad_input.h"
#include "sim/history/formats/jepsen/edn_parser.h"
#include "sim/history/formats/jepsen/jepsen_op.h"
#include "sim/history/formats/lines.h"
#include "sim/history/formats/readers.h"
#include "sim/history/formats/utf8.h"

namespace seedbed {
namespace {

constexpr std::string_view kEtcdLogger = " jepsen.util - ";
// The loggers that print operations. An optional ":" or " -" and spaces precede the columns.
constexpr std::string_view kLoggers[] = {"jepsen.util", "jepsen.print"};
constexpr std::string_view kBlanks = " \t";
constexpr int kTabs = 3;  // between the columns that every operation has

enum class Source { kText, kLog, kEtcdLog };

std::string_view take_word(std::string_view* rest) {
  rest->remove_prefix(std::min(rest->find_first_not_of(kBlanks), rest->size()));
  const std::string_view word = rest->substr(0, rest->find_first_of(kBlanks));
  rest->remove_prefix(word.size());
  return word;
}

// Whether `text` begins with a process and a type. An invalid type also matches, so that it can be
// reported. A stack trace does not match.
bool is_operation(std::string_view text) {
  std::string_view rest = text;
  const std::string_view process = take_word(&rest);
  if (process.empty() || std::string_view("{[(").find(process[0]) != process.npos) return false;
  const bool number = is_digit(process[0]);
  const bool indented = kBlanks.find(text[0]) != std::string_view::npos;
  if (indented && !number) return false;
  const bool tab = rest.starts_with('\t');
  const std::string_view type = take_word(&rest);
  if (type.starts_with(':')) return number || process[0] == ':' || is_type(type.substr(1));
  return tab && (number || is_type(type));
}

// The offset of the columns after a logger's name; npos if the line is not an operation.
size_t behind_logger(std::string_view line) {
  for (const std::string_view logger : kLoggers) {
    const size_t name = line.find(logger);
    if (name == std::string_view::npos) continue;
    size_t at = name + logger.size();
    if (line.substr(at).starts_with(" -")) ++at;
    if (line.substr(at).starts_with(':') || line.substr(at).starts_with('-')) ++at;
    // Some tests log a time in brackets before the process.
    const size_t stamp = line.find_first_not_of(" \t[0123456789", at);
    if (stamp != std::string_view::npos && line[stamp] == ']') at = stamp + 1;
    const size_t columns = std::min(line.find_first_not_of(kBlanks, at), line.size());
    if (columns > at && is_operation(line.substr(columns))) return columns;
  }
  return std::string_view::npos;
}

// Where the columns of a line begin; npos if it has none.
size_t columns_of(std::string_view line, Source source) {
  if (source == Source::kText) return is_operation(line) ? 0 : line.npos;
  if (source == Source::kLog) return behind_logger(line);
  const size_t logger = line.find(kEtcdLogger);
  if (logger == std::string_view::npos) return line.npos;
  const size_t columns = logger + kEtcdLogger.size();
  return is_operation(line.substr(columns)) ? columns : line.npos;
}

class TextOps {
 public:
  TextOps(std::string_view text, Source source, Findings* findings)
      : text_(text), source_(source), findings_(findings), lines_(text) {}

  bool next(JepsenOp* op) {
    while (lines_.next()) {
      const std::string_view line = lines_.line();
      const size_t columns = columns_of(line, source_);
      if (columns != std::string_view::npos) {
        *op = parse(line, columns);
        in_error_ = !op->error.is_nil();
        return true;
      }
      // A log also has lines from other loggers, and an error may span lines.
      const bool expected = source_ != Source::kText || in_error_ || trimmed(line).empty();
      if (!expected && findings_ != nullptr) {
        findings_->add(FindingKind::kSkippedLine, lines_.number(), "a line without columns",
                       "process, type, function and value, with tabs between them");
      }
    }
    return false;
  }

 private:
  JepsenOp parse(std::string_view line, size_t begin) {
    JepsenOp op;
    op.place = lines_.number();
    const std::string_view columns = line.substr(begin);
    loose_ =
        source_ == Source::kEtcdLog || std::count(columns.begin(), columns.end(), '\t') < kTabs;
    Datum* const parts[] = {&op.process, &op.type, &op.function, &op.value, &op.error};
    for (size_t i = 0; i < std::size(parts) && begin < line.size(); ++i) {
      const size_t tab = loose_ ? line.size() : std::min(line.find('\t', begin), line.size());
      const size_t end = parts[i] == &op.error ? line.size() : tab;
      begin = read_column(begin, end, parts[i] == &op.error, &forms_[i]);
      if (!forms_[i].empty()) *parts[i] = forms_[i].root();
    }
    return op;
  }

  // Parses one column and returns the offset of the next. A column ends at a tab (strings escape
  // theirs as \t) or, in a line without tabs, at the end of its value.
  size_t read_column(size_t begin, size_t end, bool any_text, Form* form) {
    const uint64_t line = lines_.offset();
    EdnParser parser(text_.substr(0, line + end), Notation::kEdn, line + begin);
    try {
      parser.next(form);
      const uint64_t after = parser.offset();
      if (after == line + end) return end + 1;
      if (loose_ && !any_text) return after - line;
    } catch (const BadInput&) {
      if (!any_text) throw;
    }
    if (any_text) {
      form->clear();
      const std::string_view text = text_.substr(line + begin, end - begin);
      form->add_text(DatumKind::kString, as_utf8(text), line + begin);
      return end + 1;
    }
    throw BadInput(FindingKind::kSyntax, parser.offset(), "more than one value in a column",
                   "a tab");
  }

  std::string_view text_;
  Source source_;
  Findings* findings_;
  Lines lines_;
  bool loose_ = false;     // this line's columns are separated by spaces
  bool in_error_ = false;  // other lines continue the last operation's error
  Form forms_[5];
};

HistoryParts read(const Input& input, Source source, Findings* findings) {
  findings->set_places(Places::kLines);
  const std::string_view text = input.files[0].bytes;
  int opened = 0;
  // Skipped lines are reported only in the second pass.
  const auto open = [&]() -> OpSource {
    auto ops = std::make_shared<TextOps>(text, source, ++opened > 1 ? findings : nullptr);
    return [ops](JepsenOp* op) { return ops->next(op); };
  };
  return read_operations(open, findings);
}

// Whether the first operation near the beginning has a type.
bool has_columns(std::string_view text, Source source) {
  for (Lines lines(text.substr(0, size_t{1} << 16)); lines.next();) {
    const size_t columns = columns_of(lines.line(), source);
    if (columns == std::string_view::npos) continue;
    std::string_view rest = lines.line().substr(columns);
    take_word(&rest);
    const std::string_view type = take_word(&rest);
    return type.starts_with(':') && is_type(type.substr(1));
  }
  return false;
}

// In a log the first operation may come after much else.
bool is_log(std::string_view text) {
  for (const std::string_view logger : kLoggers) {
    size_t name = text.find(logger);
    while (name != std::string_view::npos) {
      const size_t end = std::min(text.find('\n', name), text.size());
      if (behind_logger(text.substr(name, end - name)) != std::string_view::npos) return true;
      name = text.find(logger, end);
    }
  }
  return false;
}

}  // namespace

bool detect_jepsen_text(const Input& input) {
  if (input.directory) return false;
  const std::string_view text = input.files[0].bytes;
  return has_columns(text, Source::kText) || is_log(text);
}

HistoryParts read_jepsen_text(const Input& input, Findings* findings) {
  const std::string_view text = input.files[0].bytes;
  const bool log = !has_columns(text, Source::kText) && is_log(text);
  return read(input, log ? Source::kLog : Source::kText, findings);
}

bool detect_porcupine_etcd(const Input& input) {
  return !input.directory && has_columns(input.files[0].bytes, Source::kEtcdLog);
}

HistoryParts read_porcupine_etcd(const Input& input, Findings* findings) {
  return read(input, Source::kEtcdLog, findings);
}

}  // namespace seedbed
