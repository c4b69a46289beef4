#include <gtest/gtest.h>

#include <string>

#include "sim/core/hash.h"
#include "sim/programs/network/certificate_watch.h"

namespace seedbed::programs {
namespace {

// Made for this test, with `openssl req -x509`. Its key was thrown away.
constexpr const char* kCertificate = R"(-----BEGIN CERTIFICATE-----
MIIBLjCB4aADAgECAhRIupZUxZF5n48CkzBMYANI21gxxzAFBgMrZXAwDDEKMAgG
A1UEAwwBdDAgFw0yNjEyMzEwMzEwMzNaGA8yMDgxMTAwMzAzMTAzM1owDDEKMAgG
A1UEAwwBdDAqMAUGAytlcAMhAPRTjX9KFIXMXBNUTOEwcbwFMzyFTA3TnMWgLRbu
Qvyko1MwUTAdBgNVHQ4EFgQUjQA8pGYwgkqzJFobhooCh0Fxw98wHwYDVR0jBBgw
FoAUjQA8pGYwgkqzJFobhooCh0Fxw98wDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXAD
QQBjlBkOWC8yjB5ug1fHJ4B33hTeOGMHgrIg0zAG2pykHbdBfhYSSJ2TX4a0TmD8
XSeUofw/MtRShfX/oANOSOwM
-----END CERTIFICATE-----
)";

TEST(Certificates, HaveTheirValidityInBothFormsOfTime) {
  const CertificateValidity validity =
      validity_of_certificate(kCertificate).value_or(CertificateValidity());
  EXPECT_EQ(validity.begin.count(), 1798686633);
  EXPECT_EQ(validity.end.count(), 3526686633);
}

TEST(Certificates, MayBeDamagedInAnyWay) {
  constexpr std::string_view kPieces = "AQgw/+09=-";
  int readable = 0;
  constexpr int kRounds = 5000;
  for (uint64_t round = 0; round < kRounds; ++round) {
    std::string text = kCertificate;
    text[scramble(round) % text.size()] = kPieces[scramble(~round) % kPieces.size()];
    if (round % 4 == 0) text.resize(scramble(round + kRounds) % text.size());
    readable += validity_of_certificate(text) ? 1 : 0;
  }
  EXPECT_GT(readable, kRounds / 4);
  EXPECT_LT(readable, kRounds * 9 / 10);
}

}  // namespace
}  // namespace seedbed::programs
