#include "sim/driver/files/output_file.h"

#include <fmt/format.h>
#include <sys/fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/host/shortage.h"
#include "sim/driver/load/files_read.h"
#include "sim/explore/concealed_trace.h"
#include "sim/os/secrets/secrets.h"

namespace seedbed {
namespace {

constexpr size_t kBufferBytes = 1 << 18;

// A signal handler can only find what is static. Of several files, the last to be begun.
constinit const char* unfinished_file = nullptr;

// By their canonical paths. A command may read such a file, and then replace it.
std::set<std::filesystem::path>& files_written() {
  static std::set<std::filesystem::path> files;
  return files;
}

std::filesystem::path canonical_file(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::canonical(path, ignored);
}

}  // namespace

std::string objection_to_replacing(const std::string& path, OutputKind kind) {
  std::error_code ignored;
  if (kind == OutputKind::kOwn || is_stream_path(path) || !std::filesystem::exists(path, ignored))
    return "";
  if (is_noted_input(path) && !files_written().contains(canonical_file(path)))
    return "this command reads it";
  std::string head(kOutputHeadBytes, '\0');
  std::ifstream file(path, std::ios::binary);
  if (!file) return "it cannot be read";
  head.resize(static_cast<size_t>(file.read(head.data(), std::ssize(head)).gcount()));
  return head.empty() || is_of_kind(head, kind) ? "" : fmt::format("it is no {}", name_of(kind));
}

void require_writable(const std::string& path, OutputKind kind) {
  // The reader of a named pipe would take the trial for the whole file.
  if (std::error_code ignored; !std::filesystem::is_fifo(path, ignored))
    const OutputFile trial(path, kind);
}

bool is_stream_path(const std::string& path) {
  // These name an open descriptor, which may refer to an ordinary file.
  if (path == "/dev/stdout" || path == "/dev/stderr" || path.starts_with("/dev/fd/")) return true;
  struct stat info {};
  return stat(path.c_str(), &info) == 0 && !S_ISREG(info.st_mode);
}

void refuse_output(const std::string& message, int error) {
  if (shortage_behind(error) == Shortage::kSpace) throw OutputError(message);
  throw ConfigError(message);
}

bool OutputAttempts::attempt(const std::function<void()>& write) {
  std::exception_ptr error;
  try {
    write();
  } catch (const OutputError&) {
    error = std::current_exception();
  } catch (const ConfigError&) {
    error = std::current_exception();
  }
  if (!first_error_) first_error_ = error;
  return !error;
}

void OutputAttempts::finish() const {
  if (first_error_) std::rethrow_exception(first_error_);
}

void require_replaceable(const std::string& path, OutputKind kind) {
  const std::string objection = objection_to_replacing(path, kind);
  if (objection.empty()) return;
  throw ConfigError(
      fmt::format("{}: will not be replaced, because {}: name another file", path, objection));
}

OutputFile::OutputFile(std::string path, OutputKind kind, Content content)
    : path_(std::move(path)), kind_(kind), content_(content) {
  require_replaceable(path_, kind_);
  if (is_stream_path(path_)) {
    written_path_ = path_;
    file_ = open(path_.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
  } else {
    written_path_ = fmt::format("{}.part-{}", path_, getpid());
    file_ = open(written_path_.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
    unfinished_file = written_path_.c_str();
  }
  if (file_ < 0) {
    unfinished_file = nullptr;
    const int error = errno;
    refuse_output(fmt::format("{}: cannot be written: {}", path_, std::strerror(error)), error);
  }
}

OutputFile::~OutputFile() {
  if (file_ < 0) return;
  close(file_);
  if (written_path_ != path_) unlink(written_path_.c_str());
  if (unfinished_file == written_path_.c_str()) unfinished_file = nullptr;
}

void OutputFile::write(std::string_view bytes) noexcept {
  if (error_ != 0) return;
  buffer_.append(bytes);
  if (buffer_.size() >= kBufferBytes) flush(/*is_last=*/false);
}

// A part of a file may end within a secret, so only the whole frames of a trace leave early.
std::string OutputFile::take_concealed_bytes(bool is_last) {
  is_trace_ |= buffer_.starts_with(kTraceMagic);
  std::string bytes = is_trace_ ? take_concealed_frames(buffer_) : "";
  if (is_last) bytes += masked(std::exchange(buffer_, {}));
  return bytes;
}

void OutputFile::flush(bool is_last) noexcept {
  const bool conceals = content_ == Content::kMasked && knows_secrets();
  const std::string concealed_bytes = conceals ? take_concealed_bytes(is_last) : "";
  const std::string& bytes = conceals ? concealed_bytes : buffer_;
  size_t done = 0;
  while (done < bytes.size() && error_ == 0) {
    const ssize_t count = ::write(file_, bytes.data() + done, bytes.size() - done);
    if (count >= 0) {
      done += static_cast<size_t>(count);
    } else if (errno != EINTR) {
      error_ = errno;
    }
  }
  if (!conceals) buffer_.clear();
}

void OutputFile::commit() {
  require_replaceable(path_, kind_);  // another output may have taken the name
  flush(/*is_last=*/true);
  if (close(file_) != 0 && error_ == 0) error_ = errno;
  file_ = -1;
  const bool renamed = written_path_ != path_;
  if (error_ == 0 && renamed && std::rename(written_path_.c_str(), path_.c_str()) != 0) {
    error_ = errno;
  }
  if (unfinished_file == written_path_.c_str()) unfinished_file = nullptr;
  if (error_ == 0) return void(files_written().insert(canonical_file(path_)));
  if (renamed) unlink(written_path_.c_str());
  throw OutputError(fmt::format("{}: could not be written: {}", path_, std::strerror(error_)));
}

void remove_unfinished_output() noexcept {
  if (unfinished_file != nullptr) unlink(unfinished_file);
}

}  // namespace seedbed
