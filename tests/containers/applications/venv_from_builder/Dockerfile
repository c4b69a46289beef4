FROM debian:12 AS builder
RUN python3 -m venv --without-pip /opt/venv && touch /build-only
COPY greeter /opt/venv/lib/python3.11/site-packages/greeter.py
FROM debian:12
COPY --from=builder /opt/venv /opt/venv
ENV PATH="/opt/venv/bin:$PATH" PYTHONUNBUFFERED=1
USER nobody
ENTRYPOINT ["python", "-m", "greeter"]
CMD ["--help"]
