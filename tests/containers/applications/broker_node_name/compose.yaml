services:
  broker:
    image: debian:12
    hostname: rabbit1
    extra_hosts: ["legacy.test:127.0.0.1"]
    command:
      - python3
      - -uc
      - |
        import os, socket
        print(socket.gethostname(), os.environ["HOSTNAME"], open("/etc/hostname").read().strip())
        with open("/etc/hosts", "a") as f: f.write("127.0.0.1 tenant.test\n")
        s = socket.create_server(("", 5672))
        for name in "rabbit1", "legacy.test", "tenant.test":
            socket.create_connection((name, 5672), 2).close(); s.accept()[0].close()
            print(name, "reaches this node")
