#include "sim/programs/checks/contacts.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/check/payload.h"
#include "sim/programs/network/addresses.h"
#include "sim/programs/network/datagram.pb.h"
#include "sim/programs/node/container/stand_in.h"
#include "sim/programs/node/service.h"
#include "sim/run/roles/program_roles.h"
#include "sim/world/connection.pb.h"

namespace seedbed::programs {

EventKinds Contacts::interests(EventKinds others) {
  using enum EventKind;
  return others.with(kSend).with(kReceive).with(kFaultBegin).with(kHeal).with(kReached);
}

void Contacts::follow(const TraceEvent& event) {
  if (std::exchange(followed_, event.index) == event.index) return;
  had_fault_ |= event.kind == EventKind::kFaultBegin;
  is_healed_ |= event.kind == EventKind::kHeal;
  if (event.kind == EventKind::kReached && event.name == kRestartProbe)
    ++nodes_[event.node].restarts;
  if (event.kind == EventKind::kSend) sent(event);
  if (event.kind == EventKind::kReceive) received(event);
}

void Contacts::sent(const TraceEvent& event) {
  links_.try_emplace({event.node, event.peer}, 0);
  Node& sender = nodes_[event.node];
  if (const auto* segment = payload_as<connection::Segment>(event)) {
    if (!segment->payload().empty()) count_data(event.node, event.peer, event.time);
    // Acceptances have rising numbers, and each is repeated until it arrives.
    if (segment->kind() == connection::Segment::ACCEPT &&
        segment->acceptor() > sender.last_acceptance) {
      sender.last_acceptance = segment->acceptor();
      ++sender.connections;
      sender.accepted_before_healing |= !is_healed_;
    }
    const bool refuses = segment->kind() == connection::Segment::RESET && !segment->from_opener() &&
                         segment->acceptor() == 0;
    if (refuses && is_client(event.peer))
      sender.refused_port = static_cast<uint16_t>(segment->from_port());
  } else if (const auto* datagram = payload_as<servers::Datagram>(event)) {
    if (!datagram->port_unreachable()) return;
    // received() has counted the datagram that this one refuses.
    uint64_t& data = links_[{event.peer, event.node}];
    data -= std::min<uint64_t>(data, 1);
    sender.messages -= std::min<uint64_t>(sender.messages, 1);
    if (is_client(event.peer)) sender.refused_port = static_cast<uint16_t>(datagram->from_port());
  }
}

void Contacts::received(const TraceEvent& event) {
  if (event.name == connection::Segment::descriptor()->full_name()) return;
  const auto* datagram = received_as<servers::Datagram>(event);
  if (datagram != nullptr && datagram->port_unreachable()) return;
  ++nodes_[event.node].messages;
  count_data(event.peer, event.node, event.time);
}

void Contacts::count_data(NodeId from, NodeId to, Time time) {
  ++links_[{from, to}];
  for (const NodeId end : {from, to}) {
    std::optional<Time>& first = nodes_[end].first_data;
    if (!first) first = time;
  }
}

const Contacts::Node& Contacts::of(NodeId node) const {
  static const Node kSilent;
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? kSilent : found->second;
}

bool Contacts::is_client(NodeId node) const {
  return std::ranges::find(setup_.clients, node) != setup_.clients.end();
}

std::string Contacts::address_of_refusal(NodeId server) const {
  const run::Role* role = role_of(*setup_.scenario, server);
  return fmt::format("{}:{}{}", address_text(server), of(server).refused_port.value_or(0),
                     role == nullptr ? "" : " (" + role->name() + ")");
}

std::string Contacts::refusing_address() const {
  for (const NodeId server : setup_.servers) {
    const auto has_served = [&](NodeId client) {
      const auto link = links_.find({client, server});
      return link != links_.end() && link->second > 0;
    };
    if (of(server).refused_port && std::ranges::none_of(setup_.clients, has_served))
      return address_of_refusal(server);
  }
  return "";
}

std::string Contacts::mention_of_refusal() const {
  const std::string address = refusing_address();
  return address.empty() ? "" : "; the clients were refused at " + address;
}

// A role of which some node has served during the faults had started in time. If it then fails its
// clients, that is a finding.
std::optional<CheckResult> Contacts::late_start() const {
  if (!had_fault_) return std::nullopt;
  for (const NodeId server : setup_.servers) {
    const run::Role* role = role_of(*setup_.scenario, server);
    if (role == nullptr || !role->ready().empty() || !of(server).refused_port) continue;
    const auto has_started = [&](NodeId node) {
      const bool has_served = of(node).accepted_before_healing || of(node).messages > 0;
      return has_served && role_of(*setup_.scenario, node) == role;
    };
    if (std::ranges::any_of(setup_.servers, has_started)) continue;
    CheckResult result;
    result.status = CheckStatus::kInconclusive;
    result.message = fmt::format(
        "{} never listened on a port before the faults; give it a healthcheck (`ready`). The "
        "clients were refused at {}",
        role->name(), address_of_refusal(server));
    result.contrast.diagnosis = {.cause = Cause::kLateSetup, .role = role->name()};
    return result;
  }
  return std::nullopt;
}

// A server that has accepted a connection has got past its start, and so is judged as usual.
std::optional<CheckResult> Contacts::incomplete_build(const ProgramPlan& plan) const {
  if (had_fault_) return std::nullopt;
  for (const NodeId server : setup_.servers) {
    if (!of(server).refused_port || of(server).connections > 0 || of(server).restarts == 0)
      continue;
    const RolePlan& role = plan.of(*role_of(*setup_.scenario, server));
    if (!role.container || role.container->ignored_build_steps.empty()) continue;
    CheckResult result;
    result.status = CheckStatus::kInconclusive;
    result.message = fmt::format(
        "{} has never served a client. A program of this host replaces {}, without {}, so this may "
        "be no fault of the application",
        role.name(), role.stands_in_for, role.container->ignored_build_steps);
    if (role.container->could_use_image) result.message += kAdviceOfImages;
    result.contrast.diagnosis = {.cause = Cause::kStandIn, .role = role.name()};
    return result;
  }
  return std::nullopt;
}

}  // namespace seedbed::programs
