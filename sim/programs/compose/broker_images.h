// The images of RabbitMQ, NATS, Kafka and MongoDB, which programs of the host replace by default.
//
//   if (const auto server = stand_in_for_broker(role, "nats")) look_for(*server);
#pragma once

#include <optional>
#include <string>

#include "sim/programs/compose/role_draft.h"

namespace seedbed::compose_file {

// `image` is a repository, without Docker's registry. If the service starts such a server, does
// what the image's entry point would do, and returns the program that the host needs.
std::optional<std::string> stand_in_for_broker(RoleDraft& role, const std::string& image);

// The command that prints the messages or documents of such a stand-in. Empty for other services.
Words broker_client_of(const Service& service, const std::string& image);

}  // namespace seedbed::compose_file
