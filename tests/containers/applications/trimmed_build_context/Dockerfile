FROM debian:12
COPY --chown=www-data:staff . /app/
COPY src/*.txt /flat/
RUN rm -r /app/tests && chmod 640 /app/src/main.txt
CMD find /app /flat -type f -printf '%p %u:%g %s\n' | sort; stat -c %a /app/src/main.txt
