FROM debian:12
RUN mkdir /var/log/web && ln -sf /dev/stdout /var/log/web/access.log
