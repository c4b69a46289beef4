#include "sim/report/page/document.h"

#include <zlib.h>

#include <cstdint>

#include "sim/core/check.h"
#include "sim/core/codes.h"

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

}  // namespace

std::string page_html(const PageJson& data) { return page_html(page_template(), data); }

std::string page_html(std::string_view bundle, const PageJson& data) {
  std::string html(bundle);
  const size_t place = html.find(kDataPlaceholder);
  CHECK(place != std::string::npos);
  return html.replace(
      place, kDataPlaceholder.size(),
      to_base64(gzipped(data.dump(-1, ' ', false, PageJson::error_handler_t::replace))));
}

}  // namespace seedbed
