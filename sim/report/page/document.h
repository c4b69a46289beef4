// The page as one file of HTML: the bundle of web/, with the data packed into it.
//
//   file.write(page_html(run_page(input, reader)));
#pragma once

#include <string>
#include <string_view>

#include "sim/report/page/columns.h"

namespace seedbed {

// Equal data gives equal bytes. The data is stored as gzip in base64, so no text in it can end an
// element.
std::string page_html(const PageJson& data);
// The same with another bundle of web/dist.
std::string page_html(std::string_view bundle, const PageJson& data);

// The content of web/dist/page.html. The build generates the definition.
std::string_view page_template();

}  // namespace seedbed
