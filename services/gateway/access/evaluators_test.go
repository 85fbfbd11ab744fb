package access

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	apiv1 "tavolo/proto/tavolo/api/v1"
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
