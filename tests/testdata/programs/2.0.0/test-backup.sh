#!/bin/sh
# The commands for backup and restore in docs/backup.md of 2.0.0, with their folders below ROOT.
set -eu
. "$MACHINE"
. ./api.sh

data=$ROOT/var/lib/tavolo
start_original() { start "$data" --listen "$HOST:8420" --public-url "http://$HOST:8420"; }
nightly() {
	tavolo backup --data "$data" --to "$ROOT/backup/tavolo" --keys-to "$ROOT/elsewhere/tavolo-keys" --keep 30 --drill
}

start_original
subscribe
nightly
stop
tavolo restore --from "$ROOT/backup/tavolo" --keys-from "$ROOT/elsewhere/tavolo-keys" --data "$data" --list | grep passed

find "$data" -mindepth 1 -maxdepth 1 ! -name checkpoints -exec rm -r {} +
tavolo restore --from "$ROOT/backup/tavolo" --keys-from "$ROOT/elsewhere/tavolo-keys" --data "$data" --replacement
start_original
await has_group
expect_webhook sent
nightly
stop

# One department
tavolo restore --from "$ROOT/backup/tavolo" --keys-from "$ROOT/elsewhere/tavolo-keys" --data "$data" --department dsm
start_original
await has_group
stop

# A test system
tavolo restore --from "$ROOT/backup/tavolo" --keys-from "$ROOT/elsewhere/tavolo-keys" --data "$ROOT/srv/tavolo-test" --replacement=false
start "$ROOT/srv/tavolo-test" --listen "$HOST:8421"
await has_group
expect_webhook held
(data=$ROOT/srv/tavolo-test && nightly) 2>&1 | grep -F '(backup/test-copy)' || fail "the backup of the test system did not name its code"
stop

# A copy that has run takes over.
rm -r "$data"
tavolo restore --from "$ROOT/backup/tavolo" --keys-from "$ROOT/elsewhere/tavolo-keys" --data "$data" --replacement=false
start_original
stop
tavolo restore --from "$ROOT/backup/tavolo" --keys-from "$ROOT/elsewhere/tavolo-keys" --data "$data" --take-over
start_original
expect_webhook sent
