ARG TAG=12
FROM debian:${TAG} AS base
ARG RELEASE=snapshot
WORKDIR /srv
RUN echo "$RELEASE" >/srv/RELEASE
CMD echo "$MODE $(cat /srv/RELEASE) $(whoami) $PWD $HOME arg=${RELEASE-unset}"
FROM base AS dev
ENV MODE=development
FROM base AS prod
ENV MODE=production
WORKDIR current
USER www-data
