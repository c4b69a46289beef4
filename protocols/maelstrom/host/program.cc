#include "protocols/maelstrom/host/program.h"

#include <algorithm>
#include <utility>

namespace seedbed::maelstrom {
namespace {

bool is_done(const Output& output) {
  return output.dest == "sim" && type_of(output.body) == "done";
}

}  // namespace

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

void Program::read_greeting(std::vector<Output>* outputs) {
  Output first = parse_output(child_->next_line());
  const Json& offer = field(first.body, "sim");
  // A program that copies the body of `init` into its reply cooperates only if it also says `done`.
  echoed_offer_ = offer.is_object() && offer.contains("first_msg_id");
  level_ = offer.is_object() && !echoed_offer_ ? Level::kCooperative : Level::kUnmodified;
  if (real_time_) level_ = Level::kRealTime;
  can_restart_ = level_ == Level::kCooperative && field(offer, "restart") == true;
  if (first.dest != "sim" || type_of(first.body) != "hello") outputs->push_back(std::move(first));
}

void Program::read_until_done(std::vector<Output>* outputs) {
  for (;;) {
    Output output = parse_output(child_->next_line());
    if (is_done(output)) return;
    outputs->push_back(std::move(output));
  }
}

}  // namespace seedbed::maelstrom
