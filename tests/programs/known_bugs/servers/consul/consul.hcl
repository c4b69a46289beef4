server = true
node_name = "{name}"
data_dir = "{directory}/consul"
bind_addr = "{address}"
client_addr = "0.0.0.0"
retry_interval = "1s"
disable_update_check = true
disable_coordinates = true
ports {{ dns = -1, serf_wan = -1 }}
performance {{ raft_multiplier = 1, leave_drain_time = "100ms" }}
autopilot {{ server_stabilization_time = "1s" }}
