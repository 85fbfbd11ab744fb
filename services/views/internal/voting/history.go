package voting

import (
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
)

func addHistory(view *apiv1.DecisionView, vote *decision.State, decrypt present.Decrypt) {
	for _, a := range vote.Amendments {
		view.Amendments = append(view.Amendments, &apiv1.AmendmentView{
			Text: decrypt(a.Text), Objector: a.Objector, At: present.Time(a.At), Sequence: a.Seq,
			TakesUp: a.TakesUp,
		})
	}

	for _, d := range vote.Settled {
		view.Disputes = append(view.Disputes, &apiv1.DisputeView{
			By: d.By, Text: decrypt(d.Text), SettledBy: d.SettledBy, How: decrypt(d.How), At: present.Time(d.At), End: d.End,
		})
	}

	for _, d := range vote.Disputes {
		if !d.LapsesAt().IsZero() { // no one can answer words that she cannot read, so their writer's refusal waits
			d.Proposal = d.Proposal.By("")
		}
		view.OpenDisputes = append(view.OpenDisputes, &apiv1.OpenDisputeView{
			By: d.By, Text: decrypt(d.Text), At: present.Time(d.Since), Ballot: ballotClaimView(vote, d),
			ProposedBy: d.ProposedBy, Proposal: decrypt(d.Proposal), ProposedAt: present.Time(d.ProposedAt),
			LapsesAt: present.Time(d.LapsesAt()), Declined: d.Declined, Answer: decrypt(d.Answer),
		})
	}

	for _, c := range vote.CorrectedBallots {
		view.CorrectedBallots = append(view.CorrectedBallots, &apiv1.CorrectedBallotView{
			Participant: c.Participant, Agreed: c.Agreed, At: present.Time(c.At), Sequence: c.Seq, WasCountedTwice: c.WasCountedTwice,
			// Counted is the choice before the correction. CountedBefore and CountedAfter are the vote's results.
			Counted: c.Before.Choice, CountedSelection: c.Before.Selection, Choice: c.After.Choice, Selection: c.After.Selection,
			OutcomeBefore: c.CountedBefore.GetOutcome(), Outcome: c.CountedAfter.GetOutcome(),
			TallyBefore: c.CountedBefore.GetTally(), Tally: c.CountedAfter.GetTally(),
			WinnersBefore: c.CountedBefore.GetWinners(), Winners: c.CountedAfter.GetWinners(),
		})
	}

	view.AskedAgain = consentRoundView(vote, decrypt)
	for i, inquiry := range vote.Inquiries {
		view.Inquiries = append(view.Inquiries, &apiv1.InquiryView{
			Number: uint32(i + 1), Text: decrypt(inquiry.Text), AskedAt: present.Time(inquiry.AskedAt),
			Answer: decrypt(inquiry.Answer), AnsweredAt: present.Time(inquiry.AnsweredAt),
		})
	}
	view.RecordCorrections = correctionViews(vote, decrypt)

	for _, code := range vote.PaperCodes {
		view.PaperCodes = append(view.PaperCodes, &apiv1.PaperCodeView{
			Participant: code.Participant, GivenBy: code.GivenBy, At: present.Time(code.At), Ended: code.Ended,
		})
	}

	view.Acts, view.CorrectedActs = present.Acts(vote, vote.Acts, decrypt), present.Acts(vote, vote.CorrectedActs, decrypt)
}

func ballotClaimView(vote *decision.State, dispute decision.Dispute) *apiv1.BallotClaimView {
	if !vote.Answerable(dispute) {
		return nil
	}

	claim := dispute.Claim
	recordedBallot := vote.Ballots[dispute.By]
	recount := vote.Recount(dispute.By, claim)
	return &apiv1.BallotClaimView{
		Counted: recordedBallot.Choice, CountedSelection: recordedBallot.Selection,
		Choice: claim.Choice, Selection: claim.Selection,
		ChangesOutcome: recount.Changes, Outcome: recount.Result.Outcome,
		// Others must confirm the claim. Asked lists who may answer, and Needed is how many of them must agree.
		Asked: recount.Asked, Needed: uint32(recount.Needed), Agreed: claim.Agreed, Disagreed: claim.Disagreed,
	}
}

func consentRoundView(vote *decision.State, decrypt present.Decrypt) *apiv1.AskedAgainView {
	previousRound := vote.AskedAgain()
	if previousRound == nil {
		return nil
	}

	view := &apiv1.AskedAgainView{}
	if previousRound.Changed {
		view.Before = decrypt(previousRound.Before)
		view.Removed, view.Added = diffWords(view.Before, decrypt(vote.Proposal))
	}
	for _, objection := range previousRound.Objections {
		view.Objections = append(view.Objections, &apiv1.ObjectionView{
			By: objection.Objector, Reason: decrypt(objection.Words),
		})
	}

	return view
}

func diffWords(oldText, newText string) (removed, added string) {
	oldWords, newWords := strings.Fields(oldText), strings.Fields(newText)
	for len(oldWords) > 0 && len(newWords) > 0 && oldWords[0] == newWords[0] {
		oldWords, newWords = oldWords[1:], newWords[1:]
	}
	for len(oldWords) > 0 && len(newWords) > 0 && oldWords[len(oldWords)-1] == newWords[len(newWords)-1] {
		oldWords, newWords = oldWords[:len(oldWords)-1], newWords[:len(newWords)-1]
	}

	return strings.Join(oldWords, " "), strings.Join(newWords, " ")
}

func correctionViews(vote *decision.State, decrypt present.Decrypt) (views []*apiv1.CorrectionView) {
	for i, correction := range vote.Corrected {
		// Each correction stores only the state before it (Was). Take the state after it from the next correction.
		// After the last correction, use the current state.
		before, after := correction.Was, vote
		if i+1 < len(vote.Corrected) {
			after = vote.Corrected[i+1].Was
		}

		view := &apiv1.CorrectionView{
			RecordedAt: timestamppb.New(correction.At), By: correction.Actor.GetParticipant(),
			Capacity: correction.Actor.GetCapacity(),
			Reason:   decrypt(correction.Because), WithoutReason: correction.Because.Sealed == nil,
		}
		view.QuestionBefore, view.QuestionAfter = ifChanged(decrypt(before.Question), decrypt(after.Question))
		view.OutcomeBefore, view.OutcomeAfter = ifChanged(before.Outcome, after.Outcome)
		view.RatificationBefore, view.RatificationAfter = ifChanged(ratification(before), ratification(after))
		view.PrecommittedBefore, view.PrecommittedAfter = ifChanged(before.Charter.GetPrecommittedBy(),
			after.Charter.GetPrecommittedBy())
		view.MatterBefore, view.MatterAfter = ifChanged(before.Charter.GetMatter(), after.Charter.GetMatter())

		if !proto.Equal(before.Tally, after.Tally) {
			view.TallyBefore, view.TallyAfter = before.Tally, after.Tally
		}
		view.RuleChanged = !proto.Equal(before.Charter.GetRule(), after.Charter.GetRule())
		if view.RuleChanged {
			view.RuleBefore, view.RuleAfter = before.Charter.GetRule(), after.Charter.GetRule()
		}

		views = append(views, view)
	}

	return views
}

func ifChanged[T comparable](before, after T) (T, T) {
	if before == after {
		var zero T
		return zero, zero
	}

	return before, after
}

func ratification(vote *decision.State) eventv1.Ratification {
	return max(vote.Charter.GetRatification(), eventv1.Ratification_RATIFICATION_NONE) // only UNSPECIFIED is lower
}
