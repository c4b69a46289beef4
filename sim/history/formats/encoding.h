// Normalises input text that has a byte-order mark, UTF-16 encoding (which `>` writes in Windows
// PowerShell), carriage returns as line ends, or a Markdown code fence.
//
//   const PlainInput plain(input);
//   format.read(plain.input(), &findings);   // UTF-8 without a mark
//
// Binary input is left unchanged.
#pragma once

#include <string>

#include "sim/history/formats/format.h"

namespace seedbed {

class PlainInput {
 public:
  // The bytes of `input` must outlive this object.
  explicit PlainInput(const Input& input);
  PlainInput(const PlainInput&) = delete;
  PlainInput& operator=(const PlainInput&) = delete;

  // The reference is valid for the lifetime of this object.
  const Input& input() const { return input_; }

 private:
  Input input_;
  std::string decoded_;
};

}  // namespace seedbed
