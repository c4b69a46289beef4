#include "protocols/parts/crypto/crypto.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

namespace seedbed::crypto {
namespace {

std::string from_hex(std::string_view hex) {
  std::string bytes;
  for (size_t i = 0; i < hex.size(); i += 2) {
    bytes.push_back(static_cast<char>(std::stoi(std::string(hex.substr(i, 2)), nullptr, 16)));
  }
  return bytes;
}

std::string with_bit_flipped(std::string bytes, size_t bit) {
  bytes[bit / 8] = static_cast<char>(bytes[bit / 8] ^ (1 << (bit % 8)));
  return bytes;
}

// The examples of FIPS 180.
TEST(Sha256, MatchesThePublishedVectors) {
  EXPECT_EQ(sha256(""),
            from_hex("e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"));
  EXPECT_EQ(sha256("abc"),
            from_hex("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"));
  EXPECT_EQ(sha256("abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq"),
            from_hex("248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1"));
}

// RFC 8032, section 7.1, tests 1 and 2.
TEST(Ed25519, MatchesThePublishedVectors) {
  const SigningKey first(
      from_hex("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60"));
  EXPECT_EQ(first.public_key(),
            from_hex("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"));
  EXPECT_EQ(first.sign(""),
            from_hex("e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e06522490155"
                     "5fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b"));
  const SigningKey second(
      from_hex("4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb"));
  EXPECT_EQ(second.public_key(),
            from_hex("3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c"));
  EXPECT_EQ(second.sign("r"),
            from_hex("92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da"
                     "085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00"));
}

TEST(Ed25519, VerifiesOnlyTheSignedMessageUnderItsKey) {
  const SigningKey key(std::string(kKeyBytes, 'a'));
  const std::string signature = key.sign("message");
  EXPECT_TRUE(verify(key.public_key(), "message", signature));
  EXPECT_FALSE(verify(key.public_key(), "massage", signature));
  EXPECT_FALSE(verify(SigningKey(std::string(kKeyBytes, 'b')).public_key(), "message", signature));
  EXPECT_FALSE(verify(key.public_key(), "message", signature.substr(1)));
  EXPECT_FALSE(verify("", "message", signature));
  for (size_t bit = 0; bit < 8 * signature.size(); ++bit) {
    EXPECT_FALSE(verify(key.public_key(), "message", with_bit_flipped(signature, bit))) << bit;
  }
}

// draft-irtf-cfrg-xchacha, appendix A. The tag depends on every byte of the ciphertext.
TEST(XChaCha20Poly1305, MatchesThePublishedVector) {
  const std::string sealed =
      encrypt(from_hex("808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9f"),
              from_hex("404142434445464748494a4b4c4d4e4f5051525354555657"),
              from_hex("50515253c0c1c2c3c4c5c6c7"),
              "Ladies and Gentlemen of the class of '99: If I could offer you only one tip for the "
              "future, sunscreen would be it.");
  EXPECT_EQ(sealed.substr(sealed.size() - kTagBytes), from_hex("c0875924c1c7987947deafd8780acf49"));
}

TEST(XChaCha20Poly1305, RoundTripsPlaintextsOfAnyLength) {
  const std::string key(kKeyBytes, 'k');
  const std::string nonce(kNonceBytes, 'n');
  for (const size_t size : {0, 1, 63, 64, 65, 5000}) {
    const std::string plaintext(size, '\0');
    const std::string sealed = encrypt(key, nonce, "header", plaintext);
    EXPECT_EQ(sealed.size(), size + kTagBytes);
    EXPECT_EQ(decrypt(key, nonce, "header", sealed), plaintext);
  }
}

TEST(XChaCha20Poly1305, RejectsAnyChange) {
  const std::string key(kKeyBytes, 'k');
  const std::string nonce(kNonceBytes, 'n');
  const std::string sealed = encrypt(key, nonce, "header", "secret");
  for (size_t bit = 0; bit < 8 * sealed.size(); ++bit) {
    EXPECT_FALSE(decrypt(key, nonce, "header", with_bit_flipped(sealed, bit))) << bit;
  }
  for (size_t size = 0; size < sealed.size(); ++size) {
    EXPECT_FALSE(decrypt(key, nonce, "header", sealed.substr(0, size))) << size;
  }
  EXPECT_FALSE(decrypt(with_bit_flipped(key, 0), nonce, "header", sealed));
  EXPECT_FALSE(decrypt(key, with_bit_flipped(nonce, 0), "header", sealed));
  EXPECT_FALSE(decrypt(key, nonce.substr(1), "header", sealed));
  EXPECT_FALSE(decrypt(key, nonce, "footer", sealed));
}

TEST(Base64Url, RoundTripsEveryByte) {
  EXPECT_EQ(to_base64url("foobar"), "Zm9vYmFy");
  EXPECT_EQ(to_base64url("\xfb\xff"), "-_8");
  std::string bytes;
  for (int byte = 0; byte < 256; ++byte) {
    EXPECT_EQ(from_base64url(to_base64url(bytes)), bytes);
    bytes.push_back(static_cast<char>(255 - byte));
  }
}

TEST(Base64Url, DecodesOnlyTheCanonicalSpelling) {
  ASSERT_EQ(from_base64url("Zg"), "f");
  for (const std::string_view text : {"Zg=", "Zg==", "Zh", "Z", " Zg", "Zg\n", "+/8"}) {
    EXPECT_FALSE(from_base64url(text)) << text;
  }
  int accepted = 0;
  for (int byte = 0; byte < 256; ++byte) {
    accepted += from_base64url(std::string("AAA") + static_cast<char>(byte)) ? 1 : 0;
  }
  EXPECT_EQ(accepted, 64);
}

}  // namespace
}  // namespace seedbed::crypto
