#include "protocols/sessions/token.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "protocols/parts/crypto/crypto.h"

namespace seedbed::sessions {
namespace {

constexpr int64_t kSecond = 1'000'000'000;

class TokenTest : public ::testing::Test {
 protected:
  std::optional<Claims> verify(const std::string& text) const {
    const std::optional<Envelope> envelope = parse_envelope(text, rules);
    return envelope ? open(*envelope, key, rules) : std::nullopt;
  }

  const Rules rules{{.idle = 10s, .lifetime = 60s, .skew = 1s, .revocation = 5s, .rotation = 30s}};
  const Key key{.id = 7, .secret = std::string(crypto::kKeyBytes, 'k'), .seals_until = 0};
  const Claims claims{.user = "ann", .session = {.id = "id", .data = "apples"}, .role = "admin"};
  const std::string token = seal(claims, key, std::string(crypto::kNonceBytes, 'n'));
};

TEST_F(TokenTest, OpensToItsClaimsAndDoesNotShowThem) {
  const std::optional<Claims> opened = verify(token);
  ASSERT_TRUE(opened);
  EXPECT_EQ(opened->user, "ann");
  EXPECT_EQ(opened->role, "admin");
  EXPECT_EQ(opened->session.data, "apples");
  EXPECT_EQ(crypto::from_base64url(token).value().find("apples"), std::string::npos);
}

TEST_F(TokenTest, NoFlippedBitNorTruncationNorPaddingIsAccepted) {
  for (size_t bit = 0; bit < 8 * token.size(); ++bit) {
    std::string changed = token;
    changed[bit / 8] = static_cast<char>(changed[bit / 8] ^ (1 << (bit % 8)));
    EXPECT_FALSE(verify(changed)) << bit;
  }
  for (size_t size = 0; size < token.size(); ++size) EXPECT_FALSE(verify(token.substr(0, size)));
  EXPECT_FALSE(verify(token + "="));
}

TEST_F(TokenTest, TheTwoKindsAreNotConfused) {
  const std::string reference = token_of({.user = "ann", .id = std::string(kIdBytes, 'i')});
  EXPECT_EQ(parse_reference(reference, rules).value().user, "ann");
  EXPECT_FALSE(verify(reference));
  EXPECT_FALSE(parse_reference(token, rules));
}

TEST_F(TokenTest, TheSkewExtendsASessionAndShortensTrust) {
  EXPECT_FALSE(rules.is_expired(claims.session, 11 * kSecond));
  EXPECT_TRUE(rules.is_expired(claims.session, 11 * kSecond + 1));
  const Session busy{.id = "id", .created = 0, .last_active = 60 * kSecond, .data = {}};
  EXPECT_FALSE(rules.is_expired(busy, 61 * kSecond));
  EXPECT_TRUE(rules.is_expired(busy, 61 * kSecond + 1));
  EXPECT_FALSE(rules.may_forget_logout(busy, 62 * kSecond));
  EXPECT_TRUE(rules.is_trusted(claims, 4 * kSecond - 1));
  EXPECT_FALSE(rules.is_trusted(claims, 4 * kSecond));
  EXPECT_FALSE(rules.is_retired(key, 12 * kSecond));
  EXPECT_TRUE(rules.is_retired(key, 12 * kSecond + 1));
}

}  // namespace
}  // namespace seedbed::sessions
