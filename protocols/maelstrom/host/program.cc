#include "protocols/maelstrom/host/program.h"

#include <algorithm>
#include <utility>

namespace seedbed::maelstrom {
namespace {

// The length of the JSON object at the start of `text`; 0 if its braces are not closed.
size_t length_of_first_object(std::string_view text) {
  int depth = 0;
  bool in_string = false;
  for (size_t at = 0; at < text.size(); ++at) {
    if (in_string && text[at] == '\\') {
      ++at;
    } else if (text[at] == '"') {
      in_string = !in_string;
    } else if (!in_string && text[at] == '{') {
      ++depth;
    } else if (!in_string && text[at] == '}' && --depth == 0) {
      return at + 1;
    }
  }
  return 0;
}

}  // namespace

bool is_hello(const Output& output) {
  return output.dest == "sim" && type_of(output.body) == "hello";
}

bool is_done(const Output& output) {
  return output.dest == "sim" && type_of(output.body) == "done";
}

void require_newline(std::string_view rest) {
  const Json message = parse_object(rest.substr(0, length_of_first_object(rest)));
  if (!field(message, "body").is_object()) return;
  throw BadOutput("printed a message without a newline: " + excerpt(message),
                  "a newline after each message, and then a flush of stdout");
}

Duration parse_duration(const Json& milliseconds) {
  constexpr double kDay = 86'400'000;
  if (!milliseconds.is_number() || milliseconds.get<double>() < 0 ||
      milliseconds.get<double>() > kDay) {
    throw BadOutput("asked to wait for " + excerpt(milliseconds) + " ms",
                    "a number from 0 to 86400000");
  }
  return Duration(static_cast<int64_t>(milliseconds.get<double>() * 1e6));
}

Output parse_output(const std::string& line) {
  Json message = parse_object(line);
  if (message.is_null()) {
    require_newline(line);
    throw BadOutput(
        "printed a line that is no message: " + excerpt(line),
        "one JSON object on each line of stdout, at most 64 levels deep; write all else to stderr");
  }
  if (!field(message, "dest").is_string() || !field(message, "body").is_object()) {
    throw BadOutput("printed a message without dest or body: " + excerpt(message),
                    R"({"src": "n1", "dest": "c4", "body": {"type": ...}})");
  }
  Output output{.dest = message["dest"], .body = std::move(message["body"])};
  if (field(message, "src").is_string()) output.src = message["src"];
  for (const auto& [name, value] : message.items()) {
    const bool is_known = name == "src" || name == "dest" || name == "body" ||
                          (name == "id" && value.is_number_integer());
    if (!is_known) output.extra_field = excerpt(name) + ": " + excerpt(value);
  }
  if (const Json& timeout = field(message, "timeout_ms"); !timeout.is_null())
    output.timeout = parse_duration(timeout);
  return output;
}

Program::Program(const ChildCommand& command, const ChildLimits& limits, bool real_time)
    : child_(Child::kept(command, limits)), real_time_(real_time) {
  if (child_ == nullptr) child_ = std::make_unique<Child>(command, limits);
}

Program::~Program() {
  if (!can_restart_ || in_step_) return;
  try {
    step({{"src", "sim"}, {"body", {{"type", "restart"}}}});
    Child::keep(std::move(child_));
  } catch (const std::runtime_error&) {
    // The process cannot be reused, so the destructor of child_ kills it.
  }
}

std::vector<Output> Program::step(const Json& message) {
  in_step_ = true;
  child_->tell(to_line(message));
  std::vector<Output> outputs;
  if (!level_) read_greeting(&outputs);
  if (level_ == Level::kCooperative) read_until_done(&outputs);
  if (level_ == Level::kUnmodified) {
    for (const std::string& line : child_->lines_until_idle())
      outputs.push_back(parse_output(line));
    if (!child_->unfinished_line().empty() && !may_have_timer())
      require_newline(child_->unfinished_line());
    if (std::exchange(echoed_offer_, false) && std::erase_if(outputs, is_done) > 0)
      level_ = Level::kCooperative;
  }
  if (level_ == Level::kUnmodified) {
    // The run must not depend on which of the program's threads printed first.
    std::stable_sort(outputs.begin(), outputs.end(),
                     [](const Output& a, const Output& b) { return a.dest < b.dest; });
  }
  in_step_ = false;
  return outputs;
}

std::vector<Output> Program::pass(Duration time) {
  std::vector<Output> outputs;
  for (const std::string& line : child_->lines_within(time)) outputs.push_back(parse_output(line));
  std::erase_if(outputs, is_done);
  return outputs;
}

std::string Program::next_line() {
  try {
    return child_->next_line();
  } catch (const ChildFailure&) {
    require_newline(child_->unfinished_line());
    throw;
  }
}

void Program::read_greeting(std::vector<Output>* outputs) {
  Output first = parse_output(next_line());
  const Json& offer = field(first.body, "sim");
  // A program that copies the body of `init` into its reply cooperates only if it also says `done`.
  echoed_offer_ = offer.is_object() && offer.contains("first_msg_id");
  level_ = offer.is_object() && !echoed_offer_ ? Level::kCooperative : Level::kUnmodified;
  if (real_time_) level_ = Level::kRealTime;
  can_restart_ = level_ == Level::kCooperative && field(offer, "restart") == true;
  if (!is_hello(first)) outputs->push_back(std::move(first));
}

void Program::read_until_done(std::vector<Output>* outputs) {
  for (;;) {
    Output output = parse_output(next_line());
    if (is_done(output)) return;
    outputs->push_back(std::move(output));
  }
}

}  // namespace seedbed::maelstrom
