#include "sim/os/supervisor/code/users_code.h"

#include <optional>
#include <string_view>

#include "sim/os/supervisor/code/binary.h"

namespace seedbed::guest {
namespace {

std::string_view file_of_go_function(const code::GoTable& go, std::string_view name) {
  for (const code::GoFunction& function : go.functions()) {
    if (go.name_of(function) == name) return go.file_at(function, function.begin);
  }
  return {};
}

// `go test` generates this file, which has main.main.
constexpr std::string_view kGoTestMain = "_testmain.go";

// Only the package under test has its tests in the binary.
std::string_view file_of_main_module(const code::GoTable& go) {
  const std::string_view main = file_of_go_function(go, "main.main");
  if (!main.ends_with(kGoTestMain)) return main;
  for (const code::GoFunction& function : go.functions()) {
    const std::string_view file = go.file_at(function, function.begin);
    if (file.ends_with("_test.go")) return file;
  }
  return main;
}

// The folder of a downloaded module ends in its version. Empty for any other file.
std::string_view downloaded_module_of(std::string_view file) {
  const size_t version = file.find("@v");
  return version == std::string_view::npos ? "" : file.substr(0, file.find('/', version));
}

std::vector<code::AddressRange> users_functions_in(code::Binary& binary) {
  const code::GoTable& go = binary.go();
  const code::GoOrigins& origins = binary.go_origins();
  std::vector<code::AddressRange> ranges;
  for (const code::GoFunction& function : go.functions()) {
    if (origins.of(go.file_at(function, function.begin)) != code::GoOrigins::Origin::kMainModule)
      continue;
    if (const std::optional<uint64_t> offset = binary.file.offset_of_code(function))
      ranges.push_back({*offset, *offset + function.size()});
  }
  return ranges;
}

}  // namespace

code::GoOrigins::GoOrigins(const GoTable& go) : main_(file_of_main_module(go)) {
  const std::string_view runtime = file_of_go_function(go, "runtime.main");
  root_ = runtime.substr(0, runtime.rfind("runtime/"));
}

// With -trimpath, the files of Go have no common folder. Other files begin with their module, whose
// first element has a dot unless it is the main one.
code::GoOrigins::Origin code::GoOrigins::of(std::string_view file) const {
  const auto top_folder = [](std::string_view path) { return path.substr(0, path.find('/')); };
  const bool is_like_main = top_folder(file) == top_folder(main_);
  const bool is_of_go = root_.empty() ? !is_like_main && top_folder(file).find('.') == file.npos
                                      : file.starts_with(root_);
  if (is_of_go || !file.ends_with(".go") || file.ends_with(kGoTestMain)) return Origin::kGo;
  const bool is_main = file.find("/vendor/") == file.npos && (!root_.empty() || is_like_main) &&
                       downloaded_module_of(file) == downloaded_module_of(main_);
  return is_main ? Origin::kMainModule : Origin::kOtherModule;
}

std::vector<code::AddressRange> users_go_code_in(const std::string& path) {
  std::vector<code::AddressRange> ranges;
  code::with_binary(path, [&](code::Binary& binary) { ranges = users_functions_in(binary); });
  return ranges;
}

}  // namespace seedbed::guest
