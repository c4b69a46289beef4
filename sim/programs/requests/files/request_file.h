// RequestFile: one file of requests while it is read. The reader of each format fills it in.
//
//   RequestFile file("shop/requests.http", made_up_secrets);
//   read_http_file(text, file);
//   for (const WrittenRequest& written : file.requests) use(written.url, written.request);
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/history/formats/plain_text.h"
#include "sim/os/process/variables.h"
#include "sim/programs/plan/examples.pb.h"

namespace seedbed::examples::files {

// A request whose service is not known yet.
struct WrittenRequest {
  size_t line = 0;            // or the number of a recording's entry
  std::string url;            // it may lack its scheme and its host, and is not encoded yet
  Request request;            // with its method, headers, body, captures and recorded reply
  std::string obstacle = {};  // why it cannot be sent, which is a gap if it is meant for a service
};

// What the files of one scenario share.
struct SharedReading {
  Variables made_up_secrets = {};  // what the programs get for these variables of the project
  // The values that the files take from the shell and from private files, with their names.
  std::map<std::string, std::string> private_values = {};
  std::map<std::string, size_t> captured_names = {};  // how often each was wanted
  std::vector<std::string> left_out = {};
  std::vector<Unsent> unsent = {};  // the gaps among those
};

class RequestFile {
 public:
  // `name` is the path from `folder`, which is that of the scenario.
  RequestFile(const std::filesystem::path& folder, std::string name, SharedReading& reading);

  // Throws ConfigError, which begins with the file and, unless that is 0, the line.
  [[noreturn]] void refuse(size_t line, std::string_view what) const;
  // Notes that the request of `line` cannot be sent, which is a gap.
  void leave_out(size_t line, std::string_view why);

  // A warning about `line`, which is no gap.
  void warn(size_t line, std::string_view what);

  // Counts the work of variables and included files, and throws once it exceeds the limit.
  void spend(size_t bytes, size_t line);
  // The bytes of a file that is named relative to this one, or else to the scenario. Nothing if
  // there is none.
  std::optional<std::string> read_beside(std::string_view relative_path, size_t line);
  // The same for a text. Empty if there is no such file.
  std::string text_beside(std::string_view relative_path, size_t line);

  // Throws if a hand-written file has too many.
  void add(WrittenRequest request);
  // Lets the reply to `requests[index]` set a new variable, and returns its {{name}}.
  std::string capture(size_t index, std::string_view wanted_name, const std::string& selection);

  // "a.http:12", "a.har#12", or only the name for line 0.
  std::string place_of(size_t line) const;
  const std::string& name() const { return name_; }
  const std::filesystem::path& folder() const { return folder_; }
  const std::filesystem::path& path() const { return path_; }

  SharedReading& shared;
  std::vector<WrittenRequest> requests;
  bool is_recording = false;

 private:
  std::filesystem::path folder_;
  std::string name_;
  std::filesystem::path path_;
  size_t spent_bytes_ = 0;
  std::map<std::pair<size_t, std::string>, std::string> captures_;  // by request and selection
};

Unsent unsent_request(const std::string& place, std::string_view why);

// The most requests that a scenario can have.
inline constexpr size_t kMaxRequests = 200;

// The bytes of a regular file of at most `max_bytes`. Throws ConfigError.
std::string bytes_of_file(const std::filesystem::path& path, size_t max_bytes);

}  // namespace seedbed::examples::files
