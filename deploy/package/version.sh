#!/bin/sh
# Prints the version of a package, such as 1.0.0-2417: the program's version, and the number of the commit as the package's
# revision. A package manager thus takes each commit for newer than the one before. A source without its history has no revision.
set -eu
base=$(sed -n 's/^var version = "\(.*\)"/\1/p' cmd/tavolo/version.go)
if [ "$(git rev-parse --is-shallow-repository 2>/dev/null)" != false ]; then
	echo "$base"
	exit
fi
changed=
git diff --quiet HEAD -- || changed=+changed
echo "$base-$(git rev-list --count HEAD)$changed"
