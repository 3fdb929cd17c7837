ARG DEBIAN_RELEASE=12
FROM debian:${DEBIAN_RELEASE}
COPY runbook_*.deb /tmp/
RUN apt-get update && apt-get install -y /tmp/runbook_*.deb ca-certificates git libpq5 && rm -rf /tmp/*.deb /var/lib/apt/lists/*
# A resume finds corrected files with Git. A mounted project belongs to another user, and CI systems choose its path.
RUN git config --system safe.directory '*'
# Jobs on a cluster run as this user. ssh and libpq need it to have a name.
RUN groupadd --gid 65532 runbook && useradd --uid 65532 --gid 65532 --create-home --no-log-init runbook
WORKDIR /work
ENTRYPOINT ["runbook"]
