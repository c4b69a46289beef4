// What a migration's coordinator asks of the primary. Its commands go through the log like writes.
#include "protocols/parts/movable/movable.pb.h"
#include "protocols/primary_backup/replica.h"
#include "sim/core/codec.h"

namespace seedbed::primary_backup {

void Replica::serve_migration() {
  using movable::wire::Manage;
  env_.serve<Manage>([this](NodeId, const Manage::Request& request) -> Result<Manage::Response> {
    const std::optional<movable::Control> control = movable::decode_control(request.control());
    if (!control) return Error::kUnavailable;
    bool served = serving();
    if (served && !is_query(control->action)) {
      const Result<wire::Write::Response> applied = replicate(command_of(*control));
      served = applied && applied->reply() == wire::REPLY_DONE;
    }
    Manage::Response response;
    response.set_served(served);
    response.set_leader(number(primary_));
    if (served) response.set_report(Codec::encode(store_.table().query(*control)));
    return response;
  });
}

}  // namespace seedbed::primary_backup
