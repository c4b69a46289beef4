// The checks' model of a text, against the literal definition of FugueMax.
#include "protocols/crdt/checks/true_text.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>

#include "protocols/crdt/checks/true_history.h"
#include "sim/core/random.h"
#include "tests/systems/text/definition/definition.h"

namespace seedbed::crdt {
namespace {

// Three replicas edit a text, and now and then one learns what another has.
class RandomEditors {
 public:
  explicit RandomEditors(uint64_t seed) : bits_(seed << 32) {}

  void step() {
    const size_t who = draw(3);
    Editor& editor = editors_[who];
    if (draw(3) == 0) {
      const Editor& other = editors_[draw(3)];
      editor.seen.merge(other.seen);
      editor.view |= other.view;
    } else {
      edit(static_cast<int>(who) + 1, editor);
    }
    std::string expected;
    for (const int edit : definition_.text(editor.view)) expected += characters_[edit];
    ASSERT_EQ(model_.value(editor.seen), expected);
  }

 private:
  struct Editor {
    clocks::VersionVector seen;
    text::View view;
  };

  size_t draw(size_t bound) { return below(scramble(++bits_), bound); }

  void edit(int who, Editor& editor) {
    const size_t size = definition_.text(editor.view).size();
    const size_t at = std::min(draw(4), size);
    const bool erases = at < size && draw(4) == 0;
    Deed deed;
    deed.dot = editor.seen.next(clocks::replica_of(NodeId{static_cast<uint32_t>(who)}, 1));
    deed.seen = editor.seen;
    deed.function = erases ? "erase" : "insert";
    deed.amount = static_cast<int64_t>(at);
    if (erases) {
      editor.view.set(definition_.erase(who, editor.view, at));
      characters_ += ' ';
      deed.argument = "1";
    }
    for (size_t i = 0, count = erases ? 0 : 1 + draw(2); i < count; ++i) {
      editor.view.set(definition_.insert(who, editor.view, at + i));
      characters_ += static_cast<char>('0' + characters_.size());
      deed.argument += characters_.back();
    }
    model_.add(deed);
    editor.seen.add(deed.dot);
  }

  uint64_t bits_;
  std::array<Editor, 3> editors_;
  text::Definition definition_;
  std::string characters_;  // by edit of the definition, all different
  TrueText model_;
};

TEST(TrueText, AgreesWithTheDefinitionOnRandomHistories) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    SCOPED_TRACE(seed);
    RandomEditors editors(seed);
    for (int step = 0; step < 25; ++step) ASSERT_NO_FATAL_FAILURE(editors.step());
  }
}

TEST(TrueText, HoldsALongTextAndForgetsALostEdit) {
  TrueText model;
  Deed deed;
  deed.dot = {.replica = clocks::replica_of(NodeId{1}, 1), .number = 1};
  deed.function = "insert";
  deed.argument = std::string(5000, 'x');
  model.add(deed);
  clocks::VersionVector seen;
  seen.add(deed.dot);
  EXPECT_EQ(model.value(seen), deed.argument);
  model.forget(deed.dot);
  EXPECT_EQ(model.value(seen), "");
}

TEST(TrueText, TakesAListOfEditsInPlaceOfAVersion) {
  Deed first;
  first.dot = {clocks::replica_of(NodeId{1}, 1), 1};
  first.function = "insert";
  first.argument = "ac";
  Deed second = first;
  second.dot.replica = clocks::replica_of(NodeId{2}, 1);
  second.argument = "b";
  second.amount = 1;
  TrueText text;
  text.add(first, {});
  text.add(second, {&first});
  EXPECT_EQ(text.value(TrueText::Deeds{&first}), "ac");
  EXPECT_EQ(text.value(TrueText::Deeds{&first, &second}), "abc");
}

}  // namespace
}  // namespace seedbed::crdt
