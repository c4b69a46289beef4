services:
  app:
    image: debian:12
    volumes: ["sock:/run/app"]
    healthcheck: {test: "curl -fs --unix-socket /run/app/http.sock http://localhost/",
      interval: 1s, retries: 20}
    command:
      - python3
      - -uc
      - |
        import http.server, os, socketserver
        class H(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200); self.end_headers()
                self.wfile.write(f"served {self.path}\n".encode())
            def log_message(self, *a): pass
        s = socketserver.UnixStreamServer("/run/app/http.sock", H)
        os.chown(s.server_address, 0, 33); os.chmod(s.server_address, 0o660)
        print("listening")
        s.serve_forever()
  proxy:
    image: debian:12
    user: www-data
    network_mode: none
    volumes: ["sock:/upstream:ro"]
    depends_on: {app: {condition: service_healthy}}
    command:
      - bash
      - -ec
      - |
        stat -c '%F %U:%G %a' /upstream/http.sock
        curl -fsS --unix-socket /upstream/http.sock http://localhost/orders
volumes: {sock: {}}
