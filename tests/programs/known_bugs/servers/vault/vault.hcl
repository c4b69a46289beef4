api_addr = "http://{address}:8200"
cluster_addr = "https://{address}:8201"
disable_mlock = true
listener "tcp" {{
  address = "0.0.0.0:8200"
  tls_disable = true
}}
storage "raft" {{
  path = "{directory}/raft"
  node_id = "{name}"
  performance_multiplier = 1
  autopilot_reconcile_interval = "2s"
  autopilot_update_interval = "1s"
}}
