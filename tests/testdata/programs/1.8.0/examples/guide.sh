#!/bin/sh
# The commands of docs/api.md of 1.8.0.
set -eu

post() {
  method=$1; shift
  curl -sS --fail-with-body -w '\n' -H 'Accept-Language: en' --json @- "$@" "$TAVOLO/tavolo.api.v1.$method"
}
call() { post "$1" -H "Authorization: Bearer $TOKEN"; }

call WorkspaceService/FoundWorkspace <<END
{"workspace": "dsm-lago", "name": {"clear": "Lakeside mental health department"}, "region": "Lombardia"}
END
call InitiativeService/OpenInitiative <<END
{"workspace": "dsm-lago", "initiative": "centre", "title": {"clear": "Day centre committee"},
 "scope": "SCOPE_AREA", "area": "AREA_REHABILITATION"}
END
call InitiativeService/SetPublication <<END
{"workspace": "dsm-lago", "initiative": "centre", "public": true}
END

receipt=$(call InitiativeService/EnrolParticipants <<END
{"workspace": "dsm-lago", "initiative": "centre", "enrolments": [
  {"ref": {"clear": "u1"}, "name": {"clear": "Ada"}, "constituency": "user"},
  {"ref": {"clear": "u2"}, "name": {"clear": "Bruno"}, "constituency": "user"},
  {"ref": {"clear": "p1"}, "name": {"clear": "Carla"}, "constituency": "professional"}]}
END
)

group=$(call InitiativeService/GetInitiative <<END
{"workspace": "dsm-lago", "initiative": "centre", "atLeastSequence": $(echo "$receipt" | jq .sequence)}
END
)
pseudonym() { echo "$group" | jq -r --arg ref "$1" '.participants[] | select(.ref == $ref) | .participant'; }
ada=$(pseudonym u1) bruno=$(pseudonym u2) carla=$(pseudonym p1)

for person in "$ada" "$bruno"; do
  call InitiativeService/StateConsents >/dev/null <<END
{"workspace": "dsm-lago", "initiative": "centre", "participant": "$person",
 "consents": [{"consent": "capacity_beside_name", "given": true}]}
END
done

call ItemService/ProposeItem <<END
{"workspace": "dsm-lago", "item": "centre:i1", "title": {"clear": "Spring trip"}, "proposedBy": "$ada"}
END
call SessionService/PrepareSession <<END
{"workspace": "dsm-lago", "session": "centre:m1", "title": {"clear": "First meeting"}}
END
call SessionService/SetAgenda <<END
{"workspace": "dsm-lago", "session": "centre:m1", "items": ["centre:i1"]}
END
call SessionService/OpenSession <<END
{"workspace": "dsm-lago", "session": "centre:m1"}
END
call SessionService/SeatParticipants <<END
{"workspace": "dsm-lago", "session": "centre:m1",
 "seats": [{"participant": "$ada"}, {"participant": "$bruno"}, {"participant": "$carla"}]}
END

jars=$(mktemp -d)
as() { jar=$jars/$1; shift; post "$@" -b "$jar" -c "$jar" -H "Origin: $TAVOLO"; }
uuid7() { node -p 'Date.now().toString(16).padStart(12, 0).replace(/.{8}/, "$&-") + "-7" + crypto.randomUUID().slice(15)'; }

secret=$(echo '{"workspace": "dsm-lago", "initiative": "centre"}' | call AccountService/Invite | jq -r .secret)
dora=$(as dora AccountService/Enter <<END | jq -r '.memberships[0].participant'
{"id": "$(uuid7)", "secret": "$secret", "name": "Dora", "constituency": "user", "consentsGiven": ["capacity_beside_name"]}
END
)
as dora SessionService/SeatParticipants <<END
{"workspace": "dsm-lago", "session": "centre:m1", "seats": [{"participant": "$dora"}]}
END

call DecisionService/PoseDecision <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d1", "item": "centre:i1", "question": {"clear": "We go to the lake."}}
END
call DecisionService/WriteCharter <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d1",
 "charter": {"rule": {"method": "METHOD_MAJORITY"}, "ratification": "RATIFICATION_NONE",
             "electorate": {"rule": "ELECTORATE_RULE_HERE", "constituencies": ["user"]}}}
END
call DecisionService/OpenVoting <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d1"}
END

watch='
const [address, cookie] = process.argv.slice(1), vote = {};
const socket = new WebSocket(address.replace("http", "ws") + "/v1/live", {headers: {Cookie: cookie, Origin: address}});
socket.onopen = () => socket.send(JSON.stringify({subscribe: {workspace: "dsm-lago", topic: "decision:centre:m1:d1"}}));
socket.onmessage = ({data}) => {
  const {snapshot, patch, error} = JSON.parse(data);
  if (error) throw error;
  Object.assign(vote, (snapshot ?? patch)?.data);
  console.log(vote.phase, "ballots:", vote.ballots.length);
  if (vote.closedAt) socket.close();
};'
cookie=$(awk '/tavolo-device/ {print $6 "=" $7}' "$jars/dora")

node --experimental-websocket --no-warnings -e "$watch" "$TAVOLO" "$cookie" | {
  grep -m1 OPEN
  as dora DecisionService/CastBallots >/dev/null <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d1", "ballots": [{"participant": "$dora", "choice": "CHOICE_FOR"}]}
END
  grep -m1 'ballots: 1'
  call DecisionService/CastBallots >/dev/null <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d1", "ballots": [
  {"participant": "$ada", "choice": "CHOICE_FOR"}, {"participant": "$bruno", "choice": "CHOICE_FOR"}]}
END
  echo '{"workspace": "dsm-lago", "decision": "centre:m1:d1"}' | call DecisionService/CloseVoting >/dev/null
  tail -1
}

call DecisionService/RecordAgreement <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d2", "item": "centre:i1",
 "wording": {"clear": "We bring a picnic."}, "lastWord": "LAST_WORD_GROUP"}
END
call DecisionService/RecordAgreement <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d3", "item": "centre:i1",
 "wording": {"clear": "We ask for the minibus."}, "lastWord": "LAST_WORD_MANAGEMENT"}
END
call SessionService/CloseSession <<END
{"workspace": "dsm-lago", "session": "centre:m1"}
END

call InitiativeService/SendLetter <<END
{"workspace": "dsm-lago", "initiative": "centre", "letter": "l1", "requests": ["centre:m1:d3"]}
END
receipt=$(call DecisionService/RecordFollowUp <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d3", "step": "FOLLOW_UP_STEP_YES",
 "reason": {"clear": "The minibus is free on Fridays."}}
END
)

roles=$(call RoleService/ListRoles <<END
{"workspace": "dsm-lago", "atLeastSequence": $(echo "$receipt" | jq .sequence)}
END
)
echo "$roles" | jq -r '.decisions[] | "\(.initiative):\(.session):\(.id) \(.question)",
  (.roles[] | select(.participant != "") | "  \(.who) \(.role) (\(.reason))")'

call RoleService/Why <<END | jq -c '.judgement.explanation, .proof[].events'
{"workspace": "dsm-lago", "decision": "centre:m1:d3", "who": "u1"}
END

subscription=$(call FeedService/CreateSubscription <<END
{"label": "Lakeside association", "scope": {"places": [{"workspace": "dsm-lago"}]}}
END
)
feed_token=$(echo "$subscription" | jq -r .token)

next="$TAVOLO/v1/feeds/entries?after=0"
while page=$(curl -sS --fail-with-body -H "Authorization: Bearer $feed_token" "$next"); do
  echo "$page" | jq -r '.entries[].entry | "\(.decision) \(.summary.label), service users: \(.roles[0].role)"'
  next=$(echo "$page" | jq -r .next)
  if echo "$page" | grep -qE 'ENTRY_KIND_(FOLLOWED_UP|REVERSED)'; then break; fi
  sleep 1
done

receipt=$(call DecisionService/RecordFollowUp <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d1", "step": "FOLLOW_UP_STEP_REVERSED",
 "otherBody": {"clear": "The management"}, "reason": {"clear": "No staff can come."}}
END
)
secret=$(echo '{"workspace": "dsm-lago", "grant": "GRANT_READ", "uses": 1}' | call AccountService/Invite | jq -r .secret)
as vera AccountService/Enter >/dev/null <<END
{"id": "$(uuid7)", "secret": "$secret", "name": "Vera"}
END
as vera RoleService/ListRoles <<END | jq -r '.decisions[].roles[:5][] | "\(.who) \(.role) (\(.reason))"'
{"workspace": "dsm-lago", "decision": "centre:m1:d1", "atLeastSequence": $(echo "$receipt" | jq .sequence)}
END

call ItemService/ProposeItem 2>/dev/null <<END | jq -rc '.message, (.details[0].debug | {code, field, expected})'
{"workspace": "dsm-lago", "item": "centre:i2", "title": "Summer trip"}
END
