FROM debian:12
WORKDIR /app
RUN mkdir modules && echo leftpad >modules/leftpad && echo baked >main.txt && touch image-only
