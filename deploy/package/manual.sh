#!/bin/sh
# Copies the manual into the folder $1, with the folders of the source, so that its links and pictures work.
set -eu
git ls-files -z -- '*.md' docs/img LICENSE ':!*/testdata/*' | xargs -0 cp --parents -t "$1"

# Service files that are already installed, and operators' scripts, name the pages without docs/. Each page has a link of its
# own, because dpkg does not replace a folder with a link.
cd "$1"
mkdir rules
for page in docs/*.md docs/rules/*.md; do
	[ "$page" = docs/README.md ] || ln -sr "$page" "${page#docs/}"
done
