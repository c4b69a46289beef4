// CertificateWatch: notices that a program has read a certificate that is not valid on the day on
// which the run begins. Its peers would refuse it, although it works on the user's machine.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/time.h"
#include "sim/os/supervisor/call_log.h"

namespace seedbed::programs {

// From 1970, in whole seconds.
struct CertificateValidity {
  std::chrono::seconds begin{};
  std::chrono::seconds end{};
};
// Of the first certificate in the text of a PEM file; nothing if there is no well-formed one.
std::optional<CertificateValidity> validity_of_certificate(std::string_view pem);

class CertificateWatch {
 public:
  // `today` is the wall clock's reading at the start of the run.
  CertificateWatch(std::shared_ptr<guest::CallLog> log, Duration today)
      : log_(std::move(log)), today_(today) {}

  struct Finding {
    const char* probe = "";  // kYoungCertificateProbe or kInvalidCertificateProbe
    std::string sentence;
  };
  // One for each such file that has been read since the last call.
  std::vector<Finding> take_findings();

 private:
  std::optional<Finding> finding_in(const std::string& path) const;

  std::shared_ptr<guest::CallLog> log_;
  Duration today_;
  size_t known_inputs_ = 0;
  std::set<std::string> examined_;
};

}  // namespace seedbed::programs
