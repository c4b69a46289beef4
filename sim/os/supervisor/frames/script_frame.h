// ScriptFrame: a call in a language that a runtime executes, such as Python or Java.
//
//   ScriptFrame{.function = "put", .file = "/src/shop.py", .line = 15}.text()  // put at shop.py:15
#pragma once

#include <string>

namespace seedbed::guest {

struct ScriptFrame {
  std::string function;     // with its class, if the runtime knows that
  std::string file;         // empty if unknown
  int line = 0;             // 0 if unknown
  bool is_exact = true;     // otherwise `line` is only the nearest one that is known
  bool is_library = false;  // it is in the standard library, or in an installed Python package

  // Leaves out what is unknown, and the folder of `file`.
  std::string text() const {
    if (file.empty()) return function;
    return function + (is_exact ? " at " : " near ") + file.substr(file.rfind('/') + 1) +
           (line > 0 ? ":" + std::to_string(line) : "");
  }
};

}  // namespace seedbed::guest
