#!/bin/sh
# The commands of docs/api.md of 1.4.0.
set -eu

call() {
  curl -sS --fail-with-body -w '\n' -H "Authorization: Bearer $TOKEN" -H 'Accept-Language: en' \
    --json @- "$TAVOLO/tavolo.api.v1.$1"
}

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

call DecisionService/PoseDecision <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d1", "item": "centre:i1", "question": {"clear": "We go to the lake."}}
END
call DecisionService/WriteCharter <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d1",
 "charter": {"rule": {"method": "METHOD_MAJORITY"}, "ratification": "RATIFICATION_NONE"}}
END
call DecisionService/OpenVoting <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d1", "electors": [
  {"participant": "$ada", "standing": "STANDING_BINDING_VOTE", "weight": "1", "present": true},
  {"participant": "$bruno", "standing": "STANDING_BINDING_VOTE", "weight": "1", "present": true},
  {"participant": "$carla", "standing": "STANDING_INFORMED", "weight": "1", "present": true}]}
END
call DecisionService/CastBallots <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d1", "ballots": [
  {"participant": "$ada", "choice": "CHOICE_FOR"}, {"participant": "$bruno", "choice": "CHOICE_FOR"}]}
END
call DecisionService/CloseVoting <<END
{"workspace": "dsm-lago", "decision": "centre:m1:d1"}
END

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

call RoleService/Why <<END | jq -c '.sentence, .proof[].events'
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

call ItemService/ProposeItem 2>/dev/null <<END | jq -rc '.message, (.details[0].debug | {code, field, expected})'
{"workspace": "dsm-lago", "item": "centre:i2", "title": "Summer trip"}
END
