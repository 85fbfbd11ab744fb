#!/bin/sh
# Writes the licences of everything that is in the program: Go modules, PDFium, and the packages of the web client.
set -eu
texts() { # of the package in $2, called $1
	printf '==== %s\n\n' "$1"
	files=$(find "$2" -maxdepth 1 -type f \( -iname 'licen[cs]e*' -o -iname 'copying*' -o -iname 'notice*' \) | sort)
	if [ -z "$files" ]; then
		echo "no licence file in $1" >&2
		return 1
	fi
	echo "$files" | while read -r file; do cat "$file"; printf '\n'; done
}
go list -deps -f '{{with .Module}}{{if .Version}}{{.Path}} {{.Version}}	{{.Dir}}{{end}}{{end}}' ./cmd/tavolo | sort -u >.package/modules
while IFS='	' read -r name dir; do texts "$name" "$dir"; done <.package/modules
cat deploy/package/pdfium-licences.txt # go-pdfium embeds PDFium without its notices
cd web/client
npm ls --omit=dev --all --parseable | tail -n +2 | sort -u >../../.package/modules
echo "$PWD/node_modules/bootstrap-italia" >>../../.package/modules # its styles are built in
while read -r dir; do texts "${dir##*node_modules/}" "$dir"; done <../../.package/modules
rm ../../.package/modules
