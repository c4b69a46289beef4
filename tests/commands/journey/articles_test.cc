#include "protocols/journey/articles.h"

#include <gtest/gtest.h>

namespace seedbed::journey {
namespace {

TEST(Articles, AreReadFromACartAndFromASetOfDynamo) {
  EXPECT_EQ(articles_in("mug1.2 book"), (Articles{"book", "mug1.2"}));
  EXPECT_EQ(articles_in(R"({"book", "mug1.2"})"), (Articles{"book", "mug1.2"}));
  EXPECT_EQ(articles_in("{}"), Articles());
}

TEST(Articles, ARemovalHidesItsArticleAndIsNoArticleItself) {
  EXPECT_EQ(remaining_in({"book1.1", "mug1.2", removal_of("mug1.2"), removal_of("mug2.2")}),
            Articles{"book1.1"});
}

}  // namespace
}  // namespace seedbed::journey
