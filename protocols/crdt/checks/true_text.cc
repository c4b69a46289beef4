#include "protocols/crdt/checks/true_text.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <utility>

#include "protocols/crdt/checks/true_history.h"

namespace seedbed::crdt {
namespace {

// Splits UTF-8 `text` into code points.
std::vector<std::string> split(const std::string& text) {
  std::vector<std::string> characters;
  for (const char c : text) {
    const bool continues = (static_cast<unsigned char>(c) & 0xC0) == 0x80;
    if (!continues || characters.empty()) characters.emplace_back();
    characters.back() += c;
  }
  return characters;
}

clocks::VersionVector version_of_edits(const TrueText::Deeds& edits) {
  clocks::VersionVector version;
  for (const Deed* edit : edits) version.add(edit->dot);
  return version;
}

}  // namespace

void TrueText::add(const Deed& deed, const Deeds& seen) {
  Deed in_context = deed;
  in_context.seen = version_of_edits(seen);
  add(in_context);
}

std::string TrueText::value(const Deeds& seen) const { return value(version_of_edits(seen)); }

TrueText::View TrueText::view_of(const clocks::VersionVector& seen) const {
  View view(edits_.size());
  for (size_t i = 0; i < edits_.size(); ++i) {
    view[i] = !edits_[i].lost && seen.contains(edits_[i].dot);
  }
  return view;
}

std::vector<size_t> TrueText::text_in(const View& view) const {
  const auto is_seen = [&](size_t edit) { return view[edit]; };
  std::vector<size_t> text;
  for (size_t rank = 1; rank < order_.size(); ++rank) {
    const Character& character = characters_[order_[rank]];
    if (is_seen(character.typed_by) &&
        std::none_of(character.erased_by.begin(), character.erased_by.end(), is_seen)) {
      text.push_back(order_[rank]);
    }
  }
  return text;
}

void TrueText::add(const Deed& deed) {
  const View view = view_of(deed.seen);
  const std::vector<size_t> text = text_in(view);
  const size_t at = std::min(static_cast<size_t>(std::max<int64_t>(deed.amount, 0)), text.size());
  edit_of_[deed.dot] = edits_.size();
  edits_.push_back({.dot = deed.dot});
  if (deed.function != "erase") return insert(deed.argument, at == 0 ? kRoot : text[at - 1], view);
  size_t count = 0;
  std::from_chars(deed.argument.data(), deed.argument.data() + deed.argument.size(), count);
  count = std::min(count, text.size() - at);
  for (size_t i = at; i < at + count; ++i) {
    characters_[text[i]].erased_by.push_back(edits_.size() - 1);
  }
}

void TrueText::insert(const std::string& text, size_t left, const View& view) {
  const auto is_seen = [&](size_t character) { return view[characters_[character].typed_by]; };
  const auto behind_left = order_.begin() + static_cast<ptrdiff_t>(rank_[left]) + 1;
  const auto next = std::find_if(behind_left, order_.end(), is_seen);
  const size_t right = next == order_.end() ? kRoot : *next;
  // A character is a right child of its left origin, unless its author saw one there already.
  bool on_the_right =
      std::none_of(characters_[left].right.begin(), characters_[left].right.end(), is_seen);
  size_t parent = on_the_right ? left : right;
  for (std::string& bytes : split(text)) {
    const size_t character = characters_.size();
    characters_.push_back(
        {.bytes = std::move(bytes), .typed_by = edits_.size() - 1, .right_origin = right});
    attach(character, parent, on_the_right);
    parent = character;
    on_the_right = true;
  }
  update_order();
}

size_t TrueText::rank_of_right_origin(size_t character) const {
  const size_t origin = characters_[character].right_origin;
  return origin == kRoot ? order_.size() : rank_[origin];
}

// Right siblings with a later right origin come first. Ties go to the smaller replica name.
void TrueText::attach(size_t character, size_t parent, bool on_the_right) {
  const auto author = [&](size_t one) { return edits_[characters_[one].typed_by].dot.replica; };
  const auto comes_first = [&](size_t sibling) {
    const size_t theirs = rank_of_right_origin(sibling);
    const size_t mine = rank_of_right_origin(character);
    return on_the_right && theirs != mine ? theirs > mine : author(sibling) < author(character);
  };
  std::vector<size_t>& siblings =
      on_the_right ? characters_[parent].right : characters_[parent].left;
  siblings.insert(std::find_if_not(siblings.begin(), siblings.end(), comes_first), character);
}

// An in-order walk without recursion: the tree is as deep as the longest run of characters.
void TrueText::update_order() {
  struct Step {
    size_t character = kRoot;
    bool expanded = false;
  };
  order_.clear();
  rank_.resize(characters_.size());
  std::vector<Step> stack(1);
  const auto push = [&](const std::vector<size_t>& children) {
    for (auto child = children.rbegin(); child != children.rend(); ++child) {
      stack.push_back({.character = *child});
    }
  };
  while (!stack.empty()) {
    const Step step = stack.back();
    stack.pop_back();
    if (step.expanded) {
      rank_[step.character] = order_.size();
      order_.push_back(step.character);
      continue;
    }
    push(characters_[step.character].right);
    stack.push_back({.character = step.character, .expanded = true});
    push(characters_[step.character].left);
  }
}

void TrueText::forget(const clocks::Dot& dot) {
  const auto edit = edit_of_.find(dot);
  if (edit != edit_of_.end()) edits_[edit->second].lost = true;
}

std::string TrueText::value(const clocks::VersionVector& seen) const {
  std::string text;
  for (const size_t character : text_in(view_of(seen))) text += characters_[character].bytes;
  return text;
}

}  // namespace seedbed::crdt
