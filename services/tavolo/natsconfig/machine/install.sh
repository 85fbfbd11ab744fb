#!/bin/sh
# Installs the configuration of machine {{.Name}} and starts its NATS server. It needs Tavolo's package, and root.
set -eu
cd "$(dirname "$0")"
id tavolo >/dev/null
{{- if .Gateway}}

if [ -e /var/lib/tavolo/log ]; then
	echo "/var/lib/tavolo has a record. Make a backup, stop Tavolo and move its content away; then restore the backup." >&2
	exit 2
fi
{{- end}}

# The server has its own user, who cannot read the keys of names and texts.
id tavolo-nats >/dev/null 2>&1 || useradd --system --user-group --home-dir /var/lib/tavolo-nats --shell /usr/sbin/nologin tavolo-nats
install -d -m 755 /etc/tavolo
install -d -m 700 -o tavolo-nats -g tavolo-nats /etc/tavolo/nats
install -m 600 -o tavolo-nats -g tavolo-nats nats-server.conf cert.pem key.pem ca.pem /etc/tavolo/nats/
install -m 644 tavolo-nats.service /etc/systemd/system/
{{- if .Gateway}}

install -d -m 700 -o tavolo -g tavolo /var/lib/tavolo /var/lib/tavolo/front /var/lib/tavolo/single
install -m 600 -o tavolo -g tavolo front.yaml single.yaml standby.pem /etc/tavolo/
install -m 644 machine.env /etc/tavolo/
install -m 644 tavolo-single.service /etc/systemd/system/
install -D -m 644 tavolo.conf /etc/systemd/system/tavolo.service.d/cluster.conf
install -D -m 644 tavolo-backup.conf /etc/systemd/system/tavolo-backup.service.d/cluster.conf
{{- end}}

systemctl daemon-reload
systemctl enable tavolo-nats.service
systemctl restart tavolo-nats.service
