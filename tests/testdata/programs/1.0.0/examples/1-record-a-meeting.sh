#!/bin/sh
# Records a meeting in one call, and reads the role of service users. Needs curl and jq.
# TAVOLO is the server's address, and TOKEN the content of the file operator-token in its data folder.
set -eu

minutes='
format: tavolo-minutes/1
department: {id: dsm-lago, name: DSM del Lago}
initiative: {id: day-centre, title: Day centre committee}
session: {id: 2026-02-05, kind: meeting, opened_at: 2026-02-05T15:00:00+01:00, closed_at: 2026-02-05T16:30:00+01:00}
participants:
  - {id: u1, constituency: user}
  - {id: u2, constituency: user}
  - {id: p1, constituency: professional}
items:
  - id: trip
    title: Spring trip
    decision:
      id: lake
      question: We go to the lake on 10 April.
      charter: {rule: {method: majority}, ratification: none}
      electorate:
        - {participant: u1, standing: binding_vote, ballot: for}
        - {participant: u2, standing: binding_vote, ballot: for}
        - {participant: p1, standing: binding_vote, ballot: against}
'

sequence=$(jq -n --arg minutes "$minutes" '{name: "february.yaml", file: ($minutes | @base64)}' |
	curl -sS --fail-with-body -H "Authorization: Bearer $TOKEN" --json @- \
		"$TAVOLO/tavolo.api.v1.MinutesService/ImportMinutes" | jq -r .sequence)

# With the receipt's sequence, the response waits until it includes the meeting.
curl -sS --fail-with-body -H "Authorization: Bearer $TOKEN" \
	"$TAVOLO/v1/workspaces/dsm-lago/roles?atLeastSequence=$sequence" |
	jq -r '.decisions[].roles[] | select(.who == "users:strict") | "\(.role): \(.reason)"'
