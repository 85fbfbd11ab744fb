#!/bin/sh
# Builds the last commit twice, in two new folders, and compares the program and the packages byte for byte. The second
# build compiles everything again, also what Go has in its cache.
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
commit=$(git rev-parse HEAD) # a commit during the first build must not reach the second
build() {
	git clone --quiet --no-hardlinks . "$work/$1"
	git -C "$work/$1" reset --quiet --hard "$commit"
	(cd "$work/$1" && go tool -modfile=deploy/tools.mod task package)
}
build first
(umask 077 && REBUILD=-a build another/folder)
cd "$work/first/.package"
status=0
for file in root/usr/bin/tavolo *.deb *.tar.gz; do
	if cmp "$file" "$work/another/folder/.package/$file"; then
		echo "same: $(sha256sum "$file")"
	else
		status=1
	fi
done
exit $status
