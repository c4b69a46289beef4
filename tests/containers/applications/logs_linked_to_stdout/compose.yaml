services:
  web:
    build: .
    command:
      - bash
      - -ec
      - |
        echo 'GET / 200' >>/var/log/web/access.log
        sh -c 'echo "cron job ran" >/proc/1/fd/1' >/dev/null
        mkfifo /tmp/log; sed 's/^/[slow] /' </tmp/log & echo query >/tmp/log; wait
        test -t 1 || echo "no terminal"
        read -r line || echo "no input"
