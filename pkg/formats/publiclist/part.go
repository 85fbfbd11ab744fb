package publiclist

import (
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/text/catalogue"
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
	// The label is read as the stage, so that no list says of a questioned outcome that it waits or is decided.
	stage, request := followup.Stage(summary.GetLabel()), summary.GetRequest()
	isInForce := stage.IsToBeDone() || stage == followup.Done || decision.Label(stage) == decision.LabelOverdue

	switch isOwn := decision.Kind(summary.GetKind()) == decision.KindDecision; {
	case stage.Waits() && request.GetSentAt() != nil:
		return Waiting, request.SentAt.AsTime()
	case stage.Waits():
		return Waiting, summary.DecidedAt.AsTime()
	case isOwn && isInForce:
		return Decided, summary.DecidedAt.AsTime()
	case request.GetAnswer() != "" && stage != followup.Replaced:
		return Answered, request.AnsweredAt.AsTime()
	}
	return "", time.Time{}
}
