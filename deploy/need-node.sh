#!/bin/sh
# Fails with one sentence if node is missing, or too old for the build and the tests.
set -eu
oldest=26

advice="install it from https://nodejs.org/en/download"
if ! command -v node >/dev/null || ! command -v npm >/dev/null; then
	echo "Tavolo needs node $oldest or newer with npm, and did not find both: $advice." >&2
	exit 1
fi

found=$(node --version)
if ! printf '%s\n' "v$oldest" "$found" | sort -V -C; then
	echo "Tavolo needs node $oldest or newer, and found $found: $advice." >&2
	exit 1
fi
