# BASE is any image with a tail.
ARG BASE=docker.io/library/alpine:3
FROM ${BASE}
ENTRYPOINT ["tail", "-f", "/dev/null"]
