// Streams of bytes: files, the members of archives, and their digests.
//
//   Archive tar(file_stream("layer.tar.gz"), Archive::Format::kTar);
//   while (archive_entry* entry = tar.next_entry()) use(entry, tar.read());
//
// Everything in this folder reports a bad image as ConfigError.
#pragma once

#include <archive.h>
#include <archive_entry.h>
#include <sodium.h>

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace seedbed::container {

// Returns the next bytes, which stay valid until the next call; none at the end.
using Stream = std::function<std::string_view()>;

Stream file_stream(const std::filesystem::path& path);

// Reads with libarchive, and undoes gzip and zstd.
class Archive {
 public:
  enum class Format {
    kTar,
    kRaw,  // one entry with all bytes
  };
  Archive(Stream input, Format format);
  // A tar file, in which it can skip without reading.
  explicit Archive(const std::filesystem::path& file);
  Archive(const Archive&) = delete;
  Archive& operator=(const Archive&) = delete;

  // Null at the end.
  archive_entry* next_entry();
  // The Stream of the present entry.
  std::string_view read();

 private:
  explicit Archive(Format format);
  [[noreturn]] void fail() const;

  std::unique_ptr<archive, int (*)(archive*)> reader_;
  Stream input_;
  std::string input_error_;  // an exception must not pass through libarchive
  std::string buffer_;
};

class Digest {
 public:
  Digest();
  void add(std::string_view bytes);
  // "sha256:" and 64 digits. Call it once.
  std::string finish();

 private:
  crypto_hash_sha256_state state_{};
};

std::string digest_of(std::string_view bytes);
// The digits of `digest`, which are safe in a path. Throws unless it has the form above.
std::string digits_of(const std::string& digest);

}  // namespace seedbed::container
