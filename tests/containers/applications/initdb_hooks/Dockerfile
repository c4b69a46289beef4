FROM debian:12
RUN groupadd -r -g 999 db && useradd -r -u 999 -g db -d /var/lib/db db
COPY entrypoint.sh /usr/local/bin/
ENTRYPOINT ["entrypoint.sh"]
CMD ["sleep", "100000"]
