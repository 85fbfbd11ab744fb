#!/bin/sh
# The commands of docs/api.md of 2.0.0, beginning with those for a trial server.
set -eu

operator() {
  curl -sS --fail-with-body -w '\n' -H "Authorization: Bearer $(cat tavolo-data/operator-token)" --json "$2" "$TAVOLO/tavolo.api.v1.$1"
}
operator WorkspaceService/FoundWorkspace '{"workspace": "dsm-lago", "name": {"clear": "Lakeside department"}, "region": "Lombardia"}'
operator InitiativeService/OpenInitiative '{"workspace": "dsm-lago", "initiative": "centre", "title": {"clear": "Day centre committee"},
  "scope": "SCOPE_AREA", "area": "AREA_REHABILITATION"}'
operator InitiativeService/SetPublication '{"workspace": "dsm-lago", "initiative": "centre", "public": true}'

export TOKEN=$(./tavolo token dsm-lago "Meeting recorder" --may facilitate --group centre | grep -o 'tavolo_.*')
export EVALUATOR_TOKEN=$(./tavolo token dsm-lago "Yearly tables" --may evaluate | grep -o 'tavolo_.*')
export INVITATION=$(operator AccountService/Invite '{"workspace": "dsm-lago", "initiative": "centre"}' | jq -r .secret)

post() {
  method=$1; shift
  curl -sS --fail-with-body -w '\n' -H 'Accept-Language: en' --json @- "$@" "$TAVOLO/tavolo.api.v1.$method"
}
call() { post "$1" -H "Authorization: Bearer $TOKEN"; }

cat >2026-03-05.yaml <<END
format: tavolo-minutes/1
department: {id: dsm-lago}
initiative: {id: centre}
session: {id: 2026-03-05, title: March meeting, opened_at: 2026-03-05, closed_at: 2026-03-05}
participants:
  - {id: u1, constituency: user, name: Ada}
  - {id: u2, constituency: user, name: Bruno}
  - {id: u3, constituency: user, name: Ivo, present: false}
  - {id: p1, constituency: professional, name: Carla}
items:
  - id: 2026-03-05-i1   # no other item of the group may have this id
    title: Our weekends
    proposed_by: u1
    decision:
      id: d1
      question: We go for a walk on Saturdays.
      charter: {rule: {method: majority}, ratification: none, matter: group}
      electorate:
        - {participant: u1, standing: binding_vote, ballot: for}
        - {participant: u2, standing: binding_vote, ballot: for}
        - {participant: u3, standing: binding_vote, present: false}
        - {participant: p1, standing: informed}
  - id: 2026-03-05-i2
    title: Opening hours
    decision:
      id: d2
      question: We ask to open on Sundays.
      charter: {rule: {method: agreement}, ratification: merit, matter: service}
END
jq -Rs '{name: "2026-03-05.yaml", file: @base64}' 2026-03-05.yaml | call MinutesService/ImportMinutes

roles() {
  echo "{\"workspace\": \"dsm-lago\", \"initiative\": \"centre\", \"session\": \"$1\", \"caughtUp\": true}" |
    call RoleService/ListRoles | jq -r '.decisions[] | "\(.initiative):\(.session):\(.id) \(.question)",
      (.roles[] | select(.participant != "") | "  \(.who) \(.role) (\(.reason))")'
}
roles 2026-03-05

receipt=$(call InitiativeService/EnrolParticipants <<END
{"workspace": "dsm-lago", "initiative": "centre", "enrolments": [
  {"ref": {"clear": "f1"}, "name": {"clear": "Enzo"}, "constituency": "family"}]}
END
)
group=$(call InitiativeService/GetInitiative <<END
{"workspace": "dsm-lago", "initiative": "centre", "atLeastSequence": $(echo "$receipt" | jq .sequence)}
END
)
pseudonym() { printf %s "$group" | jq -r --arg ref "$1" '.participants[] | select(.ref == $ref) | .participant'; }
ada=$(pseudonym u1) bruno=$(pseudonym u2) carla=$(pseudonym p1) enzo=$(pseudonym f1)

call ItemService/ProposeItem <<END
{"workspace": "dsm-lago", "item": "centre:i2", "title": {"clear": "Spring trip"}, "proposedBy": "$ada"}
END
call SessionService/PrepareSession <<END
{"workspace": "dsm-lago", "session": "centre:m2", "title": {"clear": "Second meeting"},
 "startsAt": "$(date -u +%Y-%m-%dT%H:%M:%SZ)", "minutes": 90}
END
call SessionService/SetAgenda <<END
{"workspace": "dsm-lago", "session": "centre:m2", "items": ["centre:i2"]}
END
call SessionService/OpenSession <<END
{"workspace": "dsm-lago", "session": "centre:m2"}
END
call SessionService/SeatParticipants <<END
{"workspace": "dsm-lago", "session": "centre:m2",
 "seats": [{"participant": "$ada"}, {"participant": "$bruno"}, {"participant": "$carla"}, {"participant": "$enzo"}]}
END

call ItemService/RecordContributions <<END
{"workspace": "dsm-lago", "session": "centre:m2", "item": "centre:i2", "contributions": [
  {"by": "$bruno", "kind": "CONTRIBUTION_KIND_PROPOSAL", "seconds": 40, "text": {"clear": "Let us go to the lake."}}]}
END

call DecisionService/PoseDecision <<END
{"workspace": "dsm-lago", "decision": "centre:m2:d1", "item": "centre:i2", "question": {"clear": "We go to the lake."}}
END
call DecisionService/WriteCharter <<END
{"workspace": "dsm-lago", "decision": "centre:m2:d1", "charter": {"rule": {"method": "METHOD_MAJORITY"},
 "electorate": {"rule": "ELECTORATE_RULE_HERE"}, "ratification": "RATIFICATION_NONE", "matter": "MATTER_GROUP"}}
END
call DecisionService/OpenVoting <<END
{"workspace": "dsm-lago", "decision": "centre:m2:d1"}
END
call DecisionService/CastBallots <<END
{"workspace": "dsm-lago", "decision": "centre:m2:d1", "ballots": [
  {"participant": "$ada", "choice": "CHOICE_FOR"}, {"participant": "$bruno", "choice": "CHOICE_FOR"},
  {"participant": "$carla", "choice": "CHOICE_AGAINST"}, {"participant": "$enzo", "choice": "CHOICE_ABSTAIN"}]}
END
call DecisionService/CloseVoting <<END
{"workspace": "dsm-lago", "decision": "centre:m2:d1"}
END

call DecisionService/RecordAgreement <<END
{"workspace": "dsm-lago", "decision": "centre:m2:d2", "item": "centre:i2",
 "wording": {"clear": "We bring a picnic."}, "lastWord": "LAST_WORD_GROUP", "matter": "MATTER_GROUP"}
END
call DecisionService/RecordAgreement <<END
{"workspace": "dsm-lago", "decision": "centre:m2:d3", "item": "centre:i2",
 "wording": {"clear": "We ask for the minibus."}, "lastWord": "LAST_WORD_MANAGEMENT", "matter": "MATTER_SERVICE"}
END
call SessionService/CloseSession <<END
{"workspace": "dsm-lago", "session": "centre:m2"}
END
call InitiativeService/SendLetter <<END
{"workspace": "dsm-lago", "initiative": "centre", "letter": "l1", "requests": ["centre:m2:d3"]}
END
call DecisionService/RecordFollowUp <<END
{"workspace": "dsm-lago", "decision": "centre:m2:d3", "step": "FOLLOW_UP_STEP_YES",
 "reason": {"clear": "The minibus is free on Fridays."}}
END

roles m2

call RoleService/Why <<END | jq -c '.judgement.explanation, .proof[].events'
{"workspace": "dsm-lago", "decision": "centre:m2:d3", "who": "u1"}
END

curl -sS --fail-with-body -H "Authorization: Bearer $EVALUATOR_TOKEN" -o decisions.csv \
  "$TAVOLO/v1/workspaces/dsm-lago/export/decisions.csv"

next="$TAVOLO/public/dsm-lago/entries.json?after=0"
while page=$(curl -sS --fail-with-body "$next"); do
  printf %s "$page" | jq -r '.entries[].entry | "\(.decision) \(.summary.label), the group: \(.roles[0].role)"'
  next=$(printf %s "$page" | jq -r .next)
  if printf %s "$page" | grep -qE 'ENTRY_KIND_(FOLLOWED_UP|REVERSED)'; then break; fi
  sleep 1
done

jars=$(mktemp -d)
as() { jar=$jars/$1; shift; post "$@" -b "$jar" -c "$jar" -H "Origin: $TAVOLO"; }
uuid7() { node -p 'Date.now().toString(16).padStart(12, 0).replace(/.{8}/, "$&-") + "-7" + crypto.randomUUID().slice(15)'; }

dora=$(as dora AccountService/Enter <<END | jq -r '.memberships[0].participant'
{"id": "$(uuid7)", "secret": "$INVITATION", "name": "Dora", "constituency": "user"}
END
)
as dora ItemService/ProposeItem <<END
{"workspace": "dsm-lago", "item": "centre:i3", "title": {"clear": "A choir"}, "proposedBy": "$dora"}
END

node -e '
const [address, cookie] = process.argv.slice(1);
const socket = new WebSocket(address.replace("http", "ws") + "/v1/live", {headers: {Cookie: cookie, Origin: address}});
socket.onopen = () => socket.send(JSON.stringify({subscribe: {workspace: "dsm-lago", topic: "decision:centre:m2:d1"}}));
socket.onmessage = ({data}) => {
  const {snapshot, error} = JSON.parse(data);
  if (error) throw error;
  console.log(snapshot.data.phase, "ballots:", snapshot.data.ballots.length);
  socket.close();
};' "$TAVOLO" "$(awk '/tavolo-device/ {print $6 "=" $7}' "$jars/dora")"

call ItemService/ProposeItem 2>/dev/null <<END | jq -rc '.message, (.details[0].debug | {code, field, expected})'
{"workspace": "dsm-lago", "item": "centre:i4", "title": "Summer trip"}
END
