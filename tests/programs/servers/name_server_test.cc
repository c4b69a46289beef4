// The messages of the name server. tests/programs/guest has real resolvers ask it.
#include "sim/os/supervisor/net/name_server.h"

#include <gtest/gtest.h>

#include <set>

#include "sim/core/hash.h"

namespace seedbed::guest::net {
namespace {

using namespace std::string_literals;

const std::vector<Host> kHosts{{"n1", kSubnet + 1}, {"db", kSubnet + 1}};
const std::string kQueryHeader = "id\1\0\0\1\0\0\0\0\0\0"s;

TEST(NameServer, AnswersANameInAnyCase) {
  const std::string question = "\2Db\0\0\1\0\1"s;
  EXPECT_EQ(answer_dns_query(kHosts, kQueryHeader + question),
            "id\x85\x80\0\1\0\1\0\0\0\0"s + question + "\xc0\x0c\0\1\0\1\0\0\0\x3c\0\4\x0a\0\0\1"s);
}

TEST(NameServer, TellsAMissingTypeFromAMissingName) {
  EXPECT_EQ(answer_dns_query(kHosts, kQueryHeader + "\2n1\0\0\x10\0\1"s)->substr(3, 5),
            "\x80\0\1\0\0"s);
  EXPECT_EQ(answer_dns_query(kHosts, kQueryHeader + "\2n2\0\0\1\0\1"s)->substr(3, 5),
            "\x83\0\1\0\0"s);
}

TEST(NameServer, GivesDamagedQueriesAShortAnswerOrNone) {
  uint64_t state = 0;
  const auto random = [&](uint64_t bound) { return scramble(++state) % bound; };
  std::set<int> statuses;
  for (int round = 0; round < 20'000; ++round) {
    std::string query = kQueryHeader + "\2n1\0\0\1\0\1"s;
    for (uint64_t edits = 1 + random(3); edits > 0; --edits) {
      const size_t at = random(query.size());
      const size_t count = random(4) == 0 ? random(600) : 1;
      query.replace(at, 1, count, static_cast<char>(random(256)));
    }
    if (random(4) == 0) query.resize(random(query.size()));
    const std::optional<std::string> answer = answer_dns_query(kHosts, query);
    if (!answer) continue;
    ASSERT_LE(answer->size(), 512U);
    ASSERT_EQ(answer->substr(0, 2), query.substr(0, 2));
    ASSERT_FALSE(answer_dns_query(kHosts, *answer));
    statuses.insert(answer->at(3) & 15);
  }
  EXPECT_EQ(statuses, (std::set{0, 1, 3, 4}));
}

}  // namespace
}  // namespace seedbed::guest::net
