package decisions

import (
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/rulenotes"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (b Builder) newRoundNotes() (blocks []doc.Block) {
	repeatedRound := b.Decision.AskedAgain
	if repeatedRound == nil || b.Anonymous {
		return nil
	}

	translationKey := "page/again-same"
	if repeatedRound.Before != "" {
		translationKey = "page/again-changed"
	}

	blocks = append(blocks, b.Notice(translationKey))
	for _, objection := range repeatedRound.Objections {
		line := b.Plain("page/again-because", "who", b.Name(objection.By))
		if quotedReason := b.Quote(objection.By, objection.Reason); quotedReason != nil {
			line = line.Add(" ", quotedReason...)
		}
		blocks = append(blocks, doc.Paragraph(line))
	}

	if repeatedRound.Removed != "" {
		blocks = append(blocks, doc.Paragraph(b.Labelled("page/again-before", doc.UserText(repeatedRound.Removed)...)))
	}
	if repeatedRound.Added != "" {
		blocks = append(blocks, doc.Paragraph(b.Labelled("page/again-now", doc.UserText(repeatedRound.Added)...)))
	}

	return blocks
}

// A public page says only that there was a correction.
func (b Builder) ballotCorrectionNotices() (blocks []doc.Block) {
	for _, correction := range b.Decision.CorrectedBallots {
		headline := b.Say("page/ballot-corrected", "day", b.Date(correction.At))
		if b.Anonymous {
			blocks = append(blocks, doc.Note(headline))
			continue
		}

		detailsKey := "page/ballot-corrected-what"
		if correction.WasCountedTwice {
			detailsKey = "page/ballot-counted-once"
		}
		details := b.Say(detailsKey,
			"who", b.Name(correction.Participant),
			"choice", b.ballotText(correction.Choice, correction.Selection),
			"counted", b.ballotText(correction.Counted, correction.CountedSelection))
		resultNow := b.resultText(correction.Outcome, correction.Tally, correction.Winners)
		resultBefore := b.resultText(correction.OutcomeBefore, correction.TallyBefore, correction.WinnersBefore)
		blocks = append(blocks, doc.Notice(headline+" "+details),
			b.Paragraph("page/ballot-corrected-now", "what", resultNow),
			b.Paragraph("page/ballot-corrected-before", "what", resultBefore),
			b.Note("page/ballot-corrected-agreed", "who", b.Names(correction.Agreed)))
	}

	return blocks
}

func (b Builder) ballotText(choice eventv1.Choice, selection *eventv1.Selection) string {
	if selection != nil {
		return selectionText(b.Locale, b.Decision, selection)
	}
	return choiceName(b.Locale, b.Decision, choice)
}

func (b Builder) resultText(outcome eventv1.Outcome, tally *eventv1.Tally, winnerIDs []string) string {
	text := b.Label(outcome)
	if len(winnerIDs) > 0 {
		ranking := &eventv1.Selection{}
		for i, optionID := range winnerIDs {
			ranking.Marks = append(ranking.Marks, &eventv1.Mark{Option: optionID, Number: uint32(i + 1)})
		}
		text += ": " + selectionText(b.Locale, b.Decision, ranking)
	}

	if tally != nil {
		text += ". " + b.tallyText(tally)
	}

	return text
}

func (b Builder) miscountClaimText(dispute *apiv1.OpenDisputeView) string {
	claimedVote := b.ballotText(dispute.Ballot.Choice, dispute.Ballot.Selection)
	if slices.Contains(b.Decision.CountedTwice, dispute.By) {
		return b.Say("page/claim-says-once", "who", b.Name(dispute.By), "choice", claimedVote)
	}

	countedVote := b.ballotText(dispute.Ballot.Counted, dispute.Ballot.CountedSelection)
	return b.Say("page/claim-says", "who", b.Name(dispute.By), "choice", claimedVote, "counted", countedVote)
}

func replacementVoteLink(loc doc.Locale, workspace, replacementID string) doc.Line {
	if replacementID == "" {
		return nil
	}
	return doc.Line{loc.Link("page/vote-again", decisionPath(workspace, replacementID)+"/ballot")}
}

func choiceOnBallot(loc doc.Locale, view *apiv1.DecisionView, choice eventv1.Choice) string {
	if choice == eventv1.Choice_CHOICE_ABSTAIN && !usesConsentRule(view) {
		return rulenotes.InView(view).Abstain(string(loc))
	}
	return choiceName(loc, view, choice)
}

func choiceName(loc doc.Locale, view *apiv1.DecisionView, choice eventv1.Choice) string {
	if !usesConsentRule(view) {
		return loc.Label(choice)
	}
	consentLabelKeys := map[eventv1.Choice]string{
		eventv1.Choice_CHOICE_FOR: "page/consent", eventv1.Choice_CHOICE_AGAINST: "page/objection",
		eventv1.Choice_CHOICE_ABSTAIN: "page/stand-aside",
	}
	return loc.Say(consentLabelKeys[choice])
}
