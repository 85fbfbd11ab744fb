package erasurelist

import (
	"slices"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Corrections has the events that destroy a text because they replace it, by name. Each function returns the texts that
// take its place. Every other event that destroys keys is an erasure, and so is one of these without a new text.
var Corrections = map[string]func(*eventv1.Event) []*eventv1.Sealed{
	"paragraph_written": func(e *eventv1.Event) []*eventv1.Sealed {
		return []*eventv1.Sealed{e.GetParagraphWritten().GetText()}
	},
	"contribution_worded": func(e *eventv1.Event) []*eventv1.Sealed {
		return []*eventv1.Sealed{e.GetContributionWorded().GetText()}
	},
	"participant_named": func(e *eventv1.Event) []*eventv1.Sealed {
		return []*eventv1.Sealed{e.GetParticipantNamed().GetName()}
	},
	"contributions_corrected": func(e *eventv1.Event) (texts []*eventv1.Sealed) {
		for _, contribution := range e.GetContributionsCorrected().GetContributions() {
			texts = append(texts, contribution.Text)
		}
		return texts
	},
	"answers_submitted": func(e *eventv1.Event) (texts []*eventv1.Sealed) {
		for _, answer := range e.GetAnswersSubmitted().GetAnswers() {
			texts = append(texts, answer.GetText())
		}
		return texts
	},
}

// Successors returns the ids of the keys of the texts that replace those which an event destroys. It returns none for
// an erasure. The clerk rewrites a paragraph only to erase a name from it, so that is no correction.
func Successors(actor *eventv1.Actor, event *eventv1.Event) [][]byte {
	newTexts, isCorrection := Corrections[event.Name()]
	if !isCorrection || actor.GetCapacity() == eventv1.Capacity_CAPACITY_CLERK {
		return nil
	}
	return decider.Keys(newTexts(event)...)
}

// Stated returns what a commit withdraws or gives again. fileName returns the file of a document of the commit's
// session.
func Stated(workspace string, seq uint64, commit *eventv1.Commit, fileName func(number uint32) string) (entries []Entry) {
	add := func(kind Kind, isGiven bool, ids ...string) {
		entries = append(entries, Entry{
			Kind: kind, IDs: append([]string{workspace, commit.AggregateId}, ids...), Undone: isGiven,
			Sequence: seq, At: commit.RecordedAt.AsTime().UnixMicro(),
		})
	}

	for _, event := range commit.Events {
		if letter, isGiven, ok := LinkChange(event); ok && !isGiven { // a new link does not bring the old one back
			add(AnswerLink, false, letter)
		}

		switch fact := event.Fact.(type) {
		case *eventv1.Event_ConsentStated:
			if answer := fact.ConsentStated; !answer.Unasked {
				add(Consent, answer.Given, answer.Participant, answer.Consent)
			}
		case *eventv1.Event_MembershipEnded:
			switch ended := fact.MembershipEnded; ended.End {
			case eventv1.MembershipEnd_MEMBERSHIP_END_LEFT:
				add(Departure, false, ended.Participant)
			case eventv1.MembershipEnd_MEMBERSHIP_END_REMOVED, eventv1.MembershipEnd_MEMBERSHIP_END_ACCESS_WITHDRAWN:
				add(Removal, false, ended.Participant)
			}
		case *eventv1.Event_MembershipResumed:
			add(Departure, true, fact.MembershipResumed.Participant)
			add(Removal, true, fact.MembershipResumed.Participant)
		case *eventv1.Event_PublicationSet:
			add(PublicGroup, fact.PublicationSet.Public)
			if withoutNames := fact.PublicationSet.MinutesWithoutNames; withoutNames != nil {
				add(NamesInMinutes, !*withoutNames)
			}
		case *eventv1.Event_PlacesPublished:
			add(PublicPlaces, fact.PlacesPublished.Public)
		case *eventv1.Event_DocumentWithdrawn:
			add(File, false, fileName(fact.DocumentWithdrawn.Number))
		case *eventv1.Event_DocumentForgotten:
			add(File, false, fileName(fact.DocumentForgotten.Number))
		}
	}

	return entries
}

// LinkChange reports whether an event gives or ends a link with which the management answers. letter is empty for the
// link of a whole group or of one request.
func LinkChange(event *eventv1.Event) (letter string, isGiven, ok bool) {
	switch fact := event.Fact.(type) {
	case *eventv1.Event_LetterLinked:
		return fact.LetterLinked.Letter, true, true
	case *eventv1.Event_LetterLinkRevoked:
		return fact.LetterLinkRevoked.Letter, false, true
	case *eventv1.Event_LetterTakenBack:
		return fact.LetterTakenBack.Letter, false, true
	case *eventv1.Event_ManagementNamed:
		return "", len(fact.ManagementNamed.LinkHash) > 0, true
	case *eventv1.Event_ConfirmationRequested:
		if hash := fact.ConfirmationRequested.LinkHash; len(hash) > 0 {
			return "", slices.Max(hash) != 0, true // see decision.RevokedLinkHash
		}
	}
	return "", false, false
}
