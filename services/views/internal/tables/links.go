package tables

import (
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/session"
)

// Relation is a kind of link from an aggregate to a target, such as from an item to a session in which it was
// discussed. Links follow from the aggregate's current state. They let queries find an aggregate without loading all
// others of its initiative.
type Relation string

// The relations. Each name reads "<aggregate>To<target>". A group is an initiative.
const (
	ItemToSession             Relation = "discussed"
	ItemToSpeaker             Relation = "spoken" // someone spoke on the item; see SpeakerSessionKey
	SessionToUploader         Relation = "filed"
	ProposedItemToGroup       Relation = "proposed" // the item is not yet admitted, refused or withdrawn
	AdmittedItemToGroup       Relation = "accepted"
	ClosedSessionToItem       Relation = "dealt"   // the item was on the agenda; Link.At is the closing time
	RefusedItemToGroup        Relation = "refused" // Link.At is the time of the item's last refusal
	SessionToLeader           Relation = "led"
	BreakoutToPlenary         Relation = "part"
	ClosedSessionToGroup      Relation = "held"     // only for plenary sessions; Link.At is the opening time
	SessionToLaterSession     Relation = "approved" // the later session approved the minutes
	DisputedDecisionToGroup   Relation = "contested"
	AgreementToSession        Relation = "agreed"    // the agreement was held in Tavolo in the session
	UncountedAgreementToGroup Relation = "uncounted" // members can still confirm or deny the agreement
	QuestionnaireToItem       Relation = "about"
	QuestionnaireToSession    Relation = "asks" // the session's participants answer the questionnaire
	OpenQuestionnaireToGroup  Relation = "open"
	DocumentToItem            Relation = "tabled" // a passage is discussed under the agenda item
	ItemToProposer            Relation = "raised"
	OpenSessionToGroup        Relation = "running"    // the session can end by itself
	DeniedAgreementToGroup    Relation = "denied"     // it had its own time for answers; Link.At is that of the count
	DraftMinutesToGroup       Relation = "draft"      // a plenary session held in Tavolo whose minutes await approval
	LaterNoteToGroup          Relation = "laternote"  // Link.At is when the session's approved minutes got the note
	UnfinishedOutcomeToGroup  Relation = "unfinished" // see decision.Pending; Link.At is the time of its last step
	OutcomeToReportingSession Relation = "reported"   // the session wrote down one of its steps
	AnsweredRequestToGroup    Relation = "answered"   // Link.At is when an answer was written, also a corrected one
	CalledOffOutcomeToGroup   Relation = "calledoff"  // Link.At is when that was written
	AdoptedOutcomeToGroup     Relation = "adopted"    // Link.At is the time of the outcome, as in the next relation
	WaitingRequestToGroup     Relation = "waiting"
	UnsentRequestToGroup      Relation = "unsent"    // also a dormant one
	AbandonedRequestToGroup   Relation = "abandoned" // Link.At is when the group stopped waiting
	CarriedOverRequestToGroup Relation = "carried"   // its wait is over; Link.At is each New Year's Day within the wait
	PostponingSessionToItem   Relation = "postponed"
	ChangedLateInSession      Relation = "late" // an item or an outcome was changed or replaced after the session had closed
)

// Link is a reference from an aggregate to a target, as stored in the "link" table.
type Link struct {
	Relation Relation
	Target   string // an aggregate's id, a participant's id, or "<participant> <session id>"
	At       int64  // unix ms; 0 unless the relation has a time
}

// SpeakerSessionKey returns the key under which the "link" table records that a participant spoke in a session.
func SpeakerSessionKey(participant, sessionID string) string { return participant + " " + sessionID }

// Links returns an aggregate's references to other aggregates and to people, without duplicates. They are stored as an
// index, so that queries can find, for example, the agenda items that were discussed in a session.
func Links(agg *aggregate.Aggregate) []Link {
	links := map[Link]bool{}
	add := func(relation Relation, target string) {
		if target != "" {
			links[Link{Relation: relation, Target: target}] = true
		}
	}
	addWithTime := func(relation Relation, target string, at time.Time) {
		links[Link{Relation: relation, Target: target, At: at.UnixMilli()}] = true
	}

	initiativeID := InitiativeID(agg.ID)
	switch agg.Kind {
	case aggregate.Item:
		add(ItemToProposer, agg.Item.ProposedBy)
		for _, change := range agg.Item.LateChanges {
			add(ChangedLateInSession, change.Session)
		}
		for sessionID := range agg.Item.SaidSeq {
			add(ItemToSession, sessionID)
		}
		for _, c := range agg.Item.Contributions {
			add(ItemToSpeaker, SpeakerSessionKey(c.By, c.Session))
		}
		switch agg.Item.Phase {
		case item.Proposed:
			add(ProposedItemToGroup, initiativeID)
		case item.Admitted:
			add(AdmittedItemToGroup, initiativeID)
		}
		if !agg.Item.RefusedAt.IsZero() {
			addWithTime(RefusedItemToGroup, initiativeID, agg.Item.RefusedAt)
		}
	case aggregate.Session:
		meeting := agg.Session
		add(SessionToLeader, meeting.Lead)
		for _, document := range meeting.Documents {
			add(SessionToUploader, document.By)
		}
		for _, itemID := range meeting.Postponed {
			add(PostponingSessionToItem, itemID)
		}
		for _, paragraph := range meeting.Notes {
			if paragraph.Item == session.Later {
				addWithTime(LaterNoteToGroup, initiativeID, paragraph.RecordedAt)
			}
		}
		add(BreakoutToPlenary, meeting.PartOf)
		add(SessionToLaterSession, meeting.Adoption.BySession)
		if meeting.CanEndByItself() {
			add(OpenSessionToGroup, initiativeID)
		}
		if meeting.Phase == session.Closed {
			if meeting.PartOf == "" {
				addWithTime(ClosedSessionToGroup, initiativeID, meeting.OpenedAt)
			}
			if meeting.PartOf == "" && meeting.HeldLive() && !meeting.MinutesApproved() {
				addWithTime(DraftMinutesToGroup, initiativeID, meeting.OpenedAt)
			}
			for _, itemID := range meeting.Items {
				addWithTime(ClosedSessionToItem, itemID, meeting.ClosedAt)
			}
		}
	case aggregate.Decision:
		if vote := agg.Decision; vote.Disputed && vote.Phase != decision.Struck {
			add(DisputedDecisionToGroup, initiativeID)
		}
		_, sessionID, _ := decision.Split(agg.ID)
		if agg.Decision.WasAgreed() && agg.Decision.HeldLive() {
			add(AgreementToSession, sessionID)
		}
		isMarked := len(agg.Decision.LateChanges)+len(agg.Decision.Comparisons) > 0 || !agg.Decision.AfterReopeningAt.IsZero()
		if isMarked || agg.Decision.AskedAgainIn() == sessionID {
			add(ChangedLateInSession, sessionID)
		}
		if agg.Decision.TakesAnswers() {
			add(UncountedAgreementToGroup, initiativeID)
		}
		if agg.Decision.AnswersCounted.GetAnswers().GetAnyDenied() && !agg.Decision.AnswersUntil.IsZero() {
			addWithTime(DeniedAgreementToGroup, initiativeID, agg.Decision.AnswersCountedAt)
		}
		for _, link := range outcomeLinks(agg.Decision, initiativeID) {
			links[link] = true
		}
	case aggregate.Questionnaire:
		add(QuestionnaireToItem, agg.Questionnaire.Item)
		add(QuestionnaireToSession, agg.Questionnaire.Session)
		if agg.Questionnaire.Phase == questionnaire.Open {
			add(OpenQuestionnaireToGroup, initiativeID)
		}
	case aggregate.JointDocument:
		for _, passage := range agg.JointDocument.Passages {
			for _, agendaEntry := range passage.DiscussionRequests() {
				add(DocumentToItem, agendaEntry.Item)
			}
		}
	}

	return slices.Collect(maps.Keys(links))
}

func outcomeLinks(vote *decision.State, initiativeID string) []Link {
	if !vote.IsAdopted() || decision.IsTakenOver(vote) {
		return nil
	}

	links := append(waitLinks(vote, initiativeID), Link{AdoptedOutcomeToGroup, initiativeID, vote.ClosedAt.UnixMilli()})
	if vote.Pending() != decision.NothingPending {
		lastStepAt := vote.ClosedAt.UnixMilli()
		for _, act := range vote.Acts {
			lastStepAt = max(lastStepAt, act.Written().UnixMilli())
		}
		links = append(links, Link{UnfinishedOutcomeToGroup, initiativeID, lastStepAt})
	}
	if vote.Progress() == decision.LabelUnsent {
		links = append(links, Link{Relation: UnsentRequestToGroup, Target: initiativeID})
	}
	for _, act := range slices.Concat(vote.Acts, vote.CorrectedActs) {
		if vote.Request() != nil && decision.IsAnswer(vote.Step(act)) {
			links = append(links, Link{AnsweredRequestToGroup, initiativeID, act.Written().UnixMilli()})
		}
		if vote.Step(act) == followup.StepCalledOff {
			links = append(links, Link{CalledOffOutcomeToGroup, initiativeID, act.Written().UnixMilli()})
		}
		if act.InSession != "" {
			links = append(links, Link{Relation: OutcomeToReportingSession, Target: act.InSession})
		}
	}

	return links
}

func waitLinks(vote *decision.State, initiativeID string) []Link {
	request := vote.Request()
	var end Link
	switch {
	case request == nil:
		return nil
	case request.Answer != nil:
		end = Link{AnsweredRequestToGroup, initiativeID, request.Answer.At.UnixMilli()}
	case vote.Progress().Waits():
		return []Link{{WaitingRequestToGroup, initiativeID, vote.ClosedAt.UnixMilli()}}
	case vote.Progress() == decision.LabelUnanswered:
		end = Link{AbandonedRequestToGroup, initiativeID, request.StoppedAt.UnixMilli()}
	case vote.Progress() == decision.LabelNotDone, vote.Progress() == decision.LabelReversed: // it can still be answered
		return []Link{{AbandonedRequestToGroup, initiativeID, decision.HistoryOf(vote).Ending.Written().UnixMilli()}}
	default:
		return nil
	}

	links := []Link{end}
	for year := vote.ClosedAt.In(italy.Zone).Year() + 1; NewYear(year).UnixMilli() <= end.At; year++ {
		links = append(links, Link{CarriedOverRequestToGroup, initiativeID, NewYear(year).UnixMilli()})
	}
	return links
}

// NewYear returns the moment at which a year begins in Italy.
func NewYear(year int) time.Time { return time.Date(year, time.January, 1, 0, 0, 0, 0, italy.Zone) }
