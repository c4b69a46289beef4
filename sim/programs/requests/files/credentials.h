// Keeps the credentials in files of requests out of what Seedbed stores. See
// docs/reference/request_files.md.
//
// A credential that a recorded reply has first belongs to a past session, and the client replaces
// it anyway. It gets a made-up value in all places, so a reproducer does not need the recording.
// Any other may be known to the application, so it stays, and is remembered as a secret.
#pragma once

#include <span>

#include "sim/programs/requests/files/request_file.h"

namespace seedbed::examples::files {

// Also gives the requests the values that the programs get for the secrets of a Compose project.
// Throws ConfigError, which begins with `place`, if there are too many credentials.
void protect_credentials(std::span<Request> requests, const SharedReading& reading,
                         const std::string& place);

// Gives one request those values, and protects nothing.
void give_secrets_of_project(Request& request, const SharedReading& reading);

}  // namespace seedbed::examples::files
