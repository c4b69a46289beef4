name = "{name}"
data_dir = "{directory}/nomad"
disable_update_check = true
advertise {{
  http = "{address}"
  rpc = "{address}"
  serf = "{address}"
}}
server {{
  enabled = true
  num_schedulers = 1
}}
autopilot {{ server_stabilization_time = "1s" }}
consul {{
  auto_advertise = false
  server_auto_join = false
  client_auto_join = false
}}
