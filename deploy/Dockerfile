# The image of a node: a program that is built already, on a small base. `deploy/image` builds it.
# Nothing is run while it is built and no shell is needed later, so a base may be without one.
ARG BASE=debian:trixie-slim
FROM ${BASE}

COPY hubbub /usr/bin/hubbub
COPY doc/ /usr/share/doc/hubbub/
# Slim bases trust no authority, and the clients for buckets and collectors do not start without one.
COPY certs/ /etc/ssl/certs/
# `hubbub` for the node's data, `hubbub-cluster` for the token that nodes of one cluster pass on, `hubbub-files` for
# the uploads that they share. A volume that is new takes over the owner of what it covers.
COPY --chown=10001:10001 state/ /var/lib/

ENV HUBBUB_DATA_DIR=/var/lib/hubbub \
    HUBBUB__LISTEN__PUBLIC=0.0.0.0:8080
USER 10001:10001
WORKDIR /var/lib/hubbub
VOLUME /var/lib/hubbub
EXPOSE 8080/tcp 7400/udp
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["hubbub", "health"]
ENTRYPOINT ["hubbub"]
CMD ["serve"]
