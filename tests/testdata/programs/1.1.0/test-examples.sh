#!/bin/sh
# The folder examples has examples/api/ of 7855d3f0.
set -eu
. "$MACHINE"

start "$ROOT/var/lib/tavolo" --listen "$HOST:8420"
sh examples/1-record-a-meeting.sh | grep '^decisive: '

. ./api.sh
call InitiativeService/SetPublication '{"workspace": "dsm-lago", "initiative": "day-centre", "public": true}'
follows_decision() { sh examples/2-follow-decisions.sh lake | grep -q '^http.*lake/page$'; }
await follows_decision

run_module examples/3-figures-of-a-year.mjs dsm-lago 2026 | grep 'day-centre.*decisive'
