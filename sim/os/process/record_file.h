// RecordFile: the file to which an Antithesis SDK in a child process writes its records. It exists
// only in memory. Within a run, the caller holds the door.
#pragma once

#include <string>
#include <string_view>

namespace seedbed {

// The variable that names the file for an SDK.
inline constexpr const char* kRecordFileVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT";

// True for a line of stdout that is no output of the program's: a blank one, or the notice that the
// Python SDK prints when it opens the file.
bool is_ignored_line(std::string_view line);

class RecordFile {
 public:
  // Throws std::system_error.
  RecordFile();
  ~RecordFile();
  RecordFile(const RecordFile&) = delete;
  RecordFile& operator=(const RecordFile&) = delete;

  // By which the user's other processes can open the file.
  std::string path() const;
  // Removes and returns what has been written. Returns at most `max_bytes`, and drops the rest.
  std::string take(size_t max_bytes) const;

 private:
  int descriptor_;
};

}  // namespace seedbed
