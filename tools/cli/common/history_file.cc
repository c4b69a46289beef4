#include "tools/cli/common/history_file.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>
#include <set>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/load/files_read.h"
#include "sim/history/formats/gzip.h"
#include "sim/run/suggest.h"
#include "sim/trace/frame.h"
#include "sim/trace/reader.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

// Of a directory that holds no numbered files, these are read, the first that is there.
constexpr std::string_view kKnownNames[] = {"history.bincode", "test.jepsen", "history.edn",
                                            "history.txt", "operations.json"};

[[noreturn]] void fail(const std::string& path) {
  throw ConfigError(fmt::format("{}: cannot be read: {}", path, std::strerror(errno)));
}

std::string content_of(const std::string& path, const std::string& name) {
  const bool is_input = path == kStandardInput;
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> opened(
      is_input ? nullptr : std::fopen(path.c_str(), "rb"), std::fclose);
  std::FILE* file = is_input ? stdin : opened.get();
  if (file == nullptr) fail(name);
  note_input(is_input ? "/dev/stdin" : path);
  std::string content;
  struct stat status {};
  if (fstat(fileno(file), &status) == 0 && S_ISREG(status.st_mode)) {
    content.reserve(static_cast<size_t>(status.st_size));
  }
  char buffer[1 << 16];
  while (std::feof(file) == 0) {
    content.append(buffer, std::fread(buffer, 1, sizeof buffer, file));
    if (std::ferror(file) != 0) fail(name);
  }
  if (is_gzip(content)) return gunzip(content, name);
  return content;
}

// The number in a name such as T<n>.log or client-<n>, or nothing.
std::optional<uint64_t> number_between(std::string_view prefix, std::string_view name,
                                       std::string_view suffix) {
  if (!name.starts_with(prefix) || !name.ends_with(suffix)) return std::nullopt;
  const std::string digits(name.substr(prefix.size(), name.size() - prefix.size() - suffix.size()));
  const bool all =
      std::all_of(digits.begin(), digits.end(), [](char c) { return c >= '0' && c <= '9'; });
  if (!all || digits.empty() || digits.size() > 9) return std::nullopt;
  return std::stoull(digits);
}

// `file`, or else `file`.gz; nothing if neither exists.
std::optional<std::string> plain_or_packed(const fs::path& file) {
  std::error_code ignored;
  for (const std::string& path : {file.string(), file.string() + ".gz"}) {
    if (fs::exists(path, ignored)) return path;
  }
  return std::nullopt;
}

// The files of a directory that belong together, in the order of their numbers.
std::vector<std::string> numbered_files(const std::string& directory) {
  std::set<std::pair<uint64_t, std::string>> numbered;
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, error)) {
    fs::path path = entry.path();
    if (path.extension() == ".gz") path.replace_extension();
    const std::string name = path.filename().string();
    const std::optional<uint64_t> client = number_between("client-", name, "");
    const std::optional<uint64_t> number = client ? client : number_between("T", name, ".log");
    if (!number) continue;
    if (const auto file = plain_or_packed(client ? path / "operations.json" : path)) {
      numbered.emplace(*number, *file);
    }
  }
  if (error) throw ConfigError(fmt::format("{}: cannot be read: {}", directory, error.message()));
  std::vector<std::string> files;
  files.reserve(numbered.size());
  for (const auto& one : numbered) files.push_back(one.second);
  return files;
}

}  // namespace

HistoryFile::HistoryFile(const std::string& path) : path_(path) {
  std::error_code ignored;
  if (path != kStandardInput && fs::is_directory(path, ignored)) {
    add_directory();
  } else {
    add(path);
  }
}

void HistoryFile::add(const std::string& path) {
  names_.push_back(path == kStandardInput ? name() : path);
  contents_.push_back(content_of(path, names_.back()));
}

void HistoryFile::add_directory() {
  for (const std::string& file : numbered_files(path_)) add(file);
  directory_ = !contents_.empty();
  for (const std::string_view name : kKnownNames) {
    const std::optional<std::string> file = plain_or_packed(fs::path(path_) / name);
    if (contents_.empty() && file) add(*file);
  }
  if (contents_.empty()) {
    throw ConfigError(fmt::format(
        "{}: a directory without a history: expected T*.log or {}, or client-N/operations.json",
        path_, join_with(kKnownNames, ", ")));
  }
}

Input HistoryFile::input() const {
  Input input{.name = name(), .directory = directory_};
  for (size_t i = 0; i < contents_.size(); ++i) {
    input.files.push_back({.name = names_[i], .bytes = contents_[i]});
  }
  return input;
}

bool HistoryFile::is_trace() const {
  return !directory_ && !bytes().empty() &&
         (bytes().starts_with(kTraceMagic) || kTraceMagic.starts_with(bytes()));
}

const Format& format_of(const HistoryFile& file, const std::optional<std::string>& name) {
  std::vector<std::string> names;
  for (const Format& format : history_formats()) names.emplace_back(format.name);
  if (name) {
    if (const Format* format = find_format(*name)) return *format;
    throw ConfigError(unknown_name("format", *name, names, "seedbed list formats"));
  }
  if (const Format* format = detect_format(file.input())) return *format;
  if (file.bytes().empty()) {
    throw ConfigError(
        fmt::format("{}: the file is empty: neither a trace nor a history of a format "
                    "that can be told; --format says which",
                    file.name()));
  }
  throw ConfigError(
      fmt::format("{}: not a trace, and a history of none of these formats: {}{}", file.name(),
                  join_with(names, ", "),
                  file.bytes().find('\0') > 1 ? "" : ". UTF-16 needs a byte-order mark"));
}

History history_of_trace(const HistoryFile& file) {
  TraceReader reader(file.bytes(), file.name());
  HistoryBuilder builder;
  replay(reader, {&builder});
  if (!reader.complete()) throw ConfigError(reader.ending());
  return builder.take();
}

std::optional<History> load_history(const std::string& path,
                                    const std::optional<std::string>& format,
                                    std::string_view program) {
  const HistoryFile file(path);
  if (file.is_trace() && !format) return history_of_trace(file);
  HistoryReading reading = read_history(file.input(), format_of(file, format));
  for (const Finding& finding : reading.findings) {
    fmt::print(stderr, "{}: {}: {}\n", program, finding.fatal() ? "error" : "warning",
               to_string(finding));
  }
  return std::move(reading.history);
}

}  // namespace seedbed
