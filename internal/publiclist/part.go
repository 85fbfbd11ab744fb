package publiclist

import (
	"slices"
	"time"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/decision"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Part is one of the lists in which the public page and the summary tell what a group asked and decided.
type Part string

// The values of Part.
const (
	// Waiting requests are listed with the longest wait first, and the other parts with the latest day first.
	Waiting  Part = "waiting"
	Answered Part = "answered"
	// Decided is what the group decided itself.
	Decided Part = "decided"
)

// Parts returns all values of Part, in the order of the page.
func Parts() []Part { return []Part{Waiting, Answered, Decided} }

// Title returns the heading of the part.
func (p Part) Title(lang string) string { return catalogue.Feeds.Say(lang, "feed/part-"+string(p)) }

// PartOf returns the part that lists an outcome, or "", and the day by which it is sorted there.
func PartOf(summary *feedv1.Summary) (Part, time.Time) {
	label, request := decision.Label(summary.GetLabel()), summary.GetRequest()
	inForce := []decision.Label{
		decision.LabelDecided, decision.LabelInProgress, decision.LabelOverdue, decision.LabelDone,
	}

	switch isOwn := decision.Kind(summary.GetKind()) == decision.KindDecision; {
	case label == decision.LabelWaiting && request.GetSentAt() != nil:
		return Waiting, request.SentAt.AsTime()
	case label == decision.LabelWaiting:
		return Waiting, summary.DecidedAt.AsTime()
	case isOwn && slices.Contains(inForce, label):
		return Decided, summary.DecidedAt.AsTime()
	case request.GetAnswer() != "":
		return Answered, request.AnsweredAt.AsTime()
	}
	return "", time.Time{}
}
