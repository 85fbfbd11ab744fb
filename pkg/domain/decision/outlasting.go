package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file has what outlasts every correction (docs/rules/corrections.md). Denials, disputes and the first sending are
// kept. A correction that would lose any of the rest is refused.

func (c comparing) checkNothingIsLost() error {
	if c.endsLateRequest() {
		return decider.Refuse("decision/kind-fixed")
	}
	if c.rewords && c.was.hasAnswerToItsWords(c.session, c.isLate) {
		return decider.Refuse("decision/wording-fixed")
	}
	if c.byFile && c.answersUnsentWords() {
		return decider.Refuse("decision/send-again")
	}

	err := c.checkStepsStand(c.heir)
	if err != nil && c.byFile { // a file can also add a later step, which overtakes others as it would in Tavolo
		return c.checkStepsStand(without(c.heir, func(a Act) bool { return !c.was.hasStep(a) }))
	}
	return err
}

// answersUnsentWords reports whether a correction brings the first reply, although the letter had other words.
func (c comparing) answersUnsentWords() bool {
	const isLate = true
	return c.is.wasSentInWriting(isLate) && c.is.wasSentInOtherWords() &&
		HistoryOf(c.was).Reply() == nil && HistoryOf(c.is).Reply() != nil
}

func (c comparing) checkStepsStand(heir *State) error {
	before, after := HistoryOf(c.was), HistoryOf(heir)
	loses := func(matches func(Act) bool) bool {
		return slices.ContainsFunc(c.was.Acts, func(a Act) bool {
			return matches(a) && !c.isOwn(a) && !slices.ContainsFunc(heir.Acts, isLike(a))
		})
	}
	isStopped := func(h followup.History) bool { return h.Stage == followup.Blocked || h.Stage == followup.Reversed }
	wasStopped := c.was.IsAdopted() && isStopped(before) && !c.isOwn(*before.Ending)
	// A request has nothing to carry out until it is accepted, so its block gives no finding.
	losesFinding := before.Stage == followup.Blocked && c.was.Request() == nil && heir.Request() != nil
	leavesFigures := losesFinding || (c.was.Phase == Closed && heir.Phase == Asked)
	staysStopped := heir.IsAdopted() && !leavesFigures && (isStopped(after) || after.Stage == followup.Refused)

	switch {
	case loses(isWordOfAddressee):
		return decider.Refuse("decision/answer-stays")
	case loses(isStopByOthers), wasStopped && !staysStopped:
		return decider.Refuse("decision/block-stays")
	case before.IsDoubted && !(after.IsDoubted && heir.IsAdopted()):
		return decider.Refuse("decision/doubt-stays")
	case c.isLate && c.was.IsOverdue(c.now) && !c.isOwnDue(*before.DueAct) && !heir.IsOverdue(c.now):
		return decider.Refuse("decision/delay-stays")
	}
	return nil
}

// isOwn reports whether a step is the corrector's to remove: a running meeting's own, or one that a file stated. In past
// minutes, a file also removes any other that is not fixed (docs/minutes.md, "Correcting with a file").
func (c comparing) isOwn(a Act) bool {
	if c.byFile {
		return !a.IsLive() || (!c.was.heldInTavolo && !c.was.IsFixed(a))
	}
	return !c.isLate && a.InSession == c.session
}

// isOwnDue is false for the day in the terms of a held meeting, which every file states again.
func (c comparing) isOwnDue(due followup.Act) bool {
	isOfHeldTerms := c.was.heldInTavolo && due.Due == c.was.Charter.GetDue()
	return c.isOwn(due) && !isOfHeldTerms
}

// hasStep ignores fractions of a second, which a file may lack.
func (s *State) hasStep(step Act) bool {
	return slices.ContainsFunc(s.Acts, func(a Act) bool { return saysTheSame(a, step) && a.At.Unix() == step.At.Unix() })
}

func isLike(a Act) func(Act) bool {
	return func(b Act) bool { return saysTheSame(a, b) }
}

func saysTheSame(a, b Act) bool {
	return a.Kind == b.Kind && a.SameAsOutcome == b.SameAsOutcome && a.InPart == b.InPart && a.ByElectorate == b.ByElectorate
}

func isWordOfAddressee(a Act) bool {
	return followup.IsReply(a) || (a.Kind == eventv1.ActKind_ACT_KIND_NOT_YET && !a.IsWrittenDown())
}

func isStopByOthers(a Act) bool {
	return a.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED ||
		(a.Kind == eventv1.ActKind_ACT_KIND_REVERSED && !a.ByElectorate)
}

// endsLateRequest reports whether a request that is overdue, or was sent late, gets another kind while it waits.
func (c comparing) endsLateRequest() bool {
	request := c.was.Request()
	isOfFile := c.byFile && !c.was.heldInTavolo
	if request == nil || request.Unsent || isOfFile || HistoryOf(c.was).Reply() != nil || !c.was.mayHaveFinding(c.now) {
		return false
	}

	isReaddressed := c.was.Kind() == c.is.Kind() && c.is.Charter.GetToOtherBody() && c.was.isOnlyOnStartPage()
	return !c.was.hasKindOf(c.is) && !isReaddressed
}

// isOnlyOnStartPage reports whether a request counts as sent only because a member answers for the management.
func (s *State) isOnlyOnStartPage() bool {
	request := s.Request()
	return request != nil && s.Charter.Confirmer != "" && !s.Charter.ToOtherBody && request.Sending == nil &&
		s.confirmationEdits.SentAt.IsZero() && s.firstSending() == nil && !HasReplySince(s, time.Time{})
}

// firstSendings adds the request's sending to those that are kept, if the correction drops it or moves it on.
func (c comparing) firstSendings() []*eventv1.FirstSending {
	if c.heir != c.is && c.was.hasAnswerToItsWords(c.session, c.isLate) { // the answered request stays beside the new one, with its days
		return nil
	}

	kept, before, after := c.was.firstSendings, c.was.Request(), c.is.Request()
	if before == nil || before.SentAt.IsZero() || c.was.firstSending() != nil || !c.was.hasLeftMeeting(c.isLate) {
		return kept
	}

	isOwn := c.byFile && !c.was.heldInTavolo
	if before.Sending != nil {
		isOwn = c.isOwn(*before.Sending)
	}
	stays := after != nil && c.was.sharesStepsWith(c.is) && !after.SentAt.IsZero() && !after.SentAt.After(before.SentAt) &&
		(after.Due == before.Due || !c.was.heldInTavolo)
	if isOwn || stays {
		return kept
	}

	return append(slices.Clip(kept), &eventv1.FirstSending{
		ToOtherBody: c.was.Charter.ToOtherBody, At: timestamppb.New(before.SentAt), Due: before.Due,
	})
}

// firstSending returns the sending to the present addressee that has outlasted a correction, or nil.
func (s *State) firstSending() *eventv1.FirstSending {
	for _, sending := range s.firstSendings {
		if ExpectsAnswer(s.Charter) && sending.ToOtherBody == s.Charter.ToOtherBody {
			return sending
		}
	}
	return nil
}

// keepAnswers turns replace in a reopened meeting into a correction, because taking back destroys uncounted denials.
func (s *State) keepAnswers(events []*eventv1.Event) []*eventv1.Event {
	if events[0].GetDecisionStruck() == nil || len(s.Answers) == 0 {
		return events
	}

	how := &eventv1.Restatement{}
	facts := append(s.stepsToDrop(how), &eventv1.DecisionCorrected{Restatement: how})
	return append(decider.Events(events[0].OccurredAt, facts...), events[1:]...)
}

// isQuestioned is false for a dispute about an outcome that an earlier version corrected, whose figures may be cited.
func (s *State) isQuestioned() bool {
	return s.AnswersCounted.GetAnswers().GetAnyDenied() || (s.Disputed && len(s.Comparisons) > 0)
}

// InFigures returns the state from which roles and figures derive. That is s, unless a correction has made a denied or
// disputed outcome one member's request, which enters no figure. It then counts as what it was.
func InFigures(s *State) *State {
	if s.Phase != Asked || len(s.Comparisons) == 0 || !s.isQuestioned() {
		return s
	}

	for _, correction := range slices.Backward(s.Corrected) {
		if correction.Was.Phase != Closed {
			continue
		}

		was := *correction.Was
		was.Item, was.Comparisons, was.Rewrites = s.Item, s.Comparisons, s.Rewrites
		was.Question, was.Ratifier = s.Question, s.Ratifier
		was.Answers, was.AnswersCounted = s.Answers, s.AnswersCounted
		was.AnswersCountedAt, was.AnswersCountedSeq = s.AnswersCountedAt, s.AnswersCountedSeq
		was.setDisputes(s.Disputes)
		was.Acts = s.Acts
		if !was.sharesStepsWith(s) {
			was.Acts = without(s, func(a Act) bool { return !followup.HasSuccessor(a) }).Acts
		}
		return &was
	}
	return s
}
