FROM debian:12
RUN useradd -m -u 1911 -G video abc
COPY start.sh /
ENTRYPOINT ["/start.sh"]
