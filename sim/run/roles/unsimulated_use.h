// The probe by which a run says that a program has relied on something that is not simulated. Any
// failure may follow from that, so such a run is inconclusive unless it passes.
#pragma once

namespace seedbed {

// Its detail says what the program did.
inline constexpr const char* kUnsimulatedUseProbe = "servers.unsimulated_use";
// A program has read a certificate that is younger than the simulated date. Its detail is a
// sentence.
inline constexpr const char* kYoungCertificateProbe = "servers.young_certificate";
// The same for an expired one, which a test may use on purpose. A failure only gets it as a hint.
inline constexpr const char* kInvalidCertificateProbe = "servers.invalid_certificate";

}  // namespace seedbed
