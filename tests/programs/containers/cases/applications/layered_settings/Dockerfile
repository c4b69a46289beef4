FROM debian:12
RUN mkdir -p /etc/app/conf.d && printf '[app]\nworkers=1\nlevel=info\nname=demo\n' >/etc/app/conf.d/00-default.ini
