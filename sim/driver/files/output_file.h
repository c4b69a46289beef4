// OutputFile: a file that appears under its name only when it is complete.
//
//   OutputFile file("failure.trace", OutputKind::kTrace);   // ConfigError if it may not be written
//   file.write(bytes);                                      // remembers errors
//   file.commit();                                          // OutputError if one has occurred
//
// It replaces no input of the command, and no file of another kind unless that is empty.
// It is written beside its place under another name, and renamed. What is not an ordinary file
// (a pipe, /dev/stdout) is written to directly. Secrets are masked, or in a trace made up.
#pragma once

#include <exception>
#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "sim/driver/files/output_kinds.h"

namespace seedbed {

// Something could not be written, although it could be begun: a full disk, as a rule.
class OutputError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// True for an open descriptor, a pipe or a device. OutputFile appends to those.
bool is_stream_path(const std::string& path);

// A file or a folder could not be created, with the errno `error`. Throws OutputError if the disk
// is full, and otherwise ConfigError.
[[noreturn]] void refuse_output(const std::string& message, int error);

// Lets a command write its files first, so that its report names only those that were written, and
// still print that report after a failure.
class OutputAttempts {
 public:
  // Calls `write`, and returns false if it has thrown OutputError or ConfigError.
  bool attempt(const std::function<void()>& write);
  // Throws the first of those errors.
  void finish() const;

 private:
  std::exception_ptr first_error_;
};

// Why an output of that kind may not replace the file `path`; empty if it may, or if there is none.
std::string objection_to_replacing(const std::string& path, OutputKind kind);
// Throws ConfigError with that objection.
void require_replaceable(const std::string& path, OutputKind kind);
// Throws the ConfigError that an OutputFile would throw, so that a command can refuse early.
void require_writable(const std::string& path, OutputKind kind);

class OutputFile {
 public:
  enum class Content {
    kMasked,
    // For an archive whose content has passed the gate already, and for a copy of a user's file.
    kVerbatim,
  };

  OutputFile(std::string path, OutputKind kind, Content content = Content::kMasked);
  // Removes what was not committed.
  ~OutputFile();
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  // Never throws; after an error nothing more is written.
  void write(std::string_view bytes) noexcept;
  // Closes the file and gives it its name.
  void commit();

  const std::string& path() const { return path_; }

 private:
  void flush(bool is_last) noexcept;
  std::string take_concealed_bytes(bool is_last);

  std::string path_;
  std::string written_path_;  // where it is until commit()
  OutputKind kind_;
  Content content_;
  bool is_trace_ = false;
  std::string buffer_;
  int file_ = -1;
  int error_ = 0;  // errno of the first failure
};

// Removes the file that is being written, if there is one: for signal handlers that end the
// process.
void remove_unfinished_output() noexcept;

}  // namespace seedbed
