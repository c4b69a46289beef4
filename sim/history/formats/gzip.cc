#include "sim/history/formats/gzip.h"

#include <fmt/format.h>
#define ZLIB_CONST
#include <zlib.h>

#include <algorithm>
#include <memory>
#include <new>

#include "sim/core/check.h"

namespace seedbed {
namespace {

constexpr int kEitherHeader = 32 + MAX_WBITS;  // that of gzip or of zlib
constexpr size_t kInflatePiece = size_t{1} << 16;

// Calls consume(piece) for each piece of the content, until that returns false.
template <class Consume>
void inflate_members(std::string_view bytes, std::string_view name, Consume consume) {
  z_stream stream{};
  if (inflateInit2(&stream, kEitherHeader) != Z_OK) throw std::bad_alloc();
  const std::unique_ptr<z_stream, int (*)(z_stream*)> cleanup(&stream, inflateEnd);
  std::string piece(kInflatePiece, '\0');
  std::string_view rest = bytes;
  while (true) {
    const size_t offered = std::min(rest.size(), kInflatePiece);
    stream.next_in = reinterpret_cast<const Bytef*>(rest.data());
    stream.avail_in = static_cast<uInt>(offered);
    stream.next_out = reinterpret_cast<Bytef*>(piece.data());
    stream.avail_out = static_cast<uInt>(piece.size());
    const int status = inflate(&stream, Z_NO_FLUSH);
    rest.remove_prefix(offered - stream.avail_in);
    if (status == Z_MEM_ERROR) throw std::bad_alloc();
    if (!consume(std::string_view(piece).substr(0, piece.size() - stream.avail_out))) return;
    if (status == Z_BUF_ERROR) {
      throw ConfigError(fmt::format(
          "{}: the gzip file is truncated: it ends after {} bytes, inside its data; copy it again",
          name, bytes.size()));
    }
    if (status != Z_OK && status != Z_STREAM_END) {
      throw ConfigError(fmt::format(
          "{}: the gzip file is damaged before byte {}: {}; copy it again", name,
          bytes.size() - rest.size(), stream.msg != nullptr ? stream.msg : "invalid data"));
    }
    if (status != Z_STREAM_END) continue;
    // Zeros may pad the last member. Anything else must be another member.
    if (rest.find_first_not_of('\0') == std::string_view::npos) return;
    inflateReset(&stream);
  }
}

}  // namespace

bool is_gzip(std::string_view bytes) {
  // The third byte is the method. It sets a gzip file apart from a binary one that begins with the
  // number 0x8b1f.
  return bytes.starts_with("\x1f\x8b\x08") || bytes == "\x1f\x8b";
}

std::string gunzip(std::string_view bytes, std::string_view name, uint64_t max_bytes) {
  uint64_t size = 0;
  inflate_members(bytes, name, [&](std::string_view piece) {
    size += piece.size();
    if (size <= max_bytes) return true;
    throw ConfigError(fmt::format(
        "{}: the gzip file holds more than {} MiB, which is the limit; unpack it with gunzip first",
        name, max_bytes >> 20));
  });
  std::string content;
  content.reserve(size);
  inflate_members(bytes, name, [&](std::string_view piece) {
    content += piece;
    return true;
  });
  return content;
}

std::string inflated_start(std::string_view bytes, size_t max_bytes) {
  std::string content;
  try {
    inflate_members(bytes, "", [&](std::string_view piece) {
      content += piece.substr(0, max_bytes - content.size());
      return content.size() < max_bytes;
    });
  } catch (const ConfigError&) {
    return content;
  }
  return content;
}

}  // namespace seedbed
