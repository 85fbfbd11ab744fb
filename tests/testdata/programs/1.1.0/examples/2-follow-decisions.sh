#!/bin/sh
# Prints the news about public decisions that contain a word. Needs curl and jq, and no token.
# TAVOLO is the server's address. The filters are those of the page /public: q, group, area and state.
set -eu

curl -sS --fail-with-body --get --data-urlencode "q=$1" --data lang=en "$TAVOLO/public/feed.json" |
	jq -r '.items[] | .title, .url'
