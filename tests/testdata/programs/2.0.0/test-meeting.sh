#!/bin/sh
# A vote reaches the feed and the webhook once its meeting has closed.
set -eu
. "$MACHINE"
. ./api.sh

start "$ROOT/var/lib/tavolo" --listen "$HOST:8420" --public-url "http://$HOST:8420"
subscribe

session='"session": "centre:may"' decision='"decision": "centre:may:lake"'
receipt=$(record InitiativeService/EnrolParticipants '"initiative": "centre", "enrolments": [
	{"ref": {"clear": "u1"}, "constituency": "user"},
	{"ref": {"clear": "p1"}, "constituency": "professional"}]')
group=$(record InitiativeService/GetInitiative '"initiative": "centre", "atLeastSequence": '"$(echo "$receipt" | jq .sequence)")
electors=$(echo "$group" | jq '[.participants[] | {participant, standing: "STANDING_BINDING_VOTE", weight: 1, present: true}]')
ballots=$(echo "$electors" | jq 'map({participant, choice: "CHOICE_FOR"})')

record ItemService/ProposeItem '"item": "centre:trip", "title": {"clear": "Spring trip"}'
record SessionService/PrepareSession "$session"', "title": {"clear": "May"}'
record SessionService/SetAgenda "$session"', "items": ["centre:trip"]'
record SessionService/OpenSession "$session"
record DecisionService/PoseDecision "$decision"', "item": "centre:trip", "question": {"clear": "We go to the lake."}'
record DecisionService/WriteCharter "$decision"', "charter": {"rule": {"method": "METHOD_MAJORITY"}}'
record DecisionService/OpenVoting "$decision"', "electors": '"$electors"
record DecisionService/CastBallots "$decision"', "ballots": '"$ballots"
record DecisionService/CloseVoting "$decision"
record SessionService/CloseSession "$session"

feed_has_vote() { curl -sS -H "Authorization: Bearer $feed_token" "$TAVOLO/v1/feeds/atom" | grep -q 'We go to the lake'; }
webhook_has_vote() { jq -se 'any(.subject == "centre:may:lake" and .data.entry.summary.label == "decided")' "$RECEIVED"; }
await feed_has_vote
await webhook_has_vote
