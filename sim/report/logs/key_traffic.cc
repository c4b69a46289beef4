#include "sim/report/logs/key_traffic.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "sim/core/join.h"
#include "sim/report/logs/exchanges.h"
#include "sim/report/sections.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

constexpr size_t kMaxListedExchanges = 100;
constexpr size_t kMaxTrafficColumns = 130;  // of one request or reply
constexpr Duration kNotableTrafficDelay = 50ms;

class TrafficExcerpt {
 public:
  TrafficExcerpt(const ReportInput& input, const FailureSubjects& subjects)
      : input_(input), subjects_(subjects) {}

  void add(const TrafficExchange& exchange) {
    const StoredEvent* request = exchange.request.send;
    if (request != nullptr) add_line(*request, "->", text_of(exchange.request));
    for (const StoredEvent* closing : exchange.closings) {
      add_line(*closing, closing->node == request->node ? "->" : "<-",
               closing->caption == "RST" ? "(resets the connection)" : "(closes the connection)");
    }
    for (const Transmission& reply : exchange.replies) {
      const bool is_prompt = request != nullptr && exchange.closings.empty() &&
                             &reply == &exchange.replies.front() &&
                             reply.send->time - request->time < kNotableTrafficDelay;
      add_line(*reply.send, "<-", text_of(reply)).request = is_prompt ? request : nullptr;
    }
    if (request != nullptr && exchange.request.arrival != nullptr && exchange.replies.empty())
      lines_[request->index].text += "  [no reply]";
  }

  // A prompt reply shares the line of its request, unless another line lies between them.
  void write(Page& page) const {
    size_t width = 0;
    for (const auto& [index, line] : lines_) width = std::max(width, line.parties.size());
    for (auto next = lines_.begin(); next != lines_.end();) {
      const auto& [index, line] = *next++;
      std::string text = line.text;
      if (next != lines_.end() && next->second.request != nullptr &&
          next->second.request->index == index)
        text += fmt::format("  =>{}{}", kHardBlank, (next++)->second.text);
      page.hanging(fmt::format("    {:>9}  {:<{}}  ", seconds_text(line.time), line.parties, width),
                   text);
    }
  }

 private:
  struct Line {
    Time time{};
    std::string parties;
    std::string text;
    const StoredEvent* request = nullptr;  // that it answers promptly
  };

  // "api n3".
  std::string name_of(NodeId node) const {
    constexpr size_t kMaxRoleColumns = 12;
    const std::string role = number(node) < input_.parts.size() ? input_.parts[number(node)] : "";
    return cut(plain(role), kMaxRoleColumns) + (role.empty() ? "" : " ") + node_name(input_, node);
  }

  // The opener of the connection stands on the left.
  Line& add_line(const StoredEvent& send, std::string_view arrow, std::string text) {
    const bool is_request = arrow == "->";
    return lines_[send.index] = {
               .time = send.time,
               .parties = fmt::format("{} {} {}", name_of(is_request ? send.node : send.peer),
                                      arrow, name_of(is_request ? send.peer : send.node)),
               .text = std::move(text)};
  }

  std::string text_of(const Transmission& transmission) const {
    std::string text = around_subject(plain(transmission.send->content));
    if (transmission.arrival == nullptr) return text + "  [never arrives]";
    if (transmission.arrival->time - transmission.send->time < kNotableTrafficDelay) return text;
    return fmt::format("{}  [arrives at {}]", text, seconds_text(transmission.arrival->time));
  }

  // Cuts a long text so that its beginning and the first subject in it stay.
  std::string around_subject(const std::string& text) const {
    constexpr size_t kContextBytes = 24;
    std::string head = cut(text, kMaxTrafficColumns);
    if (subjects_.are_named_in(head) || !subjects_.are_named_in(text)) return head;
    size_t found = text.size();
    for (const std::string& word : subjects_.words()) found = std::min(found, text.find(word));
    const size_t blank = text.find_first_of(" ,", found - std::min(found, kContextBytes));
    return cut(text, kMaxTrafficColumns / 2) + " " +
           cut(text.substr(blank < found ? blank + 1 : found), kMaxTrafficColumns / 2);
  }

  const ReportInput& input_;
  const FailureSubjects& subjects_;
  std::map<EventIndex, Line> lines_;
};

}  // namespace

void key_traffic(Page& page, const ReportInput& input, const CheckResult* finding, const Ink& ink) {
  const bool is_failure =
      input.result.verdict == Verdict::kViolation || input.result.verdict == Verdict::kLiveness;
  if (finding == nullptr || !is_failure || !subject_of(input.protocol).has_own_io) return;
  const FailureSubjects subjects(input.events, *finding);
  const Exchanges exchanges = exchanges_about(input.events, subjects, kMaxListedExchanges);
  if (exchanges.nearest.empty()) return;
  TrafficExcerpt excerpt(input, subjects);
  for (const TrafficExchange& exchange : exchanges.nearest) excerpt.add(exchange);
  const std::string words = cut(plain(join_with(subjects.words(), ", ")), 40);
  page.blank();
  page.line(
      fmt::format("  {} ({}{})",
                  ink.bold(words.empty() ? "Traffic of the operations" : "Traffic about " + words),
                  exchanges.total > exchanges.nearest.size()
                      ? fmt::format("the nearest {} of ", exchanges.nearest.size())
                      : "",
                  count_text(exchanges.total, "request")));
  excerpt.write(page);
}

}  // namespace seedbed
