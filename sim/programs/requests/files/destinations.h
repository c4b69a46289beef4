// Destinations: the services of a scenario, as the URLs of requests name them. The rules are stated
// in docs/reference/request_files.md.
//
//   const Destinations destinations(scenario, ports);
//   destinations.address("http://localhost:8080/a b", request);   // api, 8000, "/a%20b"
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/plan/examples.pb.h"
#include "sim/programs/plan/service_ports.h"
#include "sim/run/scenario.h"

namespace seedbed::examples::files {

// True for the names by which a developer reaches the own machine.
bool is_local_host(std::string_view host);

class Destinations {
 public:
  // `scenario` has examples, with their `outside_role`.
  Destinations(const Scenario& scenario, std::span<const ServicePorts> ports);

  // Sets the role, port, tls, host and target of `request`, and removes the headers that the client
  // writes. If no service is meant, returns the host as the URL has it.
  std::optional<std::string> address(std::string_view url, Request& request) const;

 private:
  struct Endpoint {
    std::string role;
    uint32_t port = 0;
    uint32_t published = 0;
  };

  // `port` is 0 if the URL leaves it open.
  std::optional<Endpoint> local_endpoint(uint32_t port) const;
  std::optional<Endpoint> named_endpoint(const std::string& host, uint32_t port) const;

  std::vector<ServicePorts> services_;
  std::map<std::string, size_t> by_name_;
  std::optional<size_t> only_application_;
};

}  // namespace seedbed::examples::files
