#!/bin/sh
# Prints the version of the checked-out source: the one in version.go and the number of the commit, so that a package manager
# takes each commit for newer than the one before. A source without its history has no number.
set -eu
base=$(sed -n 's/^var version = "\(.*\)"/\1/p' services/tavolo/version.go)
if [ "$(git rev-parse --is-shallow-repository 2>/dev/null)" != false ]; then
	echo "$base"
	exit
fi
changed=
git diff --quiet HEAD -- || changed=+changed
echo "$base.$(git rev-list --count HEAD)$changed"
