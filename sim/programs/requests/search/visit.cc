#include "sim/programs/requests/search/visit.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "sim/os/secrets/secret_rules.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/requests/reply_values.h"
#include "sim/programs/requests/slots.h"

namespace seedbed::examples {
namespace {

constexpr size_t kMaxNameBytes = 200;
constexpr size_t kChangedCharacters = 3;

std::set<std::string> texts_in(const Request& request) {
  std::set<std::string> texts;
  for (const Slot& slot : slots_of(request)) {
    if (!slot.is_variable && slot.part != Slot::Part::kJsonValue) texts.insert(slot.text);
  }
  return texts;
}

// A date, a time or an amount is no name. A changed secret would still give most of it away.
bool may_be_name(const Slot& slot) {
  const std::string& text = slot.text;
  const bool is_long_number =
      text.size() >= 6 && text.find_first_not_of("0123456789+") == text.npos;
  const bool has_letters = text.find_first_not_of("0123456789-+:., /TZ") != std::string::npos;
  return !slot.is_variable && slot.part != Slot::Part::kJsonValue && text.size() <= kMaxNameBytes &&
         (has_letters || is_long_number) && !(slot.part == Slot::Part::kPath && slot.offset <= 1) &&
         secret_parts(slot.name, text).empty() && masked(text) == text && concealed(text) == text &&
         referenced_secrets(text).empty();
}

bool has_password(const Request& request) {
  return std::ranges::any_of(slots_of(request), [](const Slot& slot) {
    return !slot.is_variable && slot.part != Slot::Part::kHeader &&
           !secret_parts(slot.name, slot.text).empty();
  });
}

// Counts `text` up by `steps`, in its last letters and digits. An address keeps its domain.
std::string counted_up(std::string text, uint32_t steps) {
  const bool is_hexadecimal = text.find_first_not_of("0123456789abcdef-") == std::string::npos;
  size_t changed = 0;
  for (size_t i = std::min(text.find('@'), text.size()); i-- > 0 && changed < kChangedCharacters;) {
    const auto c = static_cast<unsigned char>(text[i]);
    if (std::isalnum(c) == 0) continue;
    const char first = std::isdigit(c) != 0 ? '0' : std::isupper(c) != 0 ? 'A' : 'a';
    const uint32_t base = first == '0' ? 10 : is_hexadecimal ? 6 : 26;
    steps += static_cast<uint32_t>(text[i] - first);
    text[i] = static_cast<char>(first + steps % base);
    steps /= base;
    ++changed;
  }
  return text;
}

template <class T>
bool have_common(const std::set<T>& one, const std::set<T>& other) {
  return std::ranges::any_of(one, [&](const T& item) { return other.contains(item); });
}

}  // namespace

Visit::Visit(const google::protobuf::RepeatedPtrField<Request>& linked) {
  std::set<std::pair<std::string, std::string>> cookies;  // their hosts and names
  for (const Request& request : linked) {
    for (const Capture& capture : request.capture()) sources_[capture.variable()] = steps.size();
    texts_.merge(texts_in(request));
    VisitStep& step = steps.emplace_back(VisitStep{request});
    step.has_succeeded = is_success(request.recorded().status());
    for (const ReplyValue& value : values_in(request.recorded())) {
      if (step.has_succeeded && value.selection.starts_with("cookie:"))
        step.sets_cookie |=
            cookies.emplace(request.host(), value.name).second || has_password(request);
    }
    step.is_endless = request.recorded().is_endless();
    step.request.clear_recorded();
  }
}

bool Visit::is_login(size_t step) const {
  const Request& request = steps[step].request;
  const auto puts_value_in_header = [&](const VisitStep& later) {
    return std::ranges::any_of(slots_of(later.request), [&](const Slot& slot) {
      return slot.is_variable && slot.part == Slot::Part::kHeader && sources_.at(slot.text) == step;
    });
  };
  return steps[step].sets_cookie || (!request.capture().empty() && has_password(request)) ||
         std::ranges::any_of(steps, puts_value_in_header);
}

std::vector<size_t> Visit::prefix_of(size_t step) const {
  std::vector<size_t> prefix;
  for (size_t i = 0; i < step; ++i) {
    const VisitStep& one = steps[i];
    if (one.has_succeeded && (one.writes || one.sets_cookie || !one.request.capture().empty()))
      prefix.push_back(i);
  }
  return prefix;
}

std::vector<Request> Visit::reads() const {
  std::vector<Request> reads;
  for (const VisitStep& step : steps) {
    if (step.request.method() == "GET" && !step.is_endless &&
        std::ranges::count(reads, step.request.name(), &Request::name) == 0)
      reads.push_back(step.request);
  }
  return reads;
}

// Those of its variables, and the latest login.
std::set<size_t> Visit::sources_of(size_t step) const {
  std::set<size_t> sources;
  for (const std::string& name : variables_in(steps[step].request))
    sources.insert(sources_.at(name));
  std::optional<size_t> login;
  for (const size_t i : prefix_of(step)) {
    if (steps[i].sets_cookie && (!login || !has_safe_method(steps[i].request))) login = i;
  }
  if (login) sources.insert(*login);
  return sources;
}

// The steps that have introduced its names.
std::set<size_t> Visit::namers_of(size_t step) const {
  const std::set<std::string> texts = texts_in(steps[step].request);
  std::set<size_t> namers;
  for (size_t i = 0; i <= step; ++i) {
    if (have_common(steps[i].names, texts)) namers.insert(i);
  }
  return namers;
}

const std::set<size_t>& Visit::needed_by(size_t step) const {
  if (const auto known = needed_.find(step); known != needed_.end()) return known->second;
  std::set<size_t> needed;
  for (const size_t source : sources_of(step)) {
    needed.insert(source);
    needed.merge(namers_of(source));
    needed.insert(needed_by(source).begin(), needed_by(source).end());
  }
  return needed_[step] = std::move(needed);
}

std::set<std::string> Visit::new_texts_of(size_t step, bool of_path) const {
  std::set<std::string> texts;
  for (const Slot& slot : slots_of(steps[step].request)) {
    if (may_be_name(slot) && (slot.part == Slot::Part::kPath) == of_path) texts.insert(slot.text);
  }
  for (const size_t i : prefix_of(step)) {
    for (const std::string& text : texts_in(steps[i].request)) texts.erase(text);
  }
  return texts;
}

std::vector<size_t> Visit::roots_of(size_t step) const {
  std::set<size_t> roots = namers_of(step);
  for (const size_t source : sources_of(step)) {
    // A login introduces nothing, and uses the names of a registration.
    const std::set<size_t> namers = namers_of(source);
    const bool is_login = !namers.empty() && !namers.contains(source);
    if (is_login || !has_safe_method(steps[source].request) || steps[source].sets_cookie)
      roots.insert(is_login ? *namers.begin() : source);
  }
  return {roots.rbegin(), roots.rend()};
}

std::set<size_t> Visit::repeated_steps(size_t step, const UserKind& kind) const {
  if (!kind.root || kind.root == step) return {};
  const std::vector<size_t> roots = roots_of(step);
  std::set<size_t> repeated{*kind.root};
  for (const size_t i : prefix_of(step)) {
    const bool is_affected =
        have_common(sources_of(i), repeated) || have_common(namers_of(i), repeated);
    if (i > *kind.root && is_affected && std::ranges::count(roots, i) == 0 &&
        (kind.repeats_all || needs(step, i)))
      repeated.insert(i);
  }
  if (std::ranges::none_of(repeated, [&](size_t i) { return steps[i].sets_cookie; }))
    return repeated;
  // A new session also needs the pages that have given the first one its tokens.
  for (const size_t i : prefix_of(step)) {
    const bool is_page = has_safe_method(steps[i].request) && !steps[i].writes;
    if (is_page || (steps[i].sets_cookie && std::ranges::count(roots, i) == 0)) repeated.insert(i);
  }
  return repeated;
}

Request Visit::renamed(const Request& request, const std::set<std::string>& names,
                       uint32_t number) const {
  return with_slots(request, [&](const Slot& slot, size_t) -> std::optional<SlotText> {
    if (slot.is_variable || slot.part == Slot::Part::kJsonValue || !names.contains(slot.text))
      return std::nullopt;
    // It must not become another text of the examples. A short name may have too few others.
    std::string text;
    for (uint32_t steps = 0, left = number; left > 0 && steps < number + texts_.size();)
      left -= texts_.contains(text = counted_up(slot.text, ++steps)) ? 0 : 1;
    return SlotText{text};
  });
}

OtherUser Visit::other_user(size_t step, const UserKind& kind, uint32_t number) const {
  std::set<size_t> own = repeated_steps(step, kind);
  const bool has_own_session =
      std::ranges::any_of(own, [&](size_t i) { return steps[i].sets_cookie; });
  std::set<std::string> names = kind.root == step ? steps[step].names : std::set<std::string>();
  for (const size_t i : own) names.insert(steps[i].names.begin(), steps[i].names.end());
  if (kind.root) own.insert(step);
  const auto own_name = [&](const std::string& variable) {
    return own.contains(sources_.at(variable)) ? fmt::format("{}_{}", variable, number + 1)
                                               : variable;
  };
  const auto own_copy = [&](const Request& request) {
    Request copy = with_slots(renamed(request, names, number), [&](const Slot& slot, size_t) {
      return slot.is_variable ? std::optional(SlotText{own_name(slot.text), true}) : std::nullopt;
    });
    for (Capture& capture : *copy.mutable_capture())
      capture.set_variable(own_name(capture.variable()));
    if (has_own_session) copy.set_session(number);
    return copy;
  };
  OtherUser user{.tested = own_copy(steps[step].request)};
  if (!kind.root) user.tested.clear_capture();
  own.erase(step);
  for (const size_t i : own) user.before.push_back(own_copy(steps[i].request));
  if (kind.root) own.insert(step);
  for (const Request& read : reads()) {
    Request copy = own_copy(read);
    if (copy.SerializeAsString() == read.SerializeAsString()) continue;
    copy.set_name(read.name() + " of another user");
    copy.clear_capture();
    user.reads.push_back(std::move(copy));
  }
  return user;
}

}  // namespace seedbed::examples
