FROM debian:12
RUN useradd -u 1500 cms && mkdir -p /site/content /site/cache \
 && echo classic >/site/content/theme && touch /site/cache/stale && chown -R cms:cms /site
USER cms
