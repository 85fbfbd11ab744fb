#!/bin/bash
# Starts a NATS server and Tavolo's services as separate processes, with the demo. Ctrl-C, or the end of the gateway,
# stops them all. Any other process that dies stays dead, so that you can watch the rest cope.
#
# Arguments go to the gateway. SERVICES_DIR, NATS_PORT and PROGRAM replace the defaults below.
set -euo pipefail

dir=${SERVICES_DIR:-tavolo-services}
address=127.0.0.1:${NATS_PORT:-4222}
program=${PROGRAM:-./tavolo}
pids=() # the latest first, so that NATS stops last

stop_all() {
	trap '' INT TERM HUP
	for pid in "${pids[@]}"; do
		kill "$pid" 2>/dev/null && wait "$pid" || true
	done
}
trap stop_all EXIT
trap 'exit 0' INT TERM HUP

# setsid keeps the terminal's Ctrl-C from the process, and setpriv ends it even if this script is killed.
launch() {
	setsid setpriv --pdeathsig TERM "$program" "$@" &
	pids=("$!" "${pids[@]}")
}

start() {
	local name=$1 log=$dir/$1.log
	shift
	TAVOLO_LANG=en launch "$@" >"$log" 2>&1

	until grep -qE '(Server|Tavolo) is ready' "$log"; do
		if ! kill -0 "${pids[0]}" 2>/dev/null; then
			echo "$name did not start:" >&2
			tail -n 3 "$log" >&2
			exit 1
		fi
		sleep 0.1
	done
	printf '%-8s pid %-8s %s\n' "$name" "${pids[0]}" "$log"
}

test -f "$dir/secrets.yaml" || "$program" nats-config "$dir" >/dev/null
printf 'listen: "%s"\ninclude "nats-server.conf"\n' "$address" >"$dir/local.conf"
start nats nats-server --config "$dir/local.conf" --store "$dir/nats"

serve=(serve --nats "nats://$address" --nats-secrets "$dir/secrets.yaml")
for services in people,ballots ledger views clerk feeds; do
	name=${services%,*}
	start "$name" "${serve[@]}" --services "$services" --data "$dir/$name"
done

launch "${serve[@]}" --services gateway --data "$dir/gateway" --tour --feeds-nats-url "nats://$address" "$@"
printf '%-8s pid %s\n' gateway "${pids[0]}"
wait "${pids[0]}"
