package access

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// fill sets every string of a message to the name of its field, and adds an element to every list.
func fill(message protoreflect.Message, depth int) {
	fields := message.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		text := protoreflect.ValueOfString("words in " + string(field.Name()))
		switch {
		case field.IsMap() || field.ContainingOneof() != nil && field.Message() != nil:
		case field.FullName() == "tavolo.feed.v1.RequestSummary.answer": // a code, unlike the other answers
		case field.IsList() && field.Message() != nil && depth > 0:
			line := message.Mutable(field).List().AppendMutable().Message()
			fill(line, depth-1)
		case field.IsList() && field.Kind() == protoreflect.StringKind:
			message.Mutable(field).List().Append(text)
		case field.IsList():
		case field.Message() != nil && depth > 0:
			fill(message.Mutable(field).Message(), depth-1)
		case field.Kind() == protoreflect.StringKind:
			message.Set(field, text)
		}
	}
}

func TestEvaluatorsReadNoNamesWordsOrVotes(t *testing.T) {
	t.Parallel()

	forbidden := []string{
		"name", "text", "contest", "how", "answer", "reason", "cancelled_because", "called_off_because",
		"hidden_reason", "url", "mandate",
	}

	group, session := &apiv1.InitiativeView{}, &apiv1.SessionView{}
	decision, contributions := &apiv1.DecisionView{}, &apiv1.ListContributionsResponse{}
	responses := []proto.Message{group, session, decision, contributions}
	for _, response := range responses {
		fill(response.ProtoReflect(), 5)
	}

	evaluator.RedactInitiative(group)
	evaluator.RedactSession(session)
	evaluator.RedactDecision(decision)
	evaluator.RedactContributions(contributions)

	// Evaluators may read unlogged decisions, why items were refused, the answers to their questions, and why a record
	// was corrected.
	group.Unlogged, group.Items[0].Reason, session.Items[0].Reason = nil, "", ""
	session.Items[0].Decisions[0].Inquiries, session.Items[0].Decisions[0].RecordCorrections = nil, nil
	decision.Inquiries, decision.RecordCorrections = nil, nil

	for _, response := range responses {
		visible := protojson.Format(response)
		for _, field := range forbidden {
			if strings.Contains(visible, `"words in `+field+`"`) {
				t.Errorf("%T: evaluator reads the field %s, want it cleared", response, field)
			}
		}

		if _, lists := response.(*apiv1.ListContributionsResponse); !lists && !strings.Contains(visible, "words in title") &&
			!strings.Contains(visible, "words in question") {
			t.Errorf("%T: evaluator reads no title and no question, want one of them", response)
		}
	}

	vote := &apiv1.DecisionView{
		Ballots: []*eventv1.BallotCast{{Participant: "a", Choice: eventv1.Choice_CHOICE_AGAINST}},
		Advice:  []*eventv1.AdviceGiven{{Participant: "b", Advice: eventv1.Choice_CHOICE_FOR}},
	}
	evaluator.RedactDecision(vote)

	if vote.Ballots[0].Participant != "a" || vote.Ballots[0].Choice != 0 || vote.Advice[0].Advice != 0 {
		t.Errorf("evaluator reads %v, want who voted but not how", vote)
	}
}

// In a vote of nine people, evaluators see the total only if it reveals no single vote.
func TestEvaluatorsReadTotalsThatRevealNoBallot(t *testing.T) {
	t.Parallel()

	vote := func(yes int) *apiv1.DecisionView {
		d := &apiv1.DecisionView{Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED, Tally: &eventv1.Tally{
			For: uint64(yes), Against: uint64(9 - yes),
		}, Count: &apiv1.CountView{Conditions: []*apiv1.ConditionView{
			{Of: []string{"user"}, For: 3, Base: 3}, {Of: []string{"professional"}, For: uint64(yes) - 3, Base: 6},
			{For: uint64(yes), Base: 9}}},
			Charter: &eventv1.Charter{Rule: &eventv1.Rule{
				Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{{}, {}},
				Threshold: &eventv1.Threshold{},
			}},
			Acts: []*apiv1.ActView{{Act: &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_OBJECTION_RAISED, By: "a"}}}}

		for i := range 9 {
			d.Electors = append(d.Electors, &eventv1.Elector{
				Participant: string(rune('a' + i)), Constituency: []string{"user", "professional"}[min(i/3, 1)],
				Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1,
			})
		}

		return d
	}

	for yes, disclosed := range map[int]bool{5: true, 7: true, 8: false, 9: false} {
		d := vote(yes)
		evaluator.RedactDecision(d)

		if (d.Tally != nil) != disclosed || d.CountsWithheld == disclosed || len(d.Count.Conditions) > 1 ||
			len(d.Count.Conditions) == 1 != disclosed || len(d.Acts) != 0 {
			t.Errorf("%d of nine: evaluator reads %v, want no objection and the total disclosed: %v", yes, d, disclosed)
		}

		group := vote(yes)
		member.RedactDecision(group)

		if group.Tally == nil || len(group.Count.Conditions) != 3 || len(group.Acts) != 1 || group.CountsWithheld {
			t.Errorf("%d of nine: member reads %v, want all counts and acts", yes, group)
		}
	}
}

func TestPersonaNumbersAreOnlyForEvaluators(t *testing.T) {
	t.Parallel()

	seats := func() *apiv1.SessionView {
		return &apiv1.SessionView{Seats: []*apiv1.ParticipantView{
			{Participant: "a", Name: "Ada", Ref: "u4", Number: 7},
			{Participant: "b", Name: "Associazione", Body: "association", Number: 8},
		}}
	}

	roles := func() *apiv1.ListRoleLedgerResponse {
		return &apiv1.ListRoleLedgerResponse{Rows: []*apiv1.LedgerRow{
			{Roles: &apiv1.DecisionRoles{Roles: []*apiv1.Judgement{
				{Who: "u4", Participant: "a", Number: 7, Role: "decisive", Flags: []string{"abstained", "weak"}},
				{Who: "users:strict"},
			}}},
			{},
		}}
	}

	session, ledger := seats(), roles()
	evaluator.RedactSession(session)
	evaluator.RedactRoleLedger(ledger)

	judgements := ledger.Rows[0].Roles.Roles
	if session.Seats[0].Ref != "persona 7" || session.Seats[0].Name != "" ||
		judgements[0].Who != "persona 7" || judgements[0].Role != "decisive" ||
		fmt.Sprint(judgements[0].Flags) != "[weak]" || judgements[1].Who != "users:strict" {
		t.Errorf("evaluator reads %v and %v, want persona 7 without a name", session, ledger)
	}

	session, ledger = seats(), roles()
	member.RedactSession(session)
	member.RedactRoleLedger(ledger)

	if session.Seats[0].Name != "Ada" || session.Seats[0].Number != 0 || ledger.Rows[0].Roles.Roles[0].Number != 0 ||
		ledger.Rows[0].Roles.Roles[0].Who != "a" {
		t.Errorf("member reads %v and %v, want the name and no number", session, ledger)
	}
}

func TestMembersOfAGroupAreNotEvaluators(t *testing.T) {
	t.Parallel()

	read := apiv1.Grant_GRANT_READ
	caller := Caller{Account: "a", Memberships: []*apiv1.Membership{{Workspace: "dsm", Grant: read}, {
		Workspace: "dsm", Initiative: "csm", Grant: read,
	}}}

	for target, evaluates := range map[InitiativeRef]bool{
		{"dsm", "csm"}: false, {"dsm", "other"}: true, {"dsm", ""}: true, {"elsewhere", "csm"}: false,
	} {
		if got := caller.Evaluates(target); got != evaluates {
			t.Errorf("Evaluates(%v) = %v, want %v", target, got, evaluates)
		}
	}

	if (Caller{Operator: true}).Evaluates(InitiativeRef{"dsm", "csm"}) ||
		(Caller{Account: "a", Memberships: []*apiv1.Membership{{
			Workspace: "dsm", Grant: apiv1.Grant_GRANT_TAKE_PART,
		}}}).Evaluates(InitiativeRef{"dsm", "csm"}) {
		t.Error("Evaluates = true for the operator or a participant, want false")
	}
}
