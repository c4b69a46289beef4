# Debian 12 with what the build and the tests require. tools/test adds optional packages by sudo.
FROM debian:12
ENV LANG=C.UTF-8
COPY . /tmp/seedbed/tools/dev
RUN root=/tmp/seedbed bash -c 'source "$root/tools/dev/setup.sh" && \
      require_packages "${packages_build[@]}" "${packages_test[@]}" \
        ca-certificates python3-venv sudo' && \
    rm -r /tmp/seedbed && \
    useradd --create-home --shell /bin/bash developer && \
    echo 'developer ALL=(root) NOPASSWD: ALL' >/etc/sudoers.d/developer
