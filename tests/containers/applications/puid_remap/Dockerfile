FROM debian:12
RUN useradd -m -d /srv/abc -u 1911 -G video abc
COPY start.sh /
ENTRYPOINT ["/start.sh"]
