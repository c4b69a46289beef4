#include "sim/programs/requests/files/request_file.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/check.h"
#include "sim/core/guard.h"
#include "sim/os/process/host/file_bytes.h"
#include "sim/programs/compose/text_file.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

constexpr size_t kMaxIncludedBytes = size_t{1} << 20;
constexpr size_t kMaxSpentBytes = size_t{16} << 20;
// It is higher than kMaxRequests, because those to other hosts are left out later.
constexpr size_t kMaxWrittenRequests = 2000;

}  // namespace

RequestFile::RequestFile(const std::filesystem::path& folder, std::string name,
                         SharedReading& reading)
    : shared(reading),
      folder_(absolute(folder / ".")),
      name_(std::move(name)),
      path_(absolute(folder / name_)) {}

void RequestFile::refuse(size_t line, std::string_view what) const {
  const ChildDoor door;  // a file that has a runner is read within a run
  throw ConfigError(fmt::format("{}{}: {}", compose_file::shown_path(path_),
                                line == 0 ? "" : fmt::format(":{}", line), what));
}

void RequestFile::leave_out(size_t line, std::string_view why) {
  if (shared.left_out.size() >= kMaxRequests) refuse(line, "too many requests cannot be sent");
  const std::string place = place_of(line);
  shared.left_out.push_back(
      fmt::format("{} request of {} is left out: {}", line == 0 ? "a" : "the", place, why));
  shared.unsent.push_back(unsent_request(place, why));
}

void RequestFile::warn(size_t line, std::string_view what) {
  const std::string sentence = fmt::format("{}: {}", place_of(line), what);
  if (shared.left_out.size() < kMaxRequests && std::ranges::count(shared.left_out, sentence) == 0)
    shared.left_out.push_back(sentence);
}

std::string RequestFile::place_of(size_t line) const {
  return line == 0 ? name_ : fmt::format("{}{}{}", name_, is_recording ? '#' : ':', line);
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

std::string RequestFile::text_beside(std::string_view relative_path, size_t line) {
  return plain_text(read_beside(relative_path, line).value_or(""),
                    compose_file::shown_path(path_.parent_path() / relative_path));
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
        "{} cannot be read: {}", compose_file::shown_path(path),
        error ? error.message() : fmt::format("it is larger than {} MiB", max_bytes >> 20)));
  }
  std::optional<std::string> bytes = file_bytes(path);
  if (!bytes) throw ConfigError(fmt::format("{} cannot be read", compose_file::shown_path(path)));
  return std::move(*bytes);
}

}  // namespace seedbed::examples::files
