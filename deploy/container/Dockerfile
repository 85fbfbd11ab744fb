# Image of Tavolo, made from the package (`task package` first):
#
#   docker build -f deploy/container/Dockerfile -t tavolo .package
#
# It has the same program, user and folders as an installation on Debian. compose.yaml starts it.
FROM debian:12-slim
ARG DEBIAN_FRONTEND=noninteractive
COPY tavolo_*.deb /tmp/
# The user has a fixed id, because volumes outlive the image.
RUN groupadd --system --gid 999 tavolo \
	&& useradd --system --uid 999 --gid tavolo --home-dir /var/lib/tavolo --shell /usr/sbin/nologin tavolo \
	&& apt-get update \
	&& apt-get install -y --no-install-recommends ca-certificates /tmp/tavolo_*.deb \
	&& rm -rf /tmp/*.deb /var/lib/apt/lists/* \
	&& install -d -m 700 -o tavolo -g tavolo /var/lib/tavolo
USER tavolo
ENV TAVOLO_DATA=/var/lib/tavolo TAVOLO_LISTEN=0.0.0.0:8420 GOTRACEBACK=crash
VOLUME ["/var/lib/tavolo", "/var/backups/tavolo", "/var/backups/tavolo-keys"]
EXPOSE 8420
# A large record is read for some seconds before Tavolo responds.
HEALTHCHECK --interval=30s --timeout=10s --start-period=2m CMD ["tavolo", "healthy"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["tavolo"]
CMD ["serve"]
