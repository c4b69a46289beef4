// Ticker: while one exists, a signal interrupts the supervisor's waits at a fixed period of real
// time. The supervisor then looks after a thread that makes no system calls.
#pragma once

#include <chrono>

namespace seedbed::guest {

class [[nodiscard]] Ticker {
 public:
  // One at a time. Throws std::system_error.
  explicit Ticker(std::chrono::microseconds period);
  ~Ticker();
  Ticker(const Ticker&) = delete;
  Ticker& operator=(const Ticker&) = delete;
};

}  // namespace seedbed::guest
