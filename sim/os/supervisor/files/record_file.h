// The file to which a program writes its records: assertions, observations and operations. All that
// is written to it is appended to Kernel::records.
#pragma once

namespace seedbed::guest {

inline constexpr const char* kRecordFolder = "/proc/seedbed";
inline constexpr const char* kRecordFile = "/proc/seedbed/sdk.jsonl";

}  // namespace seedbed::guest
