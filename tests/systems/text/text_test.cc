// What people see when they write one text.
#include "protocols/parts/text/text.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>

namespace seedbed::text {
namespace {

// A replica with a name, that numbers its updates.
class Author {
 public:
  explicit Author(uint32_t number) : replica_(clocks::replica_of(NodeId{number}, 1)) {}

  Change type(size_t position, std::string_view text) {
    return text_.insert({replica_, ++updates_}, position, text);
  }
  Change erase(size_t position, size_t count) {
    return text_.erase({replica_, ++updates_}, position, count);
  }
  void hear(std::initializer_list<Change> changes) {
    for (const Change& change : changes) text_.apply(change);
  }
  void hear(const Author& other) { text_.merge(other.text_); }
  std::string reads() const { return text_.content(); }
  const Text& text() const { return text_; }

 private:
  clocks::ReplicaId replica_;
  uint64_t updates_ = 0;
  Text text_;
};

TEST(Text, IsWhatWasTyped) {
  Author author(1);
  author.type(0, "fuge");
  author.type(3, "u");
  author.type(5, "!?");
  author.erase(6, 1);
  EXPECT_EQ(author.reads(), "fugue!");
  EXPECT_EQ(author.text().size(), 6U);
}

TEST(Text, IsTheSameForAllWhoHeardTheSame) {
  Author me(1), you(2);
  you.hear({me.type(0, "fugue")});
  const Change louder = you.type(5, "!");
  const Change capital = me.type(0, "F");
  const Change small = me.erase(1, 1);
  me.hear({louder});
  you.hear({small, capital, small});
  EXPECT_EQ(me.reads(), "Fugue!");
  EXPECT_EQ(you.text(), me.text());
}

TEST(Text, KeepsTogetherWhatIsTypedForwards) {
  Author me(1), you(2);
  for (size_t i = 0; i < 5; ++i) {
    me.type(i, std::string(1, "milk "[i]));
    you.type(i, std::string(1, "eggs "[i]));
  }
  me.hear(you);
  you.hear(me);
  EXPECT_EQ(me.reads(), "milk eggs ");
  EXPECT_EQ(you.reads(), "milk eggs ");
}

// Figure 2 of the paper: lists that grow at their heads.
TEST(Text, KeepsTogetherWhatIsTypedBackwards) {
  Author me(1), you(2);
  you.hear({me.type(0, "end")});
  for (const char* const item : {"apples,", "bread,", "milk,"}) me.type(0, item);
  for (const char* const item : {"soap,", "paper,"}) you.type(0, item);
  me.hear(you);
  you.hear(me);
  EXPECT_EQ(me.reads(), "milk,bread,apples,paper,soap,end");
  EXPECT_EQ(you.reads(), me.reads());
}

// Figure 6: B unavoidably ends up between X and C.
TEST(Text, StaysBehindWhatItWasTypedAfter) {
  Author first(1), second(2), third(3);
  const Change a = first.type(0, "A");
  const Change b = second.type(0, "B");
  const Change c = third.type(0, "C");
  first.hear({c});
  const Change x = first.type(1, "X");
  first.hear({b});
  third.hear({x, b, a});
  EXPECT_EQ(first.reads(), "AXBC");
  EXPECT_EQ(third.reads(), "AXBC");
}

// Figure 7: ordering by id alone would separate X from C and Y from B. Only one split is needed.
TEST(Text, TearsApartNoMoreThanItMust) {
  for (const bool swapped : {false, true}) {
    Author first(1), second(2), third(3);
    const Change a = first.type(0, "A");
    const Change b = second.type(0, "B");
    const Change c = third.type(0, "C");
    Author other(4), another(5);
    Author& before_c = swapped ? another : other;
    Author& before_b = swapped ? other : another;
    before_c.hear({a, c});
    before_b.hear({a, b});
    const Change x = before_c.type(1, "X");
    const Change y = before_b.type(1, "Y");
    before_c.hear({b, y});
    before_b.hear({c, x});
    EXPECT_EQ(before_c.reads(), "AXYBC");
    EXPECT_EQ(before_b.reads(), "AXYBC");
  }
}

TEST(Text, KeepsWhatIsTypedIntoWhatAnotherErases) {
  Author me(1), you(2);
  you.hear({me.type(0, "a long word")});
  const Change gone = me.erase(1, 5);
  const Change more = you.type(4, "[!]");
  you.hear({gone});
  me.hear({more});
  EXPECT_EQ(me.reads(), "a[!] word");
  EXPECT_EQ(you.text(), me.text());
}

TEST(Text, WaitsForWhatIsMissing) {
  Author me(1), you(2), late(3);
  const Change first = me.type(0, "abc");
  you.hear({first});
  const Change second = you.type(1, "xy");
  const Change erased = you.erase(0, 2);
  late.hear({erased, second, second});
  EXPECT_EQ(late.reads(), "");
  EXPECT_EQ(late.text().waiting(), 4U) << "two to put in, and two to erase";
  late.hear({first});
  EXPECT_EQ(late.reads(), "ybc");
  EXPECT_EQ(late.text().waiting(), 0U);
  EXPECT_EQ(late.text(), you.text());
}

TEST(Text, TellsWhetherAChangeIsNews) {
  Author me(1);
  Text text;
  const Change typed = me.type(0, "abc");
  const Change erased = me.erase(1, 1);
  EXPECT_TRUE(text.apply(erased));
  EXPECT_TRUE(text.apply(typed));
  EXPECT_FALSE(text.apply(erased));
  EXPECT_FALSE(text.apply(typed));
  EXPECT_FALSE(text.merge(me.text()));
  EXPECT_FALSE(text.apply(Change()));
}

TEST(Text, CountsCharactersAndTearsNone) {
  Author author(1);
  author.type(0, "aé漢😀z");
  EXPECT_EQ(author.text().size(), 5U);
  author.type(3, "ß");
  author.erase(4, 1);
  EXPECT_EQ(author.reads(), "aé漢ßz");
  author.type(0, "\xC3");  // half a character
  EXPECT_EQ(author.reads(), "\uFFFDaé漢ßz");
}

TEST(Text, TakesAPositionBehindTheEndForTheEnd) {
  Author author(1);
  author.type(7, "ab");
  author.type(9, "c");
  EXPECT_EQ(author.erase(3, 2).erased_size(), 0);
  author.erase(1, 9);
  EXPECT_EQ(author.reads(), "a");
}

TEST(Text, CanBeLong) {
  Author me(1), you(2);
  std::string all;
  for (int i = 0; i < 3000; ++i) all += "é-";
  me.type(0, all);
  me.erase(2000, 2000);
  me.type(2000, "here");
  all = all.substr(0, 3000) + "here" + all.substr(6000);
  EXPECT_EQ(me.reads(), all);
  you.hear(me);
  EXPECT_EQ(you.text(), me.text());
}

}  // namespace
}  // namespace seedbed::text
