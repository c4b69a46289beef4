#include "sim/learn/starter_files.h"

#include <fmt/format.h>

#include <map>
#include <string_view>

namespace seedbed::learn {

std::string filled_skeleton(const std::string& pattern, const Exercise& exercise) {
  constexpr std::string_view kOpen = "<each>\n";
  constexpr std::string_view kClose = "</each>\n";
  const size_t open = pattern.find(kOpen);
  const size_t close = pattern.find(kClose);
  std::string text = pattern.substr(0, open);
  for (const RequestType& request : exercise.request()) {
    std::string handler = pattern.substr(open + kOpen.size(), close - open - kOpen.size());
    for (const auto& [gap, words] :
         std::map<std::string, std::string>{{"<type>", request.type()},
                                            {"<fields>", request.fields()},
                                            {"<reply>", request.reply()}}) {
      for (size_t at = 0; (at = handler.find(gap, at)) != std::string::npos; at += words.size())
        handler.replace(at, gap.size(), words);
    }
    text += handler;
  }
  return text + pattern.substr(close + kClose.size());
}

std::string with_learners_command(const std::string& text, const Language& language) {
  return fmt::format("{}command: \"{}\"\ndirectory: \"..\"\n", text, language.command());
}

}  // namespace seedbed::learn
