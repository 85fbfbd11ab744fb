#!/bin/sh
# This version has no standby, so a unit that asks for one could not start again. Other programs have such a flag too.
set -e
[ "$1" = upgrade ] || exit 0
for file in /etc/default/tavolo /etc/tavolo/*.env /etc/systemd/system/*.service /etc/systemd/system/*.service.d/*.conf; do
	if grep -qsE '^[^#;]*(--standby|TAVOLO_STANDBY=)' "$file" && { echo "$file" && cat "$file"; } | grep -qi tavolo; then
		cat >&2 <<-EOF
			tavolo: $file uses --standby, which this version lacks. Nothing was upgraded.
			Follow the steps for a cluster in the changelog, and install again. (package/standby)
			tavolo: $file usa --standby, che questa versione non ha. Non è stato aggiornato niente.
			Seguire i passi per un cluster in CHANGELOG.md, e installare di nuovo. (package/standby)
		EOF
		exit 1
	fi
done
