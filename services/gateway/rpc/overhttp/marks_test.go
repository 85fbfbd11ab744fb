package overhttp

import (
	"strings"
	"testing"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	. "tavolo/tests/gatewaytest"
)

func TestWithoutViewsAVoteOpensAndCorrectionsWait(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Refuse(server, query.NamedPeople, "bus/timeout")
	pose := func(question string) Response {
		return server.Post(apipath.DecisionServicePoseDecision,
			`{"workspace":"dsm","decision":"orari:s:d","item":"orari:i1","question":`+question+`}`)
	}

	pose(`{"runs":[{"text":"Invitare "},{"text":"Gigi","name":{"participants":["p1"]}}]}`).WantOK()
	if words := LastRequest(server, peoplecall.Seal).Words[0]; words.Text != "Invitare Gigi" || len(words.Names) != 1 {
		t.Errorf("sealed %v, want the text with its writer's mark", words)
	}

	pose(`{"clear":"Invitare […]"}`).WantCode("bus/timeout")
	server.Post(apipath.ItemServiceDescribeItem, `{"workspace":"dsm","item":"orari:i1","title":{"clear":"Gita"}}`).
		WantCode("bus/timeout")
	if runs := server.WantCommands(1)[0].GetPoseDecision().Question.Runs; len(runs) > 0 {
		t.Errorf("the ledger got the words in clear: %v", runs)
	}
}

func TestRunsAreReadBeforeTheyAreSealed(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.Post(apipath.ItemServiceLinkAttachment, `{"workspace":"dsm","item":"orari:i1","title":{"clear":"Orari"},
		"url":{"runs":[{"text":"https://"},{"text":"example.org","bold":true}]}}`).WantOK()

	if got := string(server.WantCommands(1)[0].GetLinkAttachment().Url.GetSealed().Ciphertext); got != "sealed:https://example.org" {
		t.Errorf("address = %q, want the words of its runs", got)
	}
}

func TestTheMarksOfOneTextAreLimited(t *testing.T) {
	t.Parallel()

	runs := strings.Repeat(`{"text":"a","name":{"participants":["p1"]}},{"text":" "},`, 1001) + `{"text":"."}`
	Start(t).Post(apipath.ItemServiceProposeItem, `{"workspace":"dsm","item":"orari:i1","title":{"runs":[`+runs+`]}}`).
		WantCode("command/too-many")
}
