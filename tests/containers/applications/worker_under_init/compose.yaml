services:
  worker:
    image: debian:12
    init: true
    command:
      - python3
      - -uc
      - |
        import os, signal, subprocess, time
        print("first process", os.getpid() == 1, "parent", os.getppid())
        pid = int(subprocess.check_output("sleep 0.2 >/dev/null & echo $$!", shell=True))
        for _ in range(30):
            if not os.path.exists(f"/proc/{pid}"): break
            time.sleep(0.1)
        print("orphan reaped", not os.path.exists(f"/proc/{pid}"))
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
        os.kill(1, signal.SIGTERM)
        print("forwarded", signal.sigwait([signal.SIGTERM]).name)
