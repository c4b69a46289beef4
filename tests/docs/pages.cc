#include "tests/docs/pages.h"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "tests/pattern/pattern.h"

namespace seedbed::docs {
namespace {

// The lines of a page that are no code.
std::vector<std::string> prose_lines(std::string_view page) {
  std::vector<std::string> result;
  std::istringstream in{std::string(page)};
  bool in_code = false;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("```")) {
      in_code = !in_code;
    } else if (!in_code) {
      result.push_back(line);
    }
  }
  return result;
}

bool leaves_the_repository(const std::string& target) {
  return target.find("://") != std::string::npos || target.starts_with("mailto:");
}

std::string trimmed(std::string text) {
  const size_t first = text.find_first_not_of(" `");
  if (first == std::string::npos) return "";
  return text.substr(first, text.find_last_not_of(" `") - first + 1);
}

}  // namespace

std::vector<std::string> relative_links(std::string_view page) {
  static const Regex kCode("`[^`]*`");
  static const Regex kLink(R"re(\]\(([^)\s]+)( "[^"]*")?\))re");
  std::vector<std::string> links;
  for (const std::string& line : prose_lines(page)) {
    const std::string text = kCode.replace(line, "code");
    for (const RegexMatch& match : kLink.search_all(text)) {
      std::string target = match[1];
      if (leaves_the_repository(target)) continue;
      target = target.substr(0, target.find('#'));
      if (!target.empty()) links.push_back(target);
    }
  }
  return links;
}

std::string resolve(std::string_view page_path, std::string_view target) {
  const auto folder = std::filesystem::path(page_path).parent_path();
  return (folder / target).lexically_normal().generic_string();
}

std::vector<std::string> dead_links(std::string_view page_path, std::string_view page,
                                    const std::function<bool(const std::string&)>& exists) {
  std::vector<std::string> dead;
  for (const std::string& target : relative_links(page)) {
    if (!exists(resolve(page_path, target))) {
      dead.push_back(std::string(page_path) + " links to " + target + ", which does not exist");
    }
  }
  return dead;
}

std::vector<std::string> code_blocks(std::string_view page, std::string_view language) {
  std::vector<std::string> blocks;
  std::istringstream in{std::string(page)};
  bool in_code = false, wanted = false;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("```")) {
      in_code = !in_code;
      wanted = in_code && std::string_view(line).substr(3) == language;
      if (wanted) blocks.emplace_back();
    } else if (wanted) {
      blocks.back() += line + '\n';
    }
  }
  return blocks;
}

std::vector<std::string> marked_parts(std::string_view source) {
  std::vector<std::string> parts;
  std::istringstream in{std::string(source)};
  bool inside = false;
  size_t indentation = 0;
  for (std::string line; std::getline(in, line);) {
    if (trimmed(line) == "// ---") {
      inside = !inside;
      indentation = line.find('/');
      if (inside) parts.emplace_back();
    } else if (inside) {
      parts.back() += line.substr(std::min(indentation, line.size())) + '\n';
    }
  }
  return parts;
}

std::vector<std::string> code_problems(std::string_view page,
                                       const std::vector<std::string>& sources) {
  std::vector<std::string> problems;
  std::vector<std::string> parts;
  for (const std::string& source : sources) {
    for (std::string& part : marked_parts(source)) parts.push_back(std::move(part));
  }
  const std::vector<std::string> blocks = code_blocks(page, "cpp");
  for (const std::string& block : blocks) {
    if (std::find(parts.begin(), parts.end(), block) == parts.end()) {
      problems.push_back("no test has this code:\n" + block);
    }
  }
  for (const std::string& part : parts) {
    if (std::find(blocks.begin(), blocks.end(), part) == blocks.end()) {
      problems.push_back("this code is not on the page:\n" + part);
    }
  }
  return problems;
}

}  // namespace seedbed::docs
