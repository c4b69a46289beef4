#include "protocols/timeline/checks/model.h"

#include <algorithm>

#include "protocols/timeline/words.h"
#include "sim/core/strings.h"

namespace seedbed::timeline {
namespace {

std::set<std::string> split_at_spaces(const std::string& text) {
  const std::vector<std::string> words = split_terminated(text, ' ');
  return {words.begin(), words.end()};
}

}  // namespace

std::string post_name_in(const std::string& argument) {
  return argument.substr(0, argument.find(' '));
}

bool Relation::set(bool holds, uint64_t moment) {
  if (holds == this->holds()) return false;
  changes_.push_back(moment);
  return true;
}

size_t Relation::changes_until(uint64_t moment) const {
  return static_cast<size_t>(std::upper_bound(changes_.begin(), changes_.end(), moment) -
                             changes_.begin());
}

bool Relation::is_always(bool holds, Window window) const {
  const size_t before = changes_until(window.first);
  return (before % 2 == 1) == holds && before == changes_until(window.last);
}

uint64_t Relation::last_change(uint64_t moment) const {
  const size_t count = changes_until(moment);
  return count == 0 ? 0 : changes_[count - 1];
}

void Model::apply(const wire::Action& action, Fact applied) {
  steps_.push_back({.action = action, .applied = std::move(applied), .fanned_out = {}});
  const std::string& function = action.function();
  const bool is_of_post = function == kPost || function == kDeletePost || function == kComment;
  if (is_of_post ? change_post(action) : change_graph(action)) pending_.insert(now());
}

bool Model::change_graph(const wire::Action& action) {
  const std::string& function = action.function();
  if (function == kBlock || function == kUnblock) {
    const std::pair users(action.key(), action.argument());
    if (users.first != users.second) blocks_[users].set(function == kBlock, now());
    return function == kBlock && follows_[users].set(false, now());
  }
  const std::pair users(action.argument(), action.key());
  if (users.first == users.second || blocks_[users].holds()) return false;
  return follows_[users].set(function == kFollow, now());
}

bool Model::change_post(const wire::Action& action) {
  const std::string& argument = action.argument();
  const std::string name = post_name_in(argument);
  const std::string text = argument.substr(std::min(argument.size(), name.size() + 1));
  const uint64_t id = id_of(name);
  if (action.function() == kPost) {
    if (id != 0) return false;
    ids_[name] = now();
    posts_[now()] = {.name = name,
                     .author = action.key(),
                     .text = text,
                     .words = split_at_spaces(text),
                     .pushed = followers_of(action.key()).size() < celebrity_followers_,
                     .deleted = std::nullopt,
                     .comments = {}};
    return true;
  }
  if (id == 0) return false;
  Post& post = posts_.at(id);
  if (post.deleted || blocks(post.author, action.key()).holds()) return false;
  if (action.function() == kComment) {
    post.comments.emplace_back(now(), action.key() + ": " + text);
    return true;
  }
  if (action.key() == post.author) post.deleted = now();
  return post.deleted.has_value();
}

void Model::note_fan_out(uint64_t moment, Fact fact) {
  if (pending_.erase(moment) > 0) steps_[moment - 1].fanned_out = std::move(fact);
}

Fact Model::applied(uint64_t moment) const {
  if (moment == 0) return {};
  Fact fact = step(moment).applied;
  fact.text = "applies " + in_words(moment, step(moment).action);
  return fact;
}

uint64_t Model::id_of(const std::string& name) const {
  const auto found = ids_.find(name);
  return found == ids_.end() ? 0 : found->second;
}

const Relation& Model::follows(const std::string& follower, const std::string& author) const {
  const auto found = follows_.find({author, follower});
  return found == follows_.end() ? never_ : found->second;
}

const Relation& Model::blocks(const std::string& author, const std::string& viewer) const {
  const auto found = blocks_.find({author, viewer});
  return found == blocks_.end() ? never_ : found->second;
}

std::vector<std::string> Model::followers_of(const std::string& author) const {
  std::vector<std::string> followers;
  for (auto edge = follows_.lower_bound({author, ""});
       edge != follows_.end() && edge->first.first == author; ++edge) {
    if (edge->second.holds()) followers.push_back(edge->first.second);
  }
  return followers;
}

}  // namespace seedbed::timeline
