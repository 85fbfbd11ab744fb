package role_test

import (
	"fmt"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/minutesfile"
	"tavolo/pkg/testkit/longrun"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func drawStep(t *rapid.T) proto.Message {
	reason := &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{KeyId: []byte("k")}}}
	step := rapid.SampledFrom([]eventv1.FollowUpStep{1, 2, 3, 4, 6, 7, 8}).Draw(t, "step")
	if chance(t, "the management's own", 1, 3) {
		return &commandv1.AnswerConfirmation{Workspace: "dsm", Decision: d1, Step: step, Reason: reason}
	}
	return &commandv1.RecordFollowUp{
		Workspace: "dsm", Decision: d1, Step: step, Reason: reason, Undo: chance(t, "undone", 1, 6),
	}
}

// (h)
func TestAnswerRaisesNoRole(t *testing.T) {
	t.Parallel()

	order := []role.Role{role.None, role.Other, role.Consultative, role.Decisive}
	labelsSeen := map[decision.Label]bool{}
	decidertest.Draws(t, longrun.Choose(1, 3), func(t *rapid.T) {
		lastWord := rapid.SampledFrom([]string{"advice", "merit", "legality"}).Draw(t, "last word")
		ledger := record(t, withChange(drawMinutes(t), func(_ *minutesfile.File, d *minutesfile.Decision) {
			if d.Acts = nil; d.Charter == nil {
				return
			}
			d.Charter.PrecommittedBy, d.Charter.Ratification = "", minutesfile.Ratification(lastWord)
			if lastWord == "advice" {
				d.Charter.OnlyAdvises, d.Charter.Ratification = true, minutesfile.RatificationNone
			}
		}))
		unanswered := judgeByParty(ledger.caseAt(recordedAt))

		for range 5 {
			if ledger.execute(decidertest.Command(drawStep(t))) != nil {
				continue
			}

			c := ledger.caseAt(recordedAt)
			isRequest := c.Decision.Kind() == decision.KindRequest
			labelsSeen[c.Decision.Summary().Label] = true
			for who, got := range judgeByParty(c) {
				before := unanswered[who]
				isRaised := slices.Index(order, got.Role) > slices.Index(order, before.Role)
				if isRaised || isRequest && (got.Role != before.Role || !slices.Equal(got.Flags, before.Flags)) {
					t.Fatalf("%s: %s became %s", who, formatJudgement(before), formatJudgement(got))
				}
			}
		}
	}, func() string {
		for _, label := range []decision.Label{
			decision.LabelAccepted, decision.LabelAcceptedInPart, decision.LabelRefused, decision.LabelUnanswered,
			decision.LabelDone,
		} {
			if !labelsSeen[label] {
				return fmt.Sprint("no request was ", label)
			}
		}
		return ""
	})
}
