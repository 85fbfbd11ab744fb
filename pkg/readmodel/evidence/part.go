package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file extracts the Parts from which a Reading is assembled. Each part depends on a single aggregate, so a new
// commit invalidates only one small part and not the reading of a whole year. Facts that span aggregates are added
// later by Assemble: who attended a session as a service user, what was decided on an agenda item, and which votes
// repeat earlier ones.

// Part is one aggregate's part of the input to the statistics and audit findings, for example the facts about one
// decision or one session. Assemble combines many parts. The zero value holds no facts.
type Part struct {
	decision   *decisionFacts
	session    *sessionExtract
	item       *itemFacts
	discussion *discussion
	initiative *initiativeFacts
}

// decisionFacts holds what the evaluation needs to know about a closed decision.
type decisionFacts struct {
	id, item             string // full ids of the decision and its agenda item
	closedAt, openedAt   time.Time
	openedSeq, closedSeq uint64
	outcome              eventv1.Outcome // the result of the count, even if the question was deferred later
	adopted              bool            // the question got a yes, whoever has the last word
	implementation       implementationFacts
	confirmation         pendingConfirmation // set if the management's answer is missing or was late
	userInfluence        perUserDefinition[userInfluence]
	findings             []Finding
	actSeqs              []uint64 // log sequences of objections and follow-up steps, such as the implementation
	firstSeq             uint64   // log sequence at which the question was first posed
	heldInTavolo         bool
	fate                 fate
	fateSince            time.Time
	hasOptions           bool
	// missedSendBy is zero unless the request to the management is unsent, or was sent too late.
	missedSendBy     time.Time
	answersCountedAt time.Time
	matterClaim      decision.MatterClaim
	request          requestState
	result           resultFacts
	denial           denialFacts
	peers            peerFacts
	groupRole        groupRole
	// lastClosedSeq is the commit of the outcome or of its latest correction.
	lastClosedSeq uint64
	// lastClosedRecordedAt is when that commit was stored. firstClosedRecordedAt is the same before any correction.
	lastClosedRecordedAt, firstClosedRecordedAt time.Time

	// The remaining fields are not stored. Assemble and Reading.ApplyLabels set them.

	sessionKind         eventv1.SessionKind
	isStrategicPlanning bool
	scopeChangedAt      time.Time // when the group first changed its scope after the decision, or zero
	minutesApprovedAt   time.Time
	matter              eventv1.Matter

	isConfirmedAtVisit, isDeniedAtVisit bool
}

func (d *decisionFacts) sessionID() string {
	_, id, _ := decision.Split(d.id)
	return id
}

// userInfluence describes the influence that service users had on one decision.
type userInfluence struct {
	// gotPreferredOutcome says whether the outcome was what most users wanted: "yes", "no", or "" if that is unknown.
	gotPreferredOutcome string
	// professionalsDisagreed is true if most users and most professionals wanted different outcomes.
	professionalsDisagreed bool
	// power is the users' voting power as a bloc, or -1 if it is undefined.
	power float64
	// totalsHideUsersSide is true if the totals are published and do not reveal which side the users took.
	totalsHideUsersSide bool

	role role.Role // empty if no role was derived for the users
	// roleReason explains the service users' role in the decision, for example that they were not invited.
	roleReason          role.Reason
	roleRule            int
	traits              Traits // a bit set of the vote's notable properties, such as a veto
	castNonSecretBallot bool
	abstained           bool // service users cast non-secret ballots, and all of these were abstentions
	// usersSideIsSecret is true if evaluators cannot tell which outcome most users wanted.
	usersSideIsSecret bool
	// mayAllHaveAbstained is true if evaluators cannot rule out that all users abstained.
	mayAllHaveAbstained bool
	// isRedacted is true if the fact whether the users won was erased, to keep their ballots secret from evaluators.
	isRedacted bool
	answer     usersAnswer
	// answerSet is nil while the answer counts in no total. Reading.ApplyLabels sets it.
	answerSet        *answerSet
	hasTwoOwnBallots bool
	// answersDue is nil unless members could answer. Reading.ApplyLabels sets it.
	answersDue *AnswersDue
}

// sessionExtract holds what the evaluation needs to know about a session.
type sessionExtract struct {
	id       string
	openedAt time.Time // zero if the session has not begun
	kind     eventv1.SessionKind
	// attendanceList has everyone who was listed for the session, including absent people.
	attendanceList []classifiedMember
	openedSeq      uint64
	agenda         []string // full ids of the agenda items
	// discussed lists the items that the meeting dealt with, as far as the session itself records it.
	discussed []string
	postponed []string
	// attendance lists the service users who were present, once narrowly and once widely defined.
	attendance        perUserDefinition[Attendance]
	attendees         []string
	unnamedAttendees  int
	minutesApprovedAt time.Time
	findings          []Finding
}

// classifiedMember is a group member or an attendee, classified as a service user or not.
type classifiedMember struct {
	participant   string
	isServiceUser perUserDefinition[bool]
}

func classifyMember(participant string, c decision.Capacity) classifiedMember {
	isUserByDefinition := perUserDefinition[bool]{IsServiceUser(Strict, c), IsServiceUser(Broad, c)}
	return classifiedMember{participant: participant, isServiceUser: isUserByDefinition}
}

func (s *sessionExtract) isUser(participant string) perUserDefinition[bool] {
	for i := range s.attendanceList {
		if s.attendanceList[i].participant == participant {
			return s.attendanceList[i].isServiceUser
		}
	}
	return perUserDefinition[bool]{}
}

// itemFacts holds what the evaluation needs to know about an agenda item.
type itemFacts struct {
	id, proposer     string // proposer is empty if none is recorded
	proposedAt       time.Time
	admissionRefused bool   // the proposed item was refused a place on the agenda
	waiting          bool   // the item is proposed, and not yet admitted, refused or withdrawn
	proposedSeq      uint64 // log sequence of the commit that proposed the item

	withdrawn bool

	// Assemble sets the remaining fields.

	history         itemHistory
	proposerHasSide bool
	postponements   int
	// isOnPlans is true if a decision on the item is on plans or, without any, if its group works on plans.
	isOnPlans bool
	// passed is true if an outcome of the item is in force or answered. failed is true if one ended otherwise.
	passed, failed bool
	// onAgenda is true if the item is on the agenda of any session.
	onAgenda       bool
	proposerIsUser perUserDefinition[bool]
	// sessionKinds has the bit 1<<kind set for each kind of session in which the item was discussed or decided.
	sessionKinds uint64
}

// discussion summarizes the contributions on one agenda item in one session.
type discussion struct {
	item, session string
	advice        []adviceFacts
	// hasSpokenWords is false if everything was written before the meeting reached the item.
	hasSpokenWords bool
}

// adviceFacts holds a suggestion (advice or a proposal) from a discussion, and whether it got an answer within 30 days.
type adviceFacts struct {
	Advice
	answered bool

	// Assemble sets the remaining fields.

	authorIsUser perUserDefinition[bool]
	decisions    []string // ids of the decisions on the same item in the same session
	sessionKind  eventv1.SessionKind
}

// initiativeFacts holds the facts about a group: its members, and its audit findings that concern no closed decision.
type initiativeFacts struct {
	id       string
	members  []classifiedMember
	withSide []string // the people whose side is known
	findings []Finding
	visits   []Visit
	merges   []mergedID
}

// mergedID says that duplicate is another id of the person who joined as first.
type mergedID struct{ duplicate, first string }

// OfInitiative extracts the facts about an initiative (a group) for the statistics and audit findings. These are its
// members, and their reports of decisions taken outside Tavolo.
func OfInitiative(a *aggregate.Aggregate) Part {
	groupFacts := &initiativeFacts{id: a.ID, findings: unloggedDecisionFindings(a), withSide: peopleWithSide(a.Initiative)}
	for _, m := range a.Initiative.Members {
		if !m.Guest {
			groupFacts.members = append(groupFacts.members, classifyMember(m.Participant, a.Initiative.CapacityOf(&m)))
		}
		if first := a.Initiative.CanonicalID(m.Participant); first != m.Participant {
			groupFacts.merges = append(groupFacts.merges, mergedID{duplicate: m.Participant, first: first})
		}
	}
	groupFacts.visits = visitsOf(a)
	return Part{initiative: groupFacts}
}

// OfSession extracts the facts about a session for the statistics, mainly its agenda and which service users attended.
func OfSession(a *aggregate.Aggregate) Part {
	extract := &sessionExtract{id: a.ID, openedAt: a.Session.OpenedAt, kind: a.Session.Kind, findings: attendanceFindings(a)}
	extract.openedSeq, extract.agenda = a.Session.OpenedSeq, a.Session.Items
	extract.minutesApprovedAt, extract.discussed = a.Session.Adoption.At, discussedItems(a.Session)
	extract.postponed = a.Session.Postponed
	for n, whoCountsAsUser := range userDefinitions {
		extract.attendance[n] = attendanceOf(a.Session, whoCountsAsUser)
	}

	for _, seat := range a.Session.Seats {
		extract.attendanceList = append(extract.attendanceList, classifyMember(seat.Participant, a.Session.SideOf(seat)))
		if seat.Attended() {
			extract.attendees = append(extract.attendees, seat.Participant)
		}
	}
	for _, headCount := range a.Session.Unnamed {
		extract.unnamedAttendees += int(headCount)
	}

	return Part{session: extract}
}

func discussedItems(s *session.State) (items []string) {
	for _, reached := range s.Reached {
		items = append(items, reached.Item)
	}
	for _, paragraph := range s.Notes {
		if !paragraph.Removed {
			items = appendNew(items, paragraph.Item)
		}
	}

	if len(items) == 0 && !s.ClosedAt.IsZero() {
		return s.Items
	}
	return items
}

func attendanceOf(s *session.State, whoCountsAsUser string) Attendance {
	attendance := Attendance{Incomplete: !slices.ContainsFunc(s.Seats, session.Seat.Attended)}
	for _, seat := range s.Seats {
		if !seat.Attended() {
			continue
		}

		attendance.Incomplete = attendance.Incomplete || lacksSide(seat)
		if IsServiceUser(whoCountsAsUser, seat.Capacity) {
			attendance.Users = append(attendance.Users, seat.Participant)
		}
	}

	// Imported minutes can give a head count for each constituency instead of names.
	for constituency, headCount := range s.Unnamed {
		if IsServiceUser(whoCountsAsUser, decision.Capacity{Constituency: constituency}) {
			attendance.Unnamed += int(headCount)
		}
	}

	hasUnknownConstituency := s.Unnamed[""] > 0 // the key "" counts the unnamed attendees whose group is unknown
	attendance.Incomplete = attendance.Incomplete || attendance.Unnamed > 0 || hasUnknownConstituency
	return attendance
}

// OfItem extracts an agenda item's part of the input to the statistics, except for the item's discussion. The result
// also has the audit findings about the item's imported questionnaires.
func OfItem(a *aggregate.Aggregate) Part {
	state := a.Item
	facts := &itemFacts{
		id: a.ID, proposer: state.ProposedBy, proposedAt: state.ProposedAt, proposedSeq: state.ProposedSeq,
		admissionRefused: state.Phase == item.Refused, waiting: state.Phase == item.Proposed,
		withdrawn: state.Phase == item.Withdrawn,
	}
	return Part{item: facts, initiative: unansweredImportFindings(a)}
}

// OfTalk extracts the facts about the discussion of an agenda item in one session: whether anyone spoke, and
// the advice that expects an answer. sessionID has the form "initiative:session".
func OfTalk(a *aggregate.Aggregate, sessionID string) Part {
	summary := &discussion{item: a.ID, session: sessionID}
	for _, contribution := range a.Item.Contributions {
		if contribution.Session != sessionID {
			continue
		}

		summary.hasSpokenWords = summary.hasSpokenWords || !contribution.Beforehand

		if !expectsAnswer(contribution) {
			continue
		}

		advice := adviceFacts{
			Number: contribution.Number, By: contribution.By, At: contribution.At, Seq: contribution.Seq,
			answered: isAnsweredInTime(a.Item, contribution),
		}
		summary.advice = append(summary.advice, advice)
	}

	return Part{discussion: summary}
}

// OfDecision extracts the facts about the closed decision d for the statistics and audit findings. meeting may be nil.
// judgements holds everyone's role, as returned by role.Judge(roleInput). changes lists the changes to the voting rule
// and the membership shortly before the vote.
func OfDecision(
	d *aggregate.Aggregate, agendaItem *item.State, meeting *session.State,
	roleInput *role.Case, judgements []role.Judgement, changes RecentChanges,
) Part {
	vote := d.Decision
	facts := &decisionFacts{
		id: d.ID, item: vote.Item, outcome: vote.Outcome, firstSeq: vote.FirstSeq,
		openedAt: vote.OpenedAt, closedAt: vote.ClosedAt, openedSeq: vote.OpenedSeq, closedSeq: vote.ClosedSeq,
		lastClosedSeq:        vote.LastClosedSeq,
		lastClosedRecordedAt: vote.LastClosedRecordedAt, firstClosedRecordedAt: vote.FirstClosedRecordedAt,
		adopted:          vote.IsAdopted(),
		fate:             fateOf(vote),
		fateSince:        fateSince(vote),
		implementation:   implementationState(vote),
		userInfluence:    ballotInfluence(vote, roleInput, judgements),
		confirmation:     missingOrLateConfirmation(vote),
		heldInTavolo:     vote.TakenInTavolo(),
		hasOptions:       len(vote.Options) > 0,
		missedSendBy:     missedSendBy(vote),
		answersCountedAt: vote.AnswersCountedAt,
		matterClaim:      vote.MatterClaim(),
		request:          requestStateOf(vote),
		result:           resultOf(vote),
		denial:           denialOf(vote),
		peers:            peersIn(roleInput, judgements),
		groupRole:        groupRoleIn(vote, agendaItem, meeting, roleInput.AsOf),
	}

	for _, act := range vote.Acts {
		if !followup.IsDoubt(act) {
			facts.actSeqs = append(facts.actSeqs, act.Seq)
		}
	}

	facts.findings = slices.Concat(roleFindings(d, roleInput, judgements), lastMinuteChangeFindings(d, changes),
		staffEntryFindings(d, roleInput), arrivalFindings(d), earlyCloseFindings(d), removedVoteFindings(d),
		removedMemberFindings(d), correctionFindings(d, agendaItem, meeting, roleInput, judgements))
	facts.findings = slices.Concat(facts.findings, sideChangeFindings(d, changes), changedAnswerFindings(d),
		changedOutcomeFindings(d), correctedSideFindings(d))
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

// professionalsGroupID is the id of the professionals as a stakeholder group, with which users are compared.
const professionalsGroupID = "constituency:professional"

func ballotInfluence(
	vote *decision.State, roleInput *role.Case, judgements []role.Judgement,
) (influences perUserDefinition[userInfluence]) {
	// For users and professionals, find out whether most of them wanted the outcome: "yes", "no" or "" (unknown).
	wonYesNoByGroup, partyByGroup := map[string]string{}, map[string]role.Party{}
	for _, party := range roleInput.Parties() {
		if !IsUserGroup(party.Who) && party.Who != professionalsGroupID {
			continue
		}
		wonYesNoByGroup[party.Who], partyByGroup[party.Who] = roleInput.Success(party), party
	}

	poll := vote.Poll()
	for definitionIndex, whoCountsAsUser := range userDefinitions {
		influence, userGroup := &influences[definitionIndex], partyByGroup[whoCountsAsUser]
		usersWon, professionalsWon := wonYesNoByGroup[whoCountsAsUser], wonYesNoByGroup[professionalsGroupID]
		influence.gotPreferredOutcome = usersWon
		influence.traits = voteTraits(vote, poll, userGroup)
		influence.setBallotFields(vote, poll, userGroup)
		influence.answer = usersAnswerTo(vote, userGroup, definitionIndex)
		influence.hasTwoOwnBallots = includesTwo(userGroup, vote.VotedInPerson)

		if usersWon == "no" && professionalsWon == "no" { // opposed only if they backed different losing options
			influence.professionalsDisagreed = roleInput.LostApart(userGroup, partyByGroup[professionalsGroupID])
		} else if usersWon != "" && professionalsWon != "" {
			influence.professionalsDisagreed = usersWon != professionalsWon
		}

		influence.power = -1 // undefined
		for _, judgement := range judgements {
			if judgement.Who != whoCountsAsUser {
				continue
			}
			influence.role = judgement.Role
			influence.roleReason = judgement.Reason
			influence.roleRule = judgement.Rule
			if judgement.Power != nil {
				influence.power, _ = judgement.Power.Float64()
			}
		}
	}

	return influences
}
