services:
  compute:
    image: debian:12
    shm_size: 128m
    ulimits: {nofile: {soft: 1024, hard: 2048}, core: 0}
    command:
      - python3
      - -uc
      - |
        import multiprocessing, os, resource
        print(resource.getrlimit(resource.RLIMIT_NOFILE), resource.getrlimit(resource.RLIMIT_CORE))
        s = os.statvfs("/dev/shm"); print("shm MiB", s.f_blocks * s.f_frsize >> 20)
        with multiprocessing.Pool(2) as p: print(p.map(abs, [-1, -2, 3]))
