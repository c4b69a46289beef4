services:
  app:
    image: debian:12
    volumes: ["db:/data"]
    healthcheck: {test: [CMD, test, -f, /tmp/ready], interval: 1s, retries: 20}
    command:
      - python3
      - -uc
      - |
        import sqlite3, time
        c = sqlite3.connect("/data/app.db")
        print(c.execute("pragma journal_mode=wal").fetchone())
        c.executescript("create table notes(t); insert into notes values ('one'), ('two');")
        open("/tmp/ready", "w").close()
        time.sleep(100000)
  backup:
    image: debian:12
    volumes: ["db:/source", "backups:/backups"]
    depends_on: {app: {condition: service_healthy}}
    command:
      - python3
      - -uc
      - |
        import os, sqlite3
        print(sorted(os.listdir("/source")))
        b = sqlite3.connect("/backups/copy.db")
        sqlite3.connect("/source/app.db").backup(b)
        print(b.execute("select * from notes").fetchall(),
              b.execute("pragma integrity_check").fetchone())
volumes: {db: {}, backups: {}}
