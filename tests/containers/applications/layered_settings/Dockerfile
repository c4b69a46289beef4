FROM debian:12
RUN mkdir -p /etc/app.d \
 && printf '[app]\nworkers=1\nlevel=info\nname=demo\n' >/etc/app.d/00-default.ini
