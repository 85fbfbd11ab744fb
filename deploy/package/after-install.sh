#!/bin/sh
# The user first: the service does not start without it.
set -e
if command -v systemd-sysusers >/dev/null; then
	systemd-sysusers /usr/lib/sysusers.d/tavolo.conf
elif ! id tavolo >/dev/null 2>&1; then
	useradd --system --home-dir /var/lib/tavolo --shell /usr/sbin/nologin tavolo
fi
# The packaged settings must stay as released (see nfpm.yaml), so a first installation updates their comments. Some hosts
# block port 465.
if [ -z "${2-}" ] && [ -f /etc/default/tavolo ]; then
	sed -i --follow-symlinks -e 's,^\(# TAVOLO_SMTP=\)smtps://mail.example.it$,\1smtp://mail.example.it:587,' \
		-e 's/Put them on two other disks, and let .*/Put them on rented storage or two other disks (install.md)./' /etc/default/tavolo
fi
# The settings may hold passwords. An upgrade keeps the mode of the file, and dpkg leaves copies of it.
for file in /etc/default/tavolo /etc/default/tavolo.dpkg-*; do
	[ -f "$file" ] || continue
	[ "$(stat -L -c %G "$file")" != root ] || chgrp tavolo "$file"
	chmod g-w,o= "$file"
done
for folder in /var/backups/tavolo /var/backups/tavolo-keys; do
	[ -d "$folder" ] || install -d -m 700 -o tavolo -g tavolo "$folder"
done
if [ -d /run/systemd/system ]; then
	systemctl daemon-reload
	# An upgrade starts the new version; a first installation waits for its settings.
	case $(systemctl is-active tavolo || true) in active | activating)
		systemctl restart tavolo || echo "Tavolo did not start: journalctl -u tavolo says why." >&2
		;;
	esac
fi
