# The machine on which the frozen programs run. This file may change, so it holds nothing that a release promised.
#
# The test puts tavolo on the PATH, and sets:
#   ROOT      an empty folder that stands for /
#   HOST      a loopback address that no other program uses
#   WEBHOOK   the URL of a receiver, which appends each body to the file RECEIVED
#   CLIENT    the folder whose npm packages a program may import

server=
trap '[ -z "$server" ] || { kill -KILL "$server" && wait; }' EXIT

fail() {
	echo "FAILED: $*" >&2
	exit 1
}

# await repeats a command until it succeeds, for at most a minute.
await() {
	deadline=$(($(date +%s) + 60))
	until "$@" >"$ROOT/awaited" 2>&1; do
		kill -0 "$server" && [ "$(date +%s)" -lt $deadline ] || fail "$*: $(cat "$ROOT/awaited")"
		sleep 0.1
	done
}

# start takes a data folder and flags of `tavolo serve`, and exports TAVOLO and TOKEN.
start() {
	: >"$ROOT/served"
	tavolo serve --webhooks-to-this-machine --data "$@" >"$ROOT/served" &
	server=$!
	await grep 'Tavolo is ready' "$ROOT/served"

	TAVOLO=$(grep -o 'http://[0-9.]*:[0-9]*' "$ROOT/awaited") TOKEN=$(cat "$1/operator-token")
	export TAVOLO TOKEN
}

stop() {
	kill "$server"
	wait "$server"
	server=
}

# next_second stands for the next night, because a backup is named after its second.
next_second() { await is_later "$(date +%s)"; }
is_later() { [ "$(date +%s)" -gt "$1" ]; }

run_module() (
	source=$(cat "$1")
	cd "$CLIENT" && node --input-type=module --eval "$source" "$@"
)
