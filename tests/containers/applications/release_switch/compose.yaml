services:
  deploy:
    image: debian:12
    volumes: ["site:/site", "uploads:/site/uploads"]
    command:
      - python3
      - -uc
      - |
        import errno, os, pathlib, shutil
        for v in "v1", "v2":
            os.mkdir(f"/tmp/{v}"); pathlib.Path(f"/tmp/{v}/index").write_text(v + "\n")
            try: os.rename(f"/tmp/{v}", f"/site/{v}")
            except OSError as e:
                print(v, errno.errorcode[e.errno]); shutil.move(f"/tmp/{v}", "/site")
            os.symlink(v, "/site/next"); os.replace("/site/next", "/site/current")
        shutil.rmtree("/site/v1"); pathlib.Path("/site/uploads/avatar").touch()
  web:
    image: debian:12
    volumes: ["site:/www:ro", "uploads:/files:ro"]
    depends_on: {deploy: {condition: service_completed_successfully}}
    command: sh -ec 'cat /www/current/index; find /www /files | sort'
volumes: {site: {}, uploads: {}}
