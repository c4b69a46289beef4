// ExampleValues: values that fit the schemas of an OpenAPI description, as texts of JSON.
//
//   ExampleValues values(document, {"user"}, file);
//   values.of_schema(schema, "")   // {"user_id": {{user_id}}, "count": 1}
#pragma once

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/programs/compose/tree.h"
#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

using compose_file::Tree;

class ExampleValues {
 public:
  using Members = std::vector<std::pair<std::string, std::string>>;

  // `created` has the stems of what the operations create. An id of those becomes a variable.
  ExampleValues(const Tree& document, std::set<std::string> created, RequestFile& file)
      : document_(document), created_(std::move(created)), file_(file) {}

  // What a $ref leads to, or else `node`.
  const Tree& resolved(const Tree& node);
  // The example of a parameter or a media type, or else a value of its schema.
  std::string of_holder(const Tree& holder, const std::string& name);
  std::string of_schema(const Tree& schema, const std::string& name, int depth = 0);

  std::string obstacle;  // why a value is not valid; the caller clears it

 private:
  std::optional<std::string> stated_value(const Tree& holder, const Tree& type);
  void add_members(const Tree& schema, std::set<std::string> required, int depth, Members& members);
  std::string text_for(const Tree& schema, const std::string& name);

  const Tree& document_;
  std::set<std::string> created_;
  RequestFile& file_;
};

}  // namespace seedbed::examples::files
