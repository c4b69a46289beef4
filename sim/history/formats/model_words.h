// Translates a history into the operations of the models (sim/check/model/model.h). A file may use
// other names, or combine several operations into one:
//
//   lock, unlock            acquire, release
//   drain                   dequeues: one for each value, and one that found nothing
//   of a bank: transfer     from an account, to an account, an amount
//              read         what each account holds
//   of some workloads       see workload_words.h
//
//   ModelWords words = in_model_words(std::move(history));
//   check_linearizable(words.history, queue_model());
//
// Other histories are unchanged. The translation is deterministic, and its result is meant for
// checking, not for export.
#pragma once

#include <string>
#include <vector>

#include "sim/history/history.h"

namespace seedbed {

struct ModelWords {
  History history;
  std::vector<std::string> notes;  // what was changed, a clause each
};

ModelWords in_model_words(History history);

}  // namespace seedbed
