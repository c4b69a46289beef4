// The host's MariaDB as a stand-in for the official images mariadb and mysql.
#pragma once

#include "sim/programs/compose/role_draft.h"

namespace seedbed::compose_file {

// True unless the service uses the image only for its tools.
bool starts_mariadb(const Service& service);

// Does what the image's entry point would do. Throws ConfigError.
void stand_in_for_mariadb(RoleDraft& role);

// A client that may read the service's database, on the service's own node.
Words mariadb_client(const Service& service);

}  // namespace seedbed::compose_file
