// JUnit's XML, which build servers read. There is no official schema. This form is valid by
// junit-10.xsd of Jenkins' xUnit plugin, and GitLab accepts it.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace seedbed {

struct JUnitCase {
  std::string name;
  std::string tag;  // "failure", "error" or "skipped"; empty if the case passed
  std::string type;
  std::string message;
  std::string text;
  std::chrono::milliseconds time{};
};

struct JUnitSuite {
  std::string name;
  std::string file;  // may be empty
  std::vector<std::pair<std::string, std::string>> properties;
  std::vector<JUnitCase> cases;
};

// The whole file. The time of a suite, and that of the file, is the sum over its cases.
std::string junit_document(std::string_view name, const std::vector<JUnitSuite>& suites);

}  // namespace seedbed
