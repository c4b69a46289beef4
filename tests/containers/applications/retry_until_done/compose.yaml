services:
  importer:
    image: debian:12
    restart: unless-stopped
    tmpfs: [/scratch]
    volumes: ["state:/state"]
    command:
      - bash
      - -ec
      - |
        for d in /state /opt /scratch; do
          echo x >>$$d/starts; echo "$$d $$(wc -l <$$d/starts)"
        done
        if [ $$(wc -l </state/starts) -lt 2 ]; then echo "restarting to apply settings"; exit 0; fi
        echo ready; exec sleep 100000
  once:
    image: debian:12
    restart: on-failure:3
    command: echo "ran once"
volumes: {state: {}}
