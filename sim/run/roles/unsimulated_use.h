// The probe by which a run says that a program has relied on something that is not simulated. Any
// failure may follow from that, so such a run is inconclusive unless it passes.
#pragma once

namespace seedbed {

// Its detail says what the program did.
inline constexpr const char* kUnsimulatedUseProbe = "servers.unsimulated_use";
// Has a sentence as its detail, which the message of a failure gets as a hint.
inline constexpr const char* kInvalidCertificateProbe = "servers.invalid_certificate";

}  // namespace seedbed
