package publishing

import (
	"slices"
	"strings"
	"testing"

	"tavolo/services/tavolo/node"
	. "tavolo/tests/systemtest"
)

// wrongTurnSetup opens a vote whose list has Ada, who is seated, without "present".
const wrongTurnSetup = `
vote='"workspace": "dsm-lago", "decision": "centre:m1:d9"'
echo "{$vote"', "item": "centre:i1", "question": {"clear": "Tea?"}}' | call DecisionService/PoseDecision
echo "{$vote"', "charter": {"rule": {"method": "METHOD_MAJORITY"}}}' | call DecisionService/WriteCharter
call DecisionService/OpenVoting <<END
{$vote, "electors": [{"participant": "$ada", "standing": "STANDING_BINDING_VOTE", "weight": "1"},
 {"participant": "$dora", "standing": "STANDING_BINDING_VOTE", "weight": "1", "present": true}]}
END
ballot() { echo "{$vote, \"ballots\": [{\"participant\": \"$1\", \"choice\": \"CHOICE_FOR\"}]}"; }
cast=DecisionService/CastBallots
`

func TestAPIGuide_WrongTurnsNameTheirCause(t *testing.T) {
	t.Parallel()

	turns := []struct{ request, code, field, says string }{
		{`echo {} | as eva AccountService/Enter`, "gateway/command-id", "id", "is missing"},
		{`ballot $dora | as dora $cast -H 'Tavolo-Command-Id: 1'`, "gateway/command-id", "Tavolo-Command-Id", "UUID"},
		{`ballot $dora | post $cast -b "$jars/dora"`, "gateway/cross-origin", "Origin", "is missing"},
		{`ballot $dora | post $cast -H 'Origin: https://example.org'`, "gateway/cross-origin", "Origin", "another site"},
		{`ballot $dora | post $cast`, "account/signed-out", "Authorization", "Bearer"},
		{`ballot $dora | post $cast -H 'Accept: text/html'`, "account/signed-out", "Authorization", "invitation link"},
		{`echo {} | call AccountService/Rename`, "account/signed-out", "Authorization", "no account"},
		{`ballot "" | as dora $cast`, "gateway/for-oneself", "ballots[0].participant", "is missing"},
		{`ballot Dora | as dora $cast`, "gateway/for-oneself", "ballots[0].participant", "not a short id or a name"},
		{`ballot $ada | as dora $cast`, "gateway/for-oneself", "ballots[0].participant", "own cookie"},
		{`ballot $dora | sed s/centre:m1:// | as dora $cast`, "gateway/not-permitted", "decision", "full id"},
		{`echo {} | as dora RoleService/ListRoles`, "gateway/not-permitted", "workspace", "is missing"},
		{`echo "{$vote}" | as dora DecisionService/CloseVoting`, "gateway/not-permitted", "null", "permission"},
		{`ballot $ada | call $cast`, "decision/absent", "ballots[0].participant", "NotePresence"},
		{`ballot $bruno | call $cast`, "decision/not-in-electorate", "ballots[0].participant", "Check the field"},
		{
			`echo '{"workspace": "dsm-lago", "initiative": "centre", "enrolments": [{"ref": {"clear": "new"}}, {"ref": {"clear": "u1"}}]}' |
			call InitiativeService/EnrolParticipants`, "initiative/already-enrolled", "enrolments[1].ref", "no one was added",
		},
	}

	var script strings.Builder
	for _, turn := range turns {
		script.WriteString(turn.request + ` 2>/dev/null | jq -r '(.details[0].debug | "\(.code) \(.field): ") + .message'` + "\n")
	}
	// The advice for Ada's ballot works.
	script.WriteString(`echo "{$vote, \"participant\": \"$ada\", \"present\": true}" | call DecisionService/NotePresence
		ballot $ada | call $cast` + "\n")

	blocks := guideBlocks(t, "api.md", "sh")
	firstVote := slices.IndexFunc(blocks, func(block guideBlock) bool { return strings.Contains(block.code, "PoseDecision") })
	server := StartServer(t, node.Options{})
	shell := guideShell{t: t, env: []string{"TAVOLO=" + server.URL, "TOKEN=" + server.OperatorToken(), "TMPDIR=" + t.TempDir()}}
	printed := shell.run(append(blocks[:firstVote], guideBlock{code: wrongTurnSetup}, guideBlock{code: script.String()})...)

	for i, line := range strings.Split(printed, "\n")[:len(turns)] {
		ExpectTexts(t, turns[i].request, line, turns[i].code+" "+turns[i].field+": ", turns[i].says)
	}
}
