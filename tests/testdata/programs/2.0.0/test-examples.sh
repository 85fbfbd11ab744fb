#!/bin/sh
# The folder examples has examples/api/ of 2.0.0, and its guide to the API with the lines of output that programs rely on.
set -eu
. "$MACHINE"

start "$ROOT/tavolo-data" --listen "$HOST:8420"
ln -s "$(command -v tavolo)" "$ROOT/tavolo"
guide=$PWD/examples/guide.sh
(cd "$ROOT" && TMPDIR=$ROOT timeout 120 sh "$guide") >"$ROOT/printed"
while IFS= read -r line; do
	grep -qxF "$line" "$ROOT/printed" || fail "the guide did not print: $line"
done <examples/guide.txt

run_module examples/figures-of-a-year.mjs dsm-lago "$(TZ=Europe/Rome date +%Y)" | grep 'centre.*decisive'
