// The page that plays a run. Its data says whether its session is in a server or in a worker.
#pragma once

#include <string>
#include <string_view>

#include "sim/play/host.h"
#include "sim/report/page/document.h"

namespace seedbed {

// The content of web/dist/play.html. The build generates the definition.
std::string_view play_template();

// `data` is a `PlayData` of web/src/play/requests.ts, or a `SiteData` of web/src/site/data.ts.
inline std::string live_page_html(const play::Json& data) {
  return page_html(play_template(), data);
}

}  // namespace seedbed
