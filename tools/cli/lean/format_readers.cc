// Stand-ins for the readers of histories. A lean program can list the formats, and reads none.
#include "sim/history/formats/readers.h"
#include "tools/cli/common/partial_program.h"

namespace seedbed {

bool detect_seedbed(const Input&) { throw PartsNotLinked(); }
HistoryParts read_seedbed(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_jepsen_edn(const Input&) { throw PartsNotLinked(); }
HistoryParts read_jepsen_edn(const Input&, Findings*) { throw PartsNotLinked(); }
std::string write_jepsen_edn(const History&) { throw PartsNotLinked(); }
bool detect_jepsen_json(const Input&) { throw PartsNotLinked(); }
HistoryParts read_jepsen_json(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_jepsen_text(const Input&) { throw PartsNotLinked(); }
HistoryParts read_jepsen_text(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_jepsen_binary(const Input&) { throw PartsNotLinked(); }
HistoryParts read_jepsen_binary(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_porcupine_etcd(const Input&) { throw PartsNotLinked(); }
HistoryParts read_porcupine_etcd(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_porcupine_kv(const Input&) { throw PartsNotLinked(); }
HistoryParts read_porcupine_kv(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_etcd_robustness(const Input&) { throw PartsNotLinked(); }
HistoryParts read_etcd_robustness(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_plume(const Input&) { throw PartsNotLinked(); }
HistoryParts read_plume(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_awdit(const Input&) { throw PartsNotLinked(); }
HistoryParts read_awdit(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_dbcop_text(const Input&) { throw PartsNotLinked(); }
HistoryParts read_dbcop_text(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_dbcop_json(const Input&) { throw PartsNotLinked(); }
HistoryParts read_dbcop_json(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_dbcop_bincode(const Input&) { throw PartsNotLinked(); }
HistoryParts read_dbcop_bincode(const Input&, Findings*) { throw PartsNotLinked(); }
bool detect_cobra(const Input&) { throw PartsNotLinked(); }
HistoryParts read_cobra(const Input&, Findings*) { throw PartsNotLinked(); }

}  // namespace seedbed
