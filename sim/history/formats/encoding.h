// Texts as other programs leave them: behind a byte-order mark, or in UTF-16, which `>` writes in
// Windows PowerShell; with carriage returns for line ends; or inside a Markdown code fence.
//
//   const PlainInput plain(input);
//   format.read(plain.input(), &findings);   // UTF-8 without a mark
//
// What is no text stays as it is.
#pragma once

#include <string>

#include "sim/history/formats/format.h"

namespace seedbed {

class PlainInput {
 public:
  // The bytes of `input` must outlive this.
  explicit PlainInput(const Input& input);
  PlainInput(const PlainInput&) = delete;
  PlainInput& operator=(const PlainInput&) = delete;

  // Valid as long as this.
  const Input& input() const { return input_; }

 private:
  Input input_;
  std::string decoded_;
};

}  // namespace seedbed
