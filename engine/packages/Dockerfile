FROM debian:12
COPY runbook_*.deb /tmp/
RUN apt-get update && apt-get install -y /tmp/runbook_*.deb ca-certificates libpq5 && rm -rf /tmp/*.deb /var/lib/apt/lists/*
WORKDIR /work
ENTRYPOINT ["runbook"]
