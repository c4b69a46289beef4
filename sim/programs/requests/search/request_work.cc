#include "sim/programs/requests/search/request_work.h"

#include <algorithm>
#include <cctype>
#include <map>

#include "sim/core/hash.h"
#include "sim/core/strings.h"

namespace seedbed::examples {

std::vector<std::string> words_in_message(std::string text) {
  std::ranges::replace_if(
      text, [](unsigned char c) { return std::isalnum(c) == 0 && c != '_'; }, ' ');
  return split_words(ascii_lower(text), " ");
}

RequestWork::RequestWork(const Exchanges& whole, const Exchanges& idle)
    : idle_(idle_keys_of(idle)) {
  const auto note_poll = [this](const Exchange& poll) {
    for (std::string& word : words_in_message(poll.message()))
      polled_words_.emplace(poll.peer(), std::move(word));
  };
  std::set<std::string> roles;
  WorkFilter filter(idle_);
  for (Exchange exchange : whole) {
    if (!filter.takes(exchange)) continue;
    *work_.Add() = exchange;
    work_.rbegin()->clear_pause_ms();
    // A poll that blocks is answered only when there is work.
    if (roles.insert(exchange.role()).second && exchange.has_waited()) note_poll(exchange);
  }
  for (const Exchange& exchange : idle) {
    if (!roles.contains(exchange.role())) continue;
    note_poll(exchange);
    polling_period_ms_ = std::max(polling_period_ms_, exchange.pause_ms());
  }
}

// A COMMIT is another point after each statement.
uint64_t RequestWork::form_at(int position) const {
  const uint64_t form = form_of_message(work_[position]);
  return work_[position].is_routine() && position > 0
             ? mix(form, form_of_message(work_[position - 1]))
             : form;
}

std::vector<uint32_t> RequestWork::points() const {
  std::vector<uint32_t> points;
  std::map<uint64_t, int> rounds;
  for (int i = 0; i < work_.size(); ++i) {
    if (++rounds[form_at(i)] <= 2) points.push_back(i + 1);
  }
  return points;
}

std::vector<uint32_t> RequestWork::scheduled_points() const {
  std::vector<uint32_t> points;
  std::set<uint64_t> forms;
  for (int i = 0; i < work_.size(); ++i) {
    if (work_[i].is_scheduled() && forms.insert(form_at(i)).second) points.push_back(i + 1);
  }
  return points;
}

bool RequestWork::is_bookkeeping(const Difference& difference) const {
  if (!difference.is_in_rows || difference.kind != Difference::Kind::kValue) return false;
  const std::string& subject = difference.subject;
  // A table has one word. The keys of a queue in Redis share their first.
  const std::vector<std::string> words = words_in_message(subject.substr(subject.rfind('.') + 1));
  return !words.empty() && polled_words_.contains({subject.substr(0, subject.find('.')), words[0]});
}

void RequestWork::describe_in(Trial& trial) const {
  trial.mutable_idle()->Assign(idle_.begin(), idle_.end());
  if (is_cut_of_work(trial)) *trial.mutable_work() = work_;
}

}  // namespace seedbed::examples
