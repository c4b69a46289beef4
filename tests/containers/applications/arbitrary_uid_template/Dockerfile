FROM debian:12
ENV HOME=/opt/app
RUN mkdir $HOME \
 && echo 'server_name @NAME@;' >$HOME/server.conf \
 && chown -R 1001:0 $HOME \
 && chmod -R g=u $HOME
USER 1001
