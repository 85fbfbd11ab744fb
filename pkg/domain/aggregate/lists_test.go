package aggregate_test

import (
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The tour has every command of the contract. With full lists, exactly those that add to one are refused.
func TestFullListRefusesOnlyItsOwnCommands(t *testing.T) {
	t.Parallel()
	ledger, limited := newTestLedger(), aggregate.LimitedEventsByCommand()
	untried := aggregate.LimitedEventsByCommand()
	delete(untried, "record_agreement") // these two are limited only as corrections
	delete(untried, "record_outside_decision")
	answerTo := map[string]decidertest.Answer{}

	for _, body := range tour {
		cmd := decidertest.Command(body)
		name, full := commandName(cmd), ledger.clone()
		for _, a := range full.aggregates {
			a.FillLists()
		}

		_, events, _ := ledger.decide(cmd)
		_, _, err := full.decide(cmd)

		adds := slices.ContainsFunc(events, func(e *eventv1.Event) bool { return e.Name() == limited[name] })
		if isRefused := strings.HasSuffix(decider.CodeOf(err), "full"); isRefused != adds {
			t.Errorf("%s with full lists: got %v, want a refusal: %v", name, err, adds)
		} else if isRefused {
			delete(untried, name)
			answerTo[name] = decidertest.Answer{T: t, Err: err}
		}
		ledger.when(t, body).Accepted()
	}

	if len(untried) > 0 {
		t.Fatalf("these commands never added to their list: %v", untried)
	}
	answerTo["answer_caution"].Refused("command/list-full")
	answerTo["take_task"].Refused("initiative/list-full")
	answerTo["write_note"].Refused("session/list-full")
	answerTo["give_advice"].Refused("decision/list-full")
	answerTo["publish_version"].Refused("jointdocument/full")
}

func TestListTakesFourMebibytes(t *testing.T) {
	t.Parallel()
	e := newEvening(t, members("u1", "u2", "p1"), "u1", "u2", "p1")
	long := &eventv1.Sealed{KeyId: []byte("key"), Version: 1, Ciphertext: make([]byte, 500_000)}
	contribution := &commandv1.RecordContributions{
		Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: []*commandv1.Contribution{{
			By: "u1", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT,
			Text: &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: long}},
		}},
	}

	for range 8 {
		e.must(contribution)
	}

	e.try(t, contribution).Refused("item/list-full")
}
