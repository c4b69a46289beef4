#include "sim/programs/requests/files/request_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "sim/core/check.h"
#include "sim/history/formats/encoding.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

constexpr size_t kMaxIncludedBytes = size_t{1} << 20;
constexpr size_t kMaxSpentBytes = size_t{16} << 20;
// It is higher than kMaxRequests, because those to other hosts are left out later.
constexpr size_t kMaxWrittenRequests = 2000;

std::string path_for_messages(const std::filesystem::path& path) {
  return path.lexically_normal().lexically_proximate(std::filesystem::current_path()).string();
}

}  // namespace

RequestFile::RequestFile(const std::filesystem::path& folder, std::string name,
                         SharedReading& reading)
    : shared(reading), folder_(folder), name_(std::move(name)), path_(absolute(folder / name_)) {}

void RequestFile::refuse(size_t line, std::string_view what) const {
  throw ConfigError(fmt::format("{}{}: {}", path_for_messages(path_),
                                line == 0 ? "" : fmt::format(":{}", line), what));
}

void RequestFile::leave_out(size_t line, std::string_view why) {
  if (shared.left_out.size() >= kMaxRequests) refuse(line, "too many requests cannot be sent");
  shared.left_out.push_back(fmt::format("the request of {}:{} is left out: {}", name_, line, why));
  shared.unsent.push_back(unsent_request(fmt::format("{}:{}", name_, line), why));
}

Unsent unsent_request(const std::string& place, std::string_view why) {
  Unsent unsent;
  unsent.set_place(place);
  unsent.set_why(std::string(why));
  return unsent;
}

void RequestFile::spend(size_t bytes, size_t line) {
  constexpr size_t kLeastCost = 64;  // so that empty values count too
  spent_bytes_ += std::max(bytes, kLeastCost);
  if (spent_bytes_ > kMaxSpentBytes)
    refuse(line, "with its variables and included files, the file grows beyond 16 MiB");
}

std::optional<std::string> RequestFile::read_beside(std::string_view relative_path, size_t line) {
  constexpr size_t kCostOfFile = 4096;
  spend(kCostOfFile, line);
  std::error_code ignored;
  std::filesystem::path path = path_.parent_path() / relative_path;
  if (!is_regular_file(path, ignored)) path = folder_ / relative_path;
  if (!is_regular_file(path, ignored)) return std::nullopt;
  std::string bytes;
  try {
    bytes = bytes_of_file(path, kMaxIncludedBytes);
  } catch (const ConfigError& error) {
    refuse(line, error.what());
  }
  spend(bytes.size(), line);
  return bytes;
}

void RequestFile::add(WrittenRequest request) {
  if (!is_recording && requests.size() >= kMaxWrittenRequests) {
    refuse(request.line, fmt::format("the file has more than {} requests, and a scenario takes {}",
                                     kMaxWrittenRequests, kMaxRequests));
  }
  requests.push_back(std::move(request));
}

std::string RequestFile::capture(size_t index, std::string_view wanted_name,
                                 const std::string& selection) {
  std::string& known = captures_[{index, selection}];
  if (!known.empty()) return known;
  // A name is set only once, so that it means one reply in whichever order the requests are sent.
  const std::string wanted = variable(wanted_name);
  known = wanted;
  for (size_t& uses = shared.captured_names[wanted]; uses++ > 0;) {
    known = variable(fmt::format("{}.{}", wanted_name, uses));
    if (shared.captured_names.try_emplace(known, 1).second) break;
  }
  Capture& capture = *requests.at(index).request.add_capture();
  capture.set_variable(known.substr(2, known.size() - 4));
  capture.set_selection(selection);
  return known;
}

std::string bytes_of_file(const std::filesystem::path& path, size_t max_bytes) {
  std::error_code error;
  const uintmax_t size = file_size(path, error);
  if (size > max_bytes) {
    throw ConfigError(fmt::format(
        "{} cannot be read: {}", path_for_messages(path),
        error ? error.message() : fmt::format("it is larger than {} MiB", max_bytes >> 20)));
  }
  std::string bytes(size, '\0');
  if (!std::ifstream(path, std::ios::binary).read(bytes.data(), std::ssize(bytes)))
    throw ConfigError(fmt::format("{} cannot be read", path_for_messages(path)));
  return bytes;
}

std::string clean_text(std::string_view bytes) {
  const PlainInput plain({.files = {{.bytes = bytes}}});
  std::string text(plain.input().files[0].bytes);
  std::erase(text, '\r');
  return text;
}

}  // namespace seedbed::examples::files
