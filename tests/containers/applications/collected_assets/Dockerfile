FROM debian:12
WORKDIR /assets
RUN echo 'body{margin:0}' >site.css \
 && ln -s site.css latest.css \
 && install -m 600 site.css private.map
CMD cp -a /assets/. /srv/static/ && echo collected
