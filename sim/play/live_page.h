// The page that plays a run. tools/wasm/write_site.mjs fills the same page for the static site.
#pragma once

#include <string>
#include <string_view>

#include "sim/play/host.h"
#include "sim/report/page/document.h"

namespace seedbed {

// The content of web/dist/play.html. The build generates the definition.
std::string_view play_template();

// `data` is a `PlayData` of web/src/play/requests.ts.
inline std::string live_page_html(const play::Json& data) {
  return page_html(play_template(), data);
}

}  // namespace seedbed
