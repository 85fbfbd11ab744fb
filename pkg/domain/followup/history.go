// Package followup folds the steps of an outcome into one value, from which every state, label, role and figure derives
// (docs/rules/requests.md). It is pure.
//
// The fold has two parts. Standing drops each step that a later one has overtaken, and Fold reads the rest.
package followup

import (
	"cmp"
	"time"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Terms is what the fold needs to know about the outcome itself.
type Terms struct {
	IsAdopted, IsRejected bool
	// IsOwn marks the group's own decision, and IsOutside one that others took. A request is neither.
	IsOwn, IsOutside bool
	// ExpectsAnswer is true for a request, and for a decision whose legality is checked.
	ExpectsAnswer bool
	// NeedsYes is false for advice, which earlier versions could call done without an answer.
	NeedsYes   bool
	IsQuestion bool
	// IsSent is true if the request has left the group without a step that says so.
	IsSent bool
	// IsReworded is true if it has left only in other words.
	IsReworded bool
	// MayHaveFollowed is true if others decided after hearing the group, and the terms do not say whether they followed.
	MayHaveFollowed bool
	// Owner and Due are who carries it out and by when, until a step says otherwise.
	Owner, Due string
}

// History is what has come of an outcome. An act is nil if no such step stands, and must not be modified.
type History struct {
	Stage Stage
	// Standing has the acts that count.
	Standing []Act

	Sending, Answer, StoppedWaiting *Act
	// PassedOn still stands beside an answer that the group reports, which is then the other body's.
	PassedOn *Act
	// FirstReply says how soon those who were asked replied, whatever they said later.
	FirstReply *Act

	Done *Act
	// Doubts have followed the latest "done".
	Doubts []*Act
	// Ending has called off, replaced, blocked or reversed the outcome.
	Ending *Act
	// Owner and Due are who carries it out and by when. DueAct has set them.
	Owner, Due string
	DueAct     *Act

	HasBegun, IsDoubted bool
	// IsReopened is true if it was called done, and remains to be done.
	IsReopened bool
	// IsClosedToLinks is true if those who were asked have replied signed in. The group's secretary holds their link too.
	IsClosedToLinks bool

	terms Terms
	// grantedAt is the first yes since the last no, so that repeating a yes gains no time.
	grantedAt      time.Time
	isLastAnswerNo bool
}

// Fold returns the history of an outcome, given its acts in the order of the log.
func Fold(terms Terms, acts []Act) History {
	h := History{terms: terms, Standing: Standing(terms, acts), Owner: terms.Owner, Due: terms.Due}
	for i := range h.Standing {
		h.read(&h.Standing[i])
	}
	if h.Answer != nil {
		h.StoppedWaiting = nil
	}

	if h.Stage, h.Ending = h.ending(); h.Stage == "" {
		h.Stage = h.progress()
	}
	h.IsDoubted = len(h.Doubts) > 0 && h.Stage == Done
	h.IsReopened = h.Stage.IsToBeDone() && first(acts, isDone) != nil

	for i, act := range acts {
		if !IsReply(act) {
			continue
		}
		if h.FirstReply == nil || act.WrittenAt != nil && act.At.Before(h.FirstReply.At) {
			h.FirstReply = &acts[i]
		}
		h.IsClosedToLinks = h.IsClosedToLinks || act.InPerson() && !act.WithLink

		if !isGrant(act) {
			h.grantedAt = time.Time{}
		} else if h.grantedAt.IsZero() || act.At.Before(h.grantedAt) {
			h.grantedAt = act.At
		}
	}
	return h
}

func (h *History) read(act *Act) {
	switch act.Kind {
	case eventv1.ActKind_ACT_KIND_SENT:
		h.Sending = cmp.Or(h.Sending, act)
	case eventv1.ActKind_ACT_KIND_FINAL_ACT:
		h.readAnswer(act)
	case eventv1.ActKind_ACT_KIND_PASSED_ON:
		h.PassedOn = act
	case eventv1.ActKind_ACT_KIND_STOPPED_WAITING:
		h.StoppedWaiting = cmp.Or(h.StoppedWaiting, act)
	case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
		h.Owner, h.Due, h.DueAct = cmp.Or(act.Owner, h.Owner), act.Due, act
	case eventv1.ActKind_ACT_KIND_BEGUN, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
		h.HasBegun = true
	case eventv1.ActKind_ACT_KIND_IMPLEMENTED:
		h.Done, h.Doubts = cmp.Or(h.Done, act), nil
	case eventv1.ActKind_ACT_KIND_DOUBTED:
		h.Doubts = append(h.Doubts, act)
	}
}

// readAnswer keeps the first yes since the last no or, without any yes, the first no. A no after a yes is the ending.
func (h *History) readAnswer(act *Act) {
	if h.Answer == nil || (isGrant(*act) && h.isLastAnswerNo) {
		h.Answer = act
	}
	h.isLastAnswerNo = !isGrant(*act)
}

// ending returns no stage for an outcome that is neither refused nor stopped. Acts without WrittenAt overtake nothing,
// so several endings and answers can stand. The gravest then counts, and a no after a yes is a reversal.
func (h *History) ending() (Stage, *Act) {
	var replaced, reversed, blocked, calledOff, no *Act
	for i := range h.Standing {
		switch act := &h.Standing[i]; {
		case isGrant(*act):
			no = nil
		case isAnswer(*act):
			no = act
		case act.Kind == eventv1.ActKind_ACT_KIND_REVERSED && act.ByElectorate:
			replaced = act
		case act.Kind == eventv1.ActKind_ACT_KIND_REVERSED:
			reversed = act
		case act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED:
			blocked = act
		case act.Kind == eventv1.ActKind_ACT_KIND_CALLED_OFF:
			calledOff = act
		}
	}

	switch {
	case replaced != nil:
		return Replaced, replaced
	case no != nil && h.terms.ExpectsAnswer && first(h.Standing, isGrant) == nil:
		return Refused, nil
	case no != nil, reversed != nil:
		return Reversed, cmp.Or(reversed, no)
	case blocked != nil:
		return Blocked, blocked
	case calledOff != nil:
		return CalledOff, calledOff
	}
	return "", nil
}

func (h *History) progress() Stage {
	lacksAnswer := h.terms.ExpectsAnswer && h.Answer == nil && (h.Done == nil || h.terms.NeedsYes)
	switch {
	case lacksAnswer && h.StoppedWaiting != nil:
		return Unanswered
	case lacksAnswer && h.PassedOn != nil:
		return PassedOn
	case lacksAnswer && h.IsUnsent():
		return Unsent
	case lacksAnswer:
		return Waiting
	case h.Done != nil:
		return Done
	case h.HasBegun:
		return InProgress
	case h.terms.IsOutside:
		return DecidedByOthers
	case h.terms.IsOwn, h.Answer == nil:
		return Decided
	case h.terms.IsQuestion:
		return Answered
	case h.Answer.InPart:
		return AcceptedInPart
	}
	return Accepted
}

// Reply returns the answer or, without one, the passing on.
func (h History) Reply() *Act { return cmp.Or(h.Answer, h.PassedOn) }

// IsUnsent reports whether nothing shows that a request has left the group.
func (h History) IsUnsent() bool { return !h.terms.IsSent && h.Sending == nil && h.Reply() == nil }

// MustBeSentAgain reports whether an answer would be one to words that the request no longer has.
func (h History) MustBeSentAgain() bool {
	return h.terms.IsReworded && h.Stage.LacksAnswer() && h.Reply() == nil
}

// IsWithdrawn reports whether the group called a request off before any reply.
func (h History) IsWithdrawn() bool {
	return h.Stage == CalledOff && h.terms.ExpectsAnswer && h.Reply() == nil
}

// LackedAnswerAt reports whether a request without a reply was still wanted at a time. Calling it off counts from when
// that was written, so that no earlier day can hide a missed deadline.
func (h History) LackedAnswerAt(at time.Time) bool {
	return h.Stage.LacksAnswer() || h.IsWithdrawn() && !h.Ending.Written().Before(at)
}

// IsGranted reports whether no answer stands in the way of carrying the outcome out.
func (h History) IsGranted() bool {
	return !h.terms.ExpectsAnswer || h.Answer != nil && h.Answer.SameAsOutcome
}
