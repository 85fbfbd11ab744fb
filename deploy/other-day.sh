#!/usr/bin/env bash
# Runs a task as if the machine's clock showed another moment, and leaves that clock alone:
#
#	deploy/other-day.sh 2033-03-08T12:00+01:00 test
#
# The task begins at that moment, and so does each Go test program, so that a midnight can fall inside each of them.
# Go reads the clock without the C library, so its programs are compiled again with a changed package time. For all other
# programs, libfaketime changes the clock.
set -euo pipefail

start_at() {
	TESTS_CLOCK_SHIFT=$(($1 - $(env -u LD_PRELOAD date +%s)))
	FAKETIME=$(printf %+d "$TESTS_CLOCK_SHIFT")
	export TESTS_CLOCK_SHIFT FAKETIME
}

if [ "${1:-}" = --exec ]; then # go test starts each test program this way
	start_at "$TESTS_MOMENT"
	exec "${@:2}"
fi

if [ $# -lt 2 ]; then
	echo "usage: $0 MOMENT TASK [ARGUMENT...]" >&2
	exit 2
fi
TESTS_MOMENT=$(date --date="$1" +%s)
export TESTS_MOMENT

library=$(find /usr/lib /usr/local/lib -name libfaketimeMT.so.1 -print -quit)
if [ -z "$library" ]; then
	echo "libfaketime is missing. On Debian: apt-get install libfaketime" >&2
	exit 1
fi

cd "$(dirname "$0")/.."
task=$(go tool -modfile=deploy/tools.mod -n task)
folder=$PWD/.test-program/other-day
mkdir -p "$folder"

# change copies a file of Go's standard library with one line changed, and prints its entry for the overlay.
change() {
	local original copy=$folder/${1//\//-}
	original=$(go env GOROOT)/src/$1
	sed "$2" "$original" >"$copy"
	if cmp -s "$original" "$copy"; then
		echo "This version of Go has another $1. Adapt $0 to it." >&2
		return 1
	fi
	printf '"%s": "%s",' "$original" "$copy"
}

cat >"$folder/shift.go" <<'GO'
package time

import "syscall"

var ShiftSeconds = func() int64 {
	value, _ := syscall.Getenv("TESTS_CLOCK_SHIFT")
	shift, _ := ParseDuration(value + "s")
	return int64(shift / Second)
}()
GO
{
	printf '{"Replace": {'
	change time/time.go 's/^\tmono -= startNano$/&\n\tsec += ShiftSeconds/'
	change os/stat_linux.go 's/^\tfs.modTime = .*/&.Add(time.Duration(time.ShiftSeconds) * time.Second)/'
	change os/file_posix.go 's/NsecToTimespec(t.UnixNano()/& - time.ShiftSeconds*1e9/'
	printf '"%s": "%s"}}\n' "$(go env GOROOT)/src/time/shift.go" "$folder/shift.go"
} >"$folder/overlay.json"

# Whatever needs the network happens by the true clock, because certificates expire.
"$task" --silent build test-programs
GOFLAGS="$(sed -n 's/^  GOFLAGS: //p' Taskfile.yml) -overlay=$folder/overlay.json '-exec=$PWD/deploy/other-day.sh --exec'"
export GOFLAGS TAVOLO_BIN=$folder/tavolo
go build -ldflags="-s -w" -o "$TAVOLO_BIN" ./cmd/tavolo

start_at "$TESTS_MOMENT"
export FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 # with that "fix", Chromium never loads a page
LD_PRELOAD=$library exec "$task" "${@:2}"
