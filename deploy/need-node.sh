#!/bin/sh
# Fails with one sentence if node is missing, or too old for the build and the tests.
set -eu
oldest=20.19 # as in Debian 13; 20.12 fails tests of the client

advice="install it from https://nodejs.org/en/download, or on Debian 13 with apt-get install nodejs npm"
if ! command -v node >/dev/null || ! command -v npm >/dev/null; then
	echo "Tavolo needs node $oldest or newer with npm, and did not find both: $advice." >&2
	exit 1
fi

found=$(node --version)
if ! printf '%s\n' "v$oldest" "$found" | sort -V -C; then
	echo "Tavolo needs node $oldest or newer, and found $found: $advice." >&2
	exit 1
fi
