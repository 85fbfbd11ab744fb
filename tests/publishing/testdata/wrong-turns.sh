# Continues docs/api.md in the open meeting, after Dora has signed in.

# refused CODE FIELD WORDS checks the response on its standard input.
refused() {
  got=$(jq -r '(.details[0].debug | "\(.code) \(.field): ") + .message')
  case $got in
  "$1 $2: "*"$3"*) ;;
  *) echo "got $got; want $*" && return 1 ;;
  esac
}

echo '{"workspace": "dsm-lago", "session": "centre:m2", "seats": [{"participant": "'$dora'"}]}' | call SessionService/SeatParticipants

# Ada is seated, but this vote lists her without "present".
vote='"workspace": "dsm-lago", "decision": "centre:m2:d9"'
echo "{$vote"', "item": "centre:i2", "question": {"clear": "Tea?"}}' | call DecisionService/PoseDecision
echo "{$vote"', "charter": {"rule": {"method": "METHOD_MAJORITY"}}}' | call DecisionService/WriteCharter
call DecisionService/OpenVoting <<END
{$vote, "electors": [{"participant": "$ada", "standing": "STANDING_BINDING_VOTE", "weight": "1"},
 {"participant": "$dora", "standing": "STANDING_BINDING_VOTE", "weight": "1", "present": true}]}
END
ballot() { echo "{$vote, \"ballots\": [{\"participant\": \"$1\", \"choice\": \"CHOICE_FOR\"}]}"; }
cast=DecisionService/CastBallots

echo {} | as eva AccountService/Enter | refused gateway/command-id 'id' 'is missing'
ballot $dora | as dora $cast -H 'Tavolo-Command-Id: 1' | refused gateway/command-id 'Tavolo-Command-Id' 'UUID'
ballot $dora | post $cast -b "$jars/dora" | refused gateway/cross-origin 'Origin' 'is missing'
ballot $dora | post $cast -H 'Origin: https://example.org' | refused gateway/cross-origin 'Origin' 'another site'
ballot $dora | post $cast | refused account/signed-out 'Authorization' 'Bearer'
ballot $dora | post $cast -H 'Accept: text/html' | refused account/signed-out 'Authorization' 'invitation link'
ballot $dora | post $cast -H "Authorization: $TOKEN" | refused account/token-unknown 'Authorization' 'Bearer …'
ballot $dora | post $cast -H "Authorization: Bearer ${TOKEN%?}" | refused account/token-unknown 'Authorization' 'copied all'
echo {} | call AccountService/Invite | refused token/not-allowed 'null' 'gives anyone access'
echo {} | post AccountService/Rename -H "Authorization: Bearer $(cat tavolo-data/operator-token)" |
  refused account/signed-out 'Authorization' 'no account'
ballot "" | as dora $cast | refused gateway/for-oneself 'ballots[0].participant' 'is missing'
ballot Dora | as dora $cast | refused gateway/for-oneself 'ballots[0].participant' 'not a short id or a name'
ballot $ada | as dora $cast | refused gateway/for-oneself 'ballots[0].participant' 'own cookie'
ballot $dora | sed s/centre:m2:// | as dora $cast | refused gateway/not-permitted 'decision' 'full id'
echo {} | as dora RoleService/ListRoles | refused gateway/not-permitted 'workspace' 'is missing'
echo "{$vote}" | as dora DecisionService/CloseVoting | refused gateway/not-permitted 'null' 'permission'
ballot "" | call $cast | jq -er '.message | startswith("The field \"ballots[0].participant\" is missing")'
ballot $ada | call $cast | refused decision/absent 'ballots[0].participant' 'NotePresence'
ballot $bruno | call $cast | refused decision/not-in-electorate 'ballots[0].participant' 'SeatParticipants'
echo '{"workspace": "dsm-lago", "initiative": "centre", "enrolments": [{"ref": {"clear": "new"}}, {"ref": {"clear": "u1"}}]}' |
  call InitiativeService/EnrolParticipants | refused initiative/already-enrolled 'enrolments[1].ref' 'A person in the list'

# The advice for Ada's ballot works.
echo "{$vote, \"participant\": \"$ada\", \"present\": true}" | call DecisionService/NotePresence
ballot $ada | call $cast
