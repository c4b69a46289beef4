#include "sim/driver/load/files_read.h"

#include <filesystem>
#include <set>

namespace seedbed {
namespace {

std::set<std::filesystem::path>& inputs_of_command() {
  static std::set<std::filesystem::path> inputs;
  return inputs;
}

}  // namespace

void note_input(const std::string& path) {
  std::error_code error;
  const std::filesystem::path file = std::filesystem::canonical(path, error);
  if (!error) inputs_of_command().insert(file);
}

void forget_input(const std::string& path) {
  std::error_code ignored;
  inputs_of_command().erase(std::filesystem::canonical(path, ignored));
}

bool is_noted_input(const std::string& path) {
  std::error_code ignored;
  return inputs_of_command().contains(std::filesystem::canonical(path, ignored));
}

}  // namespace seedbed
