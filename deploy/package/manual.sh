#!/bin/sh
# Copies the manual into the folder $1, with the folders of the source, so that its links and pictures work.
set -eu
{
	git ls-files -- docs/img LICENSE
	# Each page comes with the files that it links to, such as examples and schemas.
	git ls-files -- '*.md' ':!*/testdata/*' | while read -r page; do
		echo "$page"
		grep -oP '\]\(\K[^:#)]+(?=[#)])' "$page" | sed "s,^,$(dirname "$page")/,"
	done
} | xargs git ls-files -z -- | xargs -0 cp --parents -t "$1"

# Service files that are already installed, and operators' scripts, name the pages without docs/. They get copies whose links
# lead into docs/, because a page that is read through a symbolic link would look for its pictures in the wrong folder.
cd "$1"
mkdir rules
for page in docs/*.md docs/rules/*.md; do
	case $page in
	docs/README.md) continue ;;
	docs/rules/*) folder=../docs/rules ;;
	*) folder=docs ;;
	esac
	sed -E 's,(\]\(|src=")([^:#)"]+[#)"]),\1'"$folder"'/\2,g' "$page" >"${page#docs/}"
done
