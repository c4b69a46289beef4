services:
  app:
    build: .
    configs:
      - {source: site, target: /etc/app/conf.d/50-site.ini}
      - {source: local, target: /etc/app/conf.d/90-local.ini, mode: 0440}
    command:
      - python3
      - -uc
      - |
        import configparser, glob, os
        c = configparser.ConfigParser()
        print(c.read(sorted(glob.glob("/etc/app/conf.d/*"))))
        print(dict(c["app"]))
        print(oct(os.stat("/etc/app/conf.d/90-local.ini").st_mode))
configs:
  site: {file: ./site.ini}
  local:
    content: |
      [app]
      level = ${LAYERED_LEVEL:-debug}
