// HttpVariables: what the {{references}} of a .http file stand for, at the line that is being read.
//
//   variables.define("host", "localhost:8000", line);
//   variables.expanded("{{host}}/users/{{id}}", line)   // "localhost:8000/users/{{id}}"
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "sim/programs/requests/files/editor_environment.h"
#include "sim/programs/requests/files/headers.h"
#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

class HttpVariables {
 public:
  explicit HttpVariables(RequestFile& file);

  // The references in `text` are expanded at each use.
  void define(const std::string& name, std::string_view text, size_t line);
  // The references in `value` are left to the client.
  void set(const std::string& name, std::string value);
  // The script at `line` gives it a value that only JavaScript can compute.
  void set_unknown(const std::string& name, size_t line);
  bool is_defined(const std::string& name) const { return definitions_.contains(name); }
  // Later references may use the request that the file has added last, under this name.
  void name_last_request(const std::string& name);

  // A reference to a reply adds a capture to its request. That reference, and one that nothing
  // defines, remain as {{name}}. Throws ConfigError.
  std::string expanded(std::string_view text, size_t line);

  Headers global_headers;      // that a script has set for all later requests
  std::string not_understood;  // a reference that expanded() has met; the caller clears it

 private:
  struct Definition {
    std::string text;
    size_t line = 0;
    bool is_final = false;
    bool is_unknown = false;
  };

  std::string value_of(std::string_view reference, size_t line, uint64_t place);
  std::string value_of_call(std::string_view call, size_t line, uint64_t place);
  std::optional<std::string> value_of_name(const std::string& name, size_t line);
  std::optional<std::string> value_of_request(std::string_view reference);

  RequestFile& file_;
  EditorEnvironment environment_;
  std::optional<Variables> dotenv_;  // read at its first use
  std::map<std::string, Definition> definitions_;
  std::map<std::string, size_t, std::less<>> named_requests_;
  size_t depth_ = 0;
};

}  // namespace seedbed::examples::files
