#include "sim/os/image/streams.h"

#include <fmt/format.h>

#include <array>
#include <fstream>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/codes.h"

namespace seedbed::container {
namespace {

constexpr size_t kBlockBytes = 128 << 10;
constexpr std::string_view kAlgorithm = "sha256:";

}  // namespace

Stream file_stream(const std::filesystem::path& path) {
  std::error_code ignored;
  if (!is_regular_file(path, ignored)) throw ConfigError("there is no file " + path.string());
  const auto file = std::make_shared<std::ifstream>(path, std::ios::binary);
  if (!*file) throw ConfigError(path.string() + " cannot be read");
  return [file, block = std::string(kBlockBytes, '\0')]() mutable {
    const auto size = static_cast<size_t>(file->read(block.data(), kBlockBytes).gcount());
    return std::string_view(block.data(), size);
  };
}

Archive::Archive(Format format)
    : reader_(archive_read_new(), archive_read_free), buffer_(kBlockBytes, '\0') {
  archive_read_support_filter_gzip(reader_.get());
  archive_read_support_filter_zstd(reader_.get());
  archive_read_support_format_empty(reader_.get());
  if (format == Format::kTar) archive_read_support_format_tar(reader_.get());
  if (format == Format::kRaw) archive_read_support_format_raw(reader_.get());
}

Archive::Archive(Stream input, Format format) : Archive(format) {
  input_ = std::move(input);
  const auto supply = [](archive* /*reader*/, void* self, const void** bytes) -> la_ssize_t {
    Archive& owner = *static_cast<Archive*>(self);
    try {
      const std::string_view next = owner.input_();
      *bytes = next.data();
      return std::ssize(next);
    } catch (const ConfigError& error) {
      owner.input_error_ = error.what();
      return ARCHIVE_FATAL;
    }
  };
  if (archive_read_open(reader_.get(), this, nullptr, supply, nullptr) != ARCHIVE_OK) fail();
}

Archive::Archive(const std::filesystem::path& file) : Archive(Format::kTar) {
  if (archive_read_open_filename(reader_.get(), file.c_str(), kBlockBytes) != ARCHIVE_OK) fail();
}

archive_entry* Archive::next_entry() {
  archive_entry* entry = nullptr;
  // A name that is not ASCII causes a warning, and stays as it is.
  const int result = archive_read_next_header(reader_.get(), &entry);
  if (result == ARCHIVE_EOF) return nullptr;
  if (result != ARCHIVE_OK && result != ARCHIVE_WARN) fail();
  if (archive_entry_pathname(entry) == nullptr) throw ConfigError("an entry has no name");
  return entry;
}

std::string_view Archive::read() {
  const la_ssize_t size = archive_read_data(reader_.get(), buffer_.data(), buffer_.size());
  if (size < 0) fail();
  return {buffer_.data(), static_cast<size_t>(size)};
}

void Archive::fail() const {
  if (!input_error_.empty()) throw ConfigError(input_error_);
  const char* const reason = archive_error_string(reader_.get());
  throw ConfigError(fmt::format("the archive cannot be read ({})", reason ? reason : "damaged"));
}

Digest::Digest() { crypto_hash_sha256_init(&state_); }

void Digest::add(std::string_view bytes) {
  crypto_hash_sha256_update(&state_, reinterpret_cast<const unsigned char*>(bytes.data()),
                            bytes.size());
}

std::string Digest::finish() {
  std::array<unsigned char, crypto_hash_sha256_BYTES> hash{};
  crypto_hash_sha256_final(&state_, hash.data());
  return std::string(kAlgorithm) + to_hex(hash);
}

std::string digest_of(std::string_view bytes) {
  Digest digest;
  digest.add(bytes);
  return digest.finish();
}

std::string digits_of(const std::string& digest) {
  if (!digest.starts_with(kAlgorithm) ||
      digest.size() != kAlgorithm.size() + size_t{2} * crypto_hash_sha256_BYTES ||
      digest.find_first_not_of("0123456789abcdef", kAlgorithm.size()) != std::string::npos)
    throw ConfigError("a digest is not 'sha256:' and 64 hexadecimal digits");
  return digest.substr(kAlgorithm.size());
}

}  // namespace seedbed::container
