services:
  app:
    build: .
    configs:
      - {source: site, target: /etc/app.d/50-site.ini}
      - {source: local, target: /etc/app.d/90-local.ini, mode: 0440}
    command:
      - python3
      - -uc
      - |
        import configparser, glob, os
        c = configparser.ConfigParser()
        print(c.read(sorted(glob.glob("/etc/app.d/*"))))
        print(dict(c["app"]))
        print(oct(os.stat("/etc/app.d/90-local.ini").st_mode))
configs:
  site: {file: ./site.ini}
  local:
    content: |
      [app]
      level = ${LAYERED_LEVEL:-debug}
