package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file extracts the Parts from which a Reading is assembled. Each part depends on a single aggregate, so a new
// commit invalidates only one small part and not the reading of a whole year. Facts that span aggregates are added
// later by Assemble: who attended a session as a service user, what was decided on an agenda item, and which votes
// repeat earlier ones.

// Part holds the facts that the statistics and audit findings need from one aggregate, such as a decision or a session.
// Assemble combines many parts. The zero value holds no facts.
type Part struct {
	decision   *decisionFacts
	session    *sessionPart
	item       *itemFacts
	discussion *discussion
	initiative *initiativePart
}

// decisionFacts holds what the evaluation needs to know about a closed decision.
type decisionFacts struct {
	id, item             string // full ids of the decision and its agenda item
	closedAt, openedAt   time.Time
	openedSeq, closedSeq uint64
	outcome              eventv1.Outcome // the result of the count, even if the question was deferred later
	adopted, undecided   bool            // the final outcome; a deferred question is undecided
	amended              bool            // the text of the proposal was changed
	implementation       implementationFacts
	confirmation         pendingConfirmation // set if the management's confirmation is missing or was late
	users                perDefinition[userInfluence]
	findings             []Finding
	actSeqs              []uint64 // log sequences of objections and follow-up steps, such as the implementation
	firstSeq             uint64   // log sequence at which the question was first posed
	heldInTavolo         bool     // the vote was held live in Tavolo, not imported
	// isInForce is true if the decision was adopted, needs no further confirmation, and has not been refused, reversed
	// or replaced. awaitsManagement is true while the management must still confirm it.
	isInForce, awaitsManagement bool

	// The remaining fields are not stored. Assemble and Reading.ApplyLabels set them.
	kind         eventv1.SessionKind // the kind of the decision's session
	isPlanning   bool                // the group's scope was strategic planning
	relabelledAt time.Time           // when the group first changed its scope after the decision, or zero
}

func (d *decisionFacts) sessionID() string {
	_, id, _ := decision.Split(d.id)
	return id
}

// userInfluence describes the influence that service users had on one decision.
type userInfluence struct {
	// gotPreferredOutcome says whether the outcome was what most users wanted: "yes", "no", or "" if that is unknown.
	gotPreferredOutcome string
	// opposedProfessionals is true if most users and most professionals wanted different outcomes.
	opposedProfessionals bool
	// pivotal says whether the users could have changed the outcome by voting differently.
	pivotal role.Pivotal
	// power is the users' voting power as a bloc, or -1 if it is undefined.
	power float64
	// ballotsToFlip is the smallest number of users who could have changed the outcome by voting differently. It is 0
	// if they could not have changed it.
	ballotsToFlip int
	// amendedForUsers is true if the text was amended in response to a user's contribution or objection.
	amendedForUsers bool
	// amendedForContribution is true if an amendment adopted a user's contribution. Objections do not count.
	amendedForContribution bool
	// totalsHidePreference is true if evaluators see the vote's totals but cannot infer what most users wanted.
	totalsHidePreference bool

	role role.Role // empty if no role was derived for the users
	// reason says why the users had this role.
	reason     role.Reason
	traits     Traits
	castOpenly bool // at least one service user cast a non-secret ballot
	abstained  bool // service users cast non-secret ballots, and all of these were abstentions
	// preferenceHidden is true if evaluators cannot tell which outcome most users wanted.
	preferenceHidden bool
	// mayAllHaveAbstained is true if evaluators cannot rule out that all users abstained.
	mayAllHaveAbstained bool
	// markedImportant is true if a user had marked the agenda item as important when voting opened. Assemble sets it.
	markedImportant bool
	// withheld is true if gotPreferredOutcome was cleared to keep the users' ballots secret from evaluators.
	withheld bool
}

// sessionPart holds what the evaluation needs to know about a session.
type sessionPart struct {
	id       string
	openedAt time.Time // zero if the session has not begun
	kind     eventv1.SessionKind
	// attendanceList has everyone who was listed for the session, including absent people.
	attendanceList []classifiedMember
	openedSeq      uint64
	agenda         []string // full ids of the agenda items
	// attendance has the service users who were present.
	attendance perDefinition[Attendance]
}

// classifiedMember is a group member or an attendee, classified as a service user or not.
type classifiedMember struct {
	participant string
	isUser      perDefinition[bool]
}

// classifyMember classifies a participant under the strict and the broad definition of service users.
func classifyMember(participant string, c decision.Capacity) classifiedMember {
	isUser := perDefinition[bool]{InView(Strict, c), InView(Broad, c)}
	return classifiedMember{participant, isUser}
}

// isUser reports whether the participant is listed as a service user, in the strict and the broad definition.
func (s *sessionPart) isUser(participant string) perDefinition[bool] {
	for i := range s.attendanceList {
		if s.attendanceList[i].participant == participant {
			return s.attendanceList[i].isUser
		}
	}
	return perDefinition[bool]{}
}

// itemFacts holds what the evaluation needs to know about an agenda item.
type itemFacts struct {
	id, proposer           string // proposer is empty if none is recorded
	proposedAt, admittedAt time.Time
	refused                bool        // the item was not admitted to the agenda
	waiting                bool        // the item is proposed, and not yet admitted, refused or withdrawn
	proposedSeq            uint64      // log sequence of the commit that proposed the item
	marks                  []item.Mark // the participants' "important to me" marks

	// Assemble sets the remaining fields.

	// decided is true if a vote on the item adopted or rejected a proposal.
	decided bool
	// passed is true if a decision on the item is in force. failed is true if one was rejected, refused or reversed.
	passed, failed bool
	// onAgenda is true if the item is on the agenda of any session.
	onAgenda       bool
	proposedByUser perDefinition[bool]
	// sessionKinds has the bit 1<<kind set for each kind of session in which the item was discussed or decided.
	sessionKinds uint64
}

// discussion summarizes the contributions on one agenda item in one session.
type discussion struct {
	item, session string
	speakers      []speakerTotals
	advice        []adviceFacts
}

// speakerTotals is one person's number of turns and speaking time.
type speakerTotals struct {
	participant    string
	turns, seconds int
}

// adviceFacts is a piece of advice or a proposal, with the answer that it got within AnswerWithin.
type adviceFacts struct {
	Advice
	answered    bool
	reply       eventv1.Reply // whether the advice was accepted, partly accepted or refused
	answerDelay time.Duration
	// Assemble sets the remaining fields.
	byUser    perDefinition[bool]
	decisions []string // ids of the decisions on the same item in the same session
	kind      eventv1.SessionKind
}

// initiativePart holds the members of an initiative, and the findings that do not belong to a closed decision.
type initiativePart struct {
	id       string
	members  []classifiedMember
	findings []Finding
}

// OfInitiative extracts what the statistics and audit findings need from an initiative (a group): its members, and
// their reports of decisions taken outside Tavolo.
func OfInitiative(a *aggregate.Aggregate) Part {
	part := &initiativePart{id: a.ID, findings: unloggedDecisionFindings(a)}
	for _, m := range a.Initiative.Members {
		part.members = append(part.members, classifyMember(m.Participant, m.Capacity()))
	}
	return Part{initiative: part}
}

// OfSession extracts what the statistics need from a session, mainly its agenda and attendance.
func OfSession(a *aggregate.Aggregate) Part {
	part := &sessionPart{id: a.ID, openedAt: a.Session.OpenedAt, kind: a.Session.Kind}
	part.openedSeq, part.agenda = a.Session.OpenedSeq, a.Session.Items
	for n, definition := range userDefinitions {
		part.attendance[n] = attendanceOf(a.Session, definition)
	}

	for _, seat := range a.Session.Seats {
		if seat.MergedInto == "" { // skip duplicates that were merged into another participant
			part.attendanceList = append(part.attendanceList, classifyMember(seat.Participant, seat.Capacity))
		}
	}

	return Part{session: part}
}

// attendanceOf returns the attendees of a session who are service users under definition, Strict or Broad.
func attendanceOf(s *session.State, definition string) Attendance {
	attendance := Attendance{Incomplete: UserAttendanceUnknown(s)}
	for _, seat := range s.Seats { // the attendance list
		if seat.Attended() && InView(definition, seat.Capacity) {
			attendance.Users = append(attendance.Users, seat.Participant)
		}
	}

	// Imported minutes can give a head count for each constituency instead of names.
	for constituency, headCount := range s.Unnamed {
		if InView(definition, decision.Capacity{Constituency: constituency}) {
			attendance.Unnamed += int(headCount)
		}
	}

	hasUnknownConstituency := s.Unnamed[""] > 0
	attendance.Incomplete = attendance.Incomplete || attendance.Unnamed > 0 || hasUnknownConstituency
	return attendance
}

// OfItem extracts what the statistics and audit findings need from an agenda item, except for its discussion.
func OfItem(a *aggregate.Aggregate) Part {
	state := a.Item
	facts := &itemFacts{
		id: a.ID, proposer: state.ProposedBy, proposedAt: state.ProposedAt, proposedSeq: state.ProposedSeq,
		admittedAt: state.AdmittedAt, marks: state.Marks,
		refused: state.Phase == item.Refused, waiting: state.Phase == item.Proposed,
	}
	return Part{item: facts, initiative: unansweredImportFindings(a)}
}

// OfTalk extracts the facts about the discussion of an agenda item in one session: each person's turns and speaking
// time, and the advice that expects an answer. sessionID is a full id.
func OfTalk(a *aggregate.Aggregate, sessionID string) Part {
	facts := &discussion{item: a.ID, session: sessionID}
	for _, contribution := range a.Item.Contributions {
		if contribution.Session != sessionID {
			continue
		}

		speakerIndex := slices.IndexFunc(facts.speakers, func(speaker speakerTotals) bool {
			return speaker.participant == contribution.By
		})
		if speakerIndex < 0 {
			speakerIndex = len(facts.speakers)
			facts.speakers = append(facts.speakers, speakerTotals{participant: contribution.By})
		}

		facts.speakers[speakerIndex].turns++
		facts.speakers[speakerIndex].seconds += int(contribution.Seconds)

		if !expectsAnswer(contribution) {
			continue
		}

		advice := adviceFacts{Advice: Advice{
			Number: contribution.Number, By: contribution.By, At: contribution.At, Seq: contribution.Seq,
		}}
		advice.reply, advice.answerDelay, advice.answered = timelyAnswer(a.Item, contribution)
		facts.advice = append(facts.advice, advice)
	}

	return Part{discussion: facts}
}

// OfDecision extracts what the statistics and audit findings need from the closed decision d. meeting may be nil.
// judgements holds everyone's role, as returned by role.Judge(roleInput). changes lists the changes to the voting rule
// and the membership shortly before the vote.
func OfDecision(
	d *aggregate.Aggregate, agendaItem *item.State, meeting *session.State,
	roleInput *role.Case, judgements []role.Judgement, changes RecentChanges,
) Part {
	vote, finalOutcome := d.Decision, d.Decision.Final()
	facts := &decisionFacts{
		id: d.ID, item: vote.Item, outcome: vote.Outcome, firstSeq: vote.FirstSeq,
		openedAt: vote.OpenedAt, closedAt: vote.ClosedAt, openedSeq: vote.OpenedSeq, closedSeq: vote.ClosedSeq,
		adopted:        finalOutcome == eventv1.Outcome_OUTCOME_ADOPTED,
		undecided:      finalOutcome == eventv1.Outcome_OUTCOME_NO_DECISION,
		amended:        len(vote.Amendments) > 0,
		implementation: implementationState(vote),
		users:          ballotInfluence(vote, roleInput, judgements),
		confirmation:   missingOrLateConfirmation(vote),
		heldInTavolo:   vote.HeldHere(),
	}

	status := vote.Summary().Status
	overturnedStatuses := []decision.Status{decision.StatusRefused, decision.StatusReversed, decision.StatusReplaced}
	facts.awaitsManagement = status == decision.StatusAwaitingManagement
	facts.isInForce = facts.adopted && !facts.awaitsManagement && !slices.Contains(overturnedStatuses, status)

	for _, act := range vote.Acts { // objections and follow-up steps
		facts.actSeqs = append(facts.actSeqs, act.Seq)
	}

	_, sessionID, _ := decision.Split(d.ID)
	for n, definition := range userDefinitions {
		for _, amendment := range vote.Amendments {
			if amendedForUser(definition, agendaItem, meeting, sessionID, amendment) {
				facts.users[n].amendedForUsers = true
			}
			withoutObjection := amendment
			withoutObjection.Objector = ""
			if amendedForUser(definition, agendaItem, meeting, sessionID, withoutObjection) {
				facts.users[n].amendedForContribution = true
			}
		}
	}

	facts.findings = slices.Concat(roleFindings(d, roleInput, judgements), lastMinuteChangeFindings(d, changes),
		staffEntryFindings(d, roleInput), arrivalFindings(d), earlyCloseFindings(d), removedVoteFindings(d),
		removedMemberFindings(d), rewriteFindings(d, agendaItem, meeting, roleInput.AsOf, judgements))
	if vote.Repeats != "" && !vote.OnSecondCall() { // repeating a vote that missed its quorum is regular
		repeatFinding := newFinding(VoteRepeated, d, vote.PosedSeq)
		repeatFinding.Decisions = []string{vote.Repeats, d.ID}
		facts.findings = append(facts.findings, repeatFinding)
	}
	outcomeInMinutes := vote.StatedOutcome
	if outcomeInMinutes != eventv1.Outcome_OUTCOME_UNSPECIFIED && outcomeInMinutes != vote.Outcome {
		facts.findings = append(facts.findings, newFinding(OutcomeDiffers, d, vote.ClosedSeq))
	}

	return Part{decision: facts}
}

// ballotInfluence computes how the service users' ballots influenced a vote, under both definitions of users.
func ballotInfluence(
	vote *decision.State, roleInput *role.Case, judgements []role.Judgement,
) (users perDefinition[userInfluence]) {
	// For users and professionals, find out whether most of them wanted the outcome: "yes", "no" or "" (unknown).
	wonByGroup, partyByGroup := map[string]string{}, map[string]role.Party{}
	for _, party := range roleInput.Parties() { // every person and stakeholder group
		isUserGroup := UserView(party.Who)
		if !isUserGroup && party.Who != professionalsGroupID {
			continue
		}
		wonByGroup[party.Who], partyByGroup[party.Who] = roleInput.Success(party), party
		if isUserGroup {
			n := slices.Index(userDefinitions, party.Who)
			users[n].ballotsToFlip = roleInput.Margin(party)
		}
	}

	poll := vote.Poll()
	for n, definition := range userDefinitions { // a definition is also the id of its group of users
		influence, userParty := &users[n], partyByGroup[definition]
		usersWon, professionalsWon := wonByGroup[definition], wonByGroup[professionalsGroupID]
		influence.gotPreferredOutcome = usersWon
		influence.traits = voteTraits(vote, poll, userParty)
		influence.setBallotFields(vote, poll, userParty)

		if usersWon == "no" && professionalsWon == "no" { // opposed only if they backed different losing options
			influence.opposedProfessionals = roleInput.LostApart(userParty, partyByGroup[professionalsGroupID])
		} else if usersWon != "" && professionalsWon != "" {
			influence.opposedProfessionals = usersWon != professionalsWon
		}

		influence.power = -1 // undefined
		for _, judgement := range judgements {
			if judgement.Who != definition {
				continue
			}
			influence.role, influence.reason, influence.pivotal = judgement.Role, judgement.Reason, judgement.Pivotal
			if judgement.Power != nil {
				influence.power, _ = judgement.Power.Float64()
			}
		}
	}

	return users
}
