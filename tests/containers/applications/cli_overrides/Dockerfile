FROM debian:12
COPY entry.sh /entry.sh
ENTRYPOINT ["/entry.sh"]
CMD ["--port", "80"]
