#include "sim/report/page/document.h"

#include <zlib.h>

#include <algorithm>
#include <cstdint>

#include "sim/core/check.h"

namespace seedbed {
namespace {

constexpr std::string_view kDataPlaceholder = "@PAGE_DATA@";

std::string gzipped(std::string text) {
  constexpr int kLevel = 4;
  constexpr int kGzipWindow = 15 + 16;
  constexpr int kMemoryLevel = 8;
  z_stream stream{};
  CHECK(text.size() < UINT32_MAX / 2);
  CHECK(deflateInit2(&stream, kLevel, Z_DEFLATED, kGzipWindow, kMemoryLevel, Z_DEFAULT_STRATEGY) ==
        Z_OK);
  std::string packed(deflateBound(&stream, text.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(text.data());
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  CHECK(deflate(&stream, Z_FINISH) == Z_STREAM_END);
  packed.resize(stream.total_out);
  deflateEnd(&stream);
  return packed;
}

// RFC 4648, section 4.
std::string in_base64(std::string_view bytes) {
  constexpr std::string_view kDigits =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string text;
  for (size_t at = 0; at < bytes.size(); at += 3) {
    const size_t count = std::min<size_t>(3, bytes.size() - at);
    uint32_t group = 0;
    for (size_t i = 0; i < 3; ++i) {
      group = group << 8 | (i < count ? static_cast<uint8_t>(bytes[at + i]) : 0U);
    }
    for (size_t i = 0; i < 4; ++i) text += i <= count ? kDigits[group >> (18 - 6 * i) & 63] : '=';
  }
  return text;
}

}  // namespace

std::string page_html(const PageJson& data) { return page_html(page_template(), data); }

std::string page_html(std::string_view bundle, const PageJson& data) {
  std::string html(bundle);
  const size_t place = html.find(kDataPlaceholder);
  CHECK(place != std::string::npos);
  return html.replace(
      place, kDataPlaceholder.size(),
      in_base64(gzipped(data.dump(-1, ' ', false, PageJson::error_handler_t::replace))));
}

}  // namespace seedbed
