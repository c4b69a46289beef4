// Converts a Diagnosis to and from the form in which workers send it and reproducers keep it.
#pragma once

#include <string>

#include "sim/check/checker.h"
#include "sim/explore/reproducer.pb.h"

namespace seedbed {

inline void store(const Diagnosis& diagnosis, explore::StoredDiagnosis* stored) {
  stored->set_cause(std::string(to_string(diagnosis.cause)));
  stored->set_role(diagnosis.role);
  stored->set_place(diagnosis.place);
  stored->set_output(diagnosis.output);
  stored->set_process_end(diagnosis.process_end);
  stored->set_test(diagnosis.test);
  stored->set_exception(diagnosis.exception);
  stored->set_site(diagnosis.site);
}

inline Diagnosis from_wire(const explore::StoredDiagnosis& stored) {
  return {cause_named(stored.cause()), stored.role(), stored.place(),     stored.output(),
          stored.process_end(),        stored.test(), stored.exception(), stored.site()};
}

}  // namespace seedbed
