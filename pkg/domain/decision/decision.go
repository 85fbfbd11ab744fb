// Package decision implements the lifecycle of a decision: pose a question, write a charter (the terms of the vote),
// open voting, cast ballots, close the vote, and record the acts that follow, such as the implementation.
//
//	posed ──WriteCharter──► posed ──OpenVoting──► open ──CloseVoting──► closed ──RecordAct──► closed
//	(BeginRound, AmendProposal)                   (charter and electorate frozen; by consent: BeginRound, AmendProposal)
//	(PoseDecision with reword, until voting opens)
//	any of them ──StrikeDecision──► struck ──PoseDecision──► posed
//	open ──CancelVoting──► cancelled
//	unknown, struck ──RecordAgreement, RecordOutsideDecision──► closed ──TakeBackOutcome──► struck
//	unknown, struck ──RecordMemberRequest──► asked ──TakeBackOutcome──► struck
//
// A question can be deferred in any phase. Objections are possible from the opening on, every other act only after
// the close. Decisions by consent have rounds.
//
// The package uses these terms:
//   - A constituency (a "side" on the screens) is a stakeholder group, such as service users or professionals.
//   - An elector is a person listed in a vote. Their standing says whether they vote, advise or are only informed.
//   - The room is the current attendance of the meeting and the membership of the group; a seat is one attendee.
//   - The box stores the encrypted ballots of a secret vote, outside the event log.
//
// Invariants: the charter is frozen once voting opens (INV-11). Each participant has one ballot, the last one cast
// (INV-08), and none is accepted after the close (INV-09). The frozen charter, the electorate and the ballots
// determine exactly one outcome (INV-10, INV-13). DecisionCorrected voids a wrong record, and the events after it
// state the right one; no event is edited.
//
// Package role derives people's roles, and package power computes power. game.go reduces a charter to a simple game.
package decision

import (
	"maps"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/multichoice"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Phase is the stage of a decision's lifecycle.
type Phase int

const (
	Unknown Phase = iota // the decision does not exist: its question was never put to the meeting
	Posed                // the question is on the table, and the terms of the vote can still change
	Open
	Closed    // there is an outcome
	Struck    // withdrawn from the minutes
	Cancelled // opened by mistake, without an outcome
	Asked     // one member's request, on which the group was not asked
)

// State is the result of folding a decision's events. It must be changed only through Evolve.
type State struct {
	Phase Phase
	// Item is the id of the agenda item to which the decision belongs.
	Item     string
	Question decider.Words
	// PosedAt is when the question was put to the meeting.
	PosedAt time.Time
	// PosedSeq is the log sequence of the commit that last posed the question.
	PosedSeq uint64
	// Worded ignores a correction that records the same words again.
	Worded Worded
	// FirstSeq is the log sequence of the commit that first posed the question. Corrections do not change it.
	FirstSeq uint64
	// Charter holds the terms of the vote that are in force, including the group's default rule if that was applied.
	Charter *eventv1.Charter
	// CharterSeq is the log sequence of the commit that last set the terms of the vote, which are called its charter.
	CharterSeq uint64
	// Stated holds the terms of the vote as their author wrote them. If they name no voting rule, the group's default
	// rule is added to the field Charter, but not to Stated.
	Stated *eventv1.Charter
	// StandingSince is when the group's default ("standing") voting rule took effect. It is nil if this decision does
	// not use that rule, or if the rule has no start date.
	StandingSince *timestamppb.Timestamp
	// RuleRecordedAt is when the rule was written to the event log. For imported minutes, that is after the meeting.
	RuleRecordedAt time.Time
	// Rewrites lists the corrections after the close that changed the voting rule or the votes, oldest first.
	Rewrites []Rewrite
	// Corrected is the history of corrections that were made after the vote closed, one entry each, oldest first.
	Corrected []Rewrite
	// Inquiries lists the questions that evaluators asked about this decision, oldest first.
	Inquiries []Inquiry
	// pendingCorrection is the correction in progress. It is set from DecisionCorrected until the vote closes again.
	pendingCorrection *Rewrite
	// Options lists the alternatives to choose from. It is empty for a yes/no question.
	Options []Option
	// Winners holds the ids of the adopted options, and Tied the ids of the options in an unresolved tie.
	Winners, Tied []string
	// Lot is the random tie-breaking draw (as in "drawing lots"), if the terms of the vote provide for one.
	Lot Lot
	// Ratifier names the authority that must confirm the decision, or the other body that is asked.
	Ratifier decider.Words
	// Planned is the provisional list of voters that is shown before voting opens.
	Planned []*eventv1.Elector
	// Proposal is the latest amended text. It is empty if the question was never amended.
	Proposal decider.Words
	// Amendments lists the changes to the text, oldest first.
	Amendments []Amendment
	// Round is the current step of a decision by consent, such as clarifying or amending.
	Round eventv1.Round
	// ConsentRound is the number of times that everyone was asked for consent. It is 0 before voting opens.
	ConsentRound int
	// Reworded is true if the text was amended since the last request for consent, so everyone must be asked again.
	Reworded bool
	// Electors is the current electorate. It is empty before voting opens.
	Electors []*eventv1.Elector
	// AtOpening is a snapshot of the electorate from the moment when voting opened, including who was present.
	AtOpening []*eventv1.Elector
	// Joined is the log of changes to the electorate during the vote, oldest first. It lists
	// newcomers, and electors who declared their constituency (stakeholder group).
	Joined []Joined
	// Merged lists the duplicate participant ids that were merged into another id during the vote. See merged.go.
	Merged   []Merged
	OpenedAt time.Time
	// SmallCells holds the privacy thresholds from when voting opened. A count of fewer people (a "small cell" in
	// statistics) is not published.
	SmallCells disclosure.Thresholds
	// OpenedSeq is the log sequence of the commit that opened the vote.
	OpenedSeq uint64
	// ByShownSides is true if the vote counts a person for a side only if she shows it to the group. See shownsides.go.
	ByShownSides bool
	// ShortAtOpening is true if attendance was short of the quorum when voting opened. The close is checked too.
	ShortAtOpening bool
	// ClosesAt is the deadline for ballots. It is zero if the vote has none.
	ClosesAt time.Time
	// Ballots holds each voter's last ballot, by participant id.
	Ballots map[string]Ballot
	// Advice holds the non-binding advice of the electors who were only consulted, by participant id.
	Advice map[string]Ballot
	// ReplacedBallots counts how often a ballot or advice has replaced an earlier one.
	ReplacedBallots uint32
	// Secret holds the vote totals when the individual ballots are unknown. This happens in a secret vote, and when
	// imported minutes give only totals.
	Secret *eventv1.TallyReported
	// SecretSeq is the log sequence of the commit that reported the totals of a vote without individual ballots.
	SecretSeq uint64
	// Box identifies the ballot box of a secret vote that is held in Tavolo. It is nil for other votes. See secret.go.
	Box *eventv1.Box
	// Opened is the published result of a secret vote, named after the opening of its ballot box. It is nil until the
	// ballots are counted, and for other votes.
	Opened *eventv1.BoxOpened
	// PaperCodes lists the printed codes that version 1 issued for this vote, oldest first.
	PaperCodes []PaperCode
	// Papers has one record for each anonymous voting token (digital "ballot paper") issued, oldest first. See
	// blind.go.
	Papers []TakenPaper
	// Unlocked is true once the ballot box accepts ballots with anonymous tokens. No more tokens are issued then.
	Unlocked bool
	// Sources lists the questionnaires and focus groups on this agenda item that had closed when voting opened.
	Sources []*eventv1.ConsultedSource
	// StatedOutcome is the outcome according to imported minutes, if they give one.
	StatedOutcome eventv1.Outcome
	// Claimed is the outcome of a declared consensus: someone stated that all agree, without a vote. It is 0 otherwise.
	Claimed eventv1.Outcome
	// ClaimedSeq is the log sequence of the commit in which someone claimed that the group agrees, without a vote.
	ClaimedSeq uint64
	// RecordedBy is the participant who recorded an agreement, a show of hands or an outside decision in Tavolo.
	RecordedBy string
	// ShowOfHands is true for a vote that one command recorded whole.
	ShowOfHands bool
	// AddedSides has the sides that were stated or corrected after the decision, by participant id. Electors has them too.
	AddedSides map[string]Capacity
	// SidesChanged is true if a voter is among them. Totals by side would then differ from the earlier ones by her ballot.
	SidesChanged bool
	// RaisedBySideSeqs has the log sequences at which another person replaced a stated side, and a role rose.
	RaisedBySideSeqs []uint64
	// doubleBallots are those that the count has kept after a merge. See CountedTwice.
	doubleBallots []*eventv1.DoubleBallot
	// Answers holds the members' encrypted answers about an agreement until they are counted, oldest first.
	Answers []decider.Words
	// AnswersCounted is nil until then. Both survive a correction, so that it cannot remove a denial.
	AnswersCounted    *eventv1.AgreementAnswersCounted
	AnswersCountedAt  time.Time
	AnswersCountedSeq uint64
	// AnswersUntil is when the answers are counted. Zero: when the minutes come up for approval.
	AnswersUntil time.Time
	// WrittenLater is true for an outcome that was recorded in Tavolo, but not in its meeting. See TakenInTavolo.
	WrittenLater bool
	// WrittenUpAt is when the outcome of a meeting that was written up later was first recorded, and otherwise zero.
	WrittenUpAt time.Time
	// AfterReopeningAt is when the outcome was recorded, if its meeting had been reopened by then, and otherwise zero.
	AfterReopeningAt time.Time
	// LateChanges lists the changes in the notebook after the meeting closed, oldest first.
	LateChanges []LateChange
	// Comparisons says what the corrections changed, oldest first. Those of version 1.4.0 and before have none.
	Comparisons []Comparison
	// firstSendings are the sendings that have outlasted a correction.
	firstSendings []*eventv1.FirstSending
	// InPlaceOf is the id of the outcome of the same meeting that this one replaced after the close, or empty.
	InPlaceOf string
	// CorrectedTotals says whether a correction, in the notebook or of a ballot, withholds the totals from outsiders.
	CorrectedTotals eventv1.CorrectedTotals
	// hasAnswersAsAgreement is true if members answered before a correction made the agreement something else.
	hasAnswersAsAgreement bool
	// outdatedAnswers is how many of Answers were given before a correction changed what they were about.
	outdatedAnswers int
	// Outcome, OutcomeReason and Tally are the result at the close. A later deferral does not change them; see
	// State.Final.
	Outcome       eventv1.Outcome
	OutcomeReason eventv1.OutcomeReason
	Tally         *eventv1.Tally
	ClosedAt      time.Time
	// ClosedSeq is the log sequence of the commit that closed the vote.
	ClosedSeq uint64
	// LastClosedSeq differs from ClosedSeq after a correction in the notebook, which keeps the outcome's place in the log.
	LastClosedSeq uint64
	// LastClosedRecordedAt is when that commit was stored. FirstClosedRecordedAt is the same before any correction.
	LastClosedRecordedAt, FirstClosedRecordedAt time.Time
	// Acts lists the objections and the steps in the order of the log. HistoryOf says which of the steps stand.
	Acts []Act
	// CorrectedActs lists the steps that were corrected or taken back, oldest first. They count for nothing.
	CorrectedActs []Act
	// AskedBy is the member whose request this is, or empty.
	AskedBy string
	// Disputed is true while any dispute about the minutes of this decision is open.
	Disputed bool
	// DisputedSeq is the log sequence of the commit that raised the oldest open dispute.
	DisputedSeq uint64
	// DisputedBy is the participant who raised the oldest open dispute.
	DisputedBy string
	// Dispute is the text of the oldest open dispute.
	Dispute decider.Words
	// Disputes lists all open disputes, oldest first.
	Disputes []Dispute
	// Settled lists the disputes that have ended.
	Settled []Dispute
	// Corrections is the number of times that the decision was corrected as a whole.
	Corrections int
	// CorrectedBallots lists the ballots that were corrected after the close, oldest first. See claim.go.
	CorrectedBallots []CorrectedBallot
	// CorrectedBecause is the list of reasons given for correcting the decision, as encrypted texts, oldest first.
	CorrectedBecause []decider.Words
	// Repeats is the full id of an earlier decision whose question is asked again here, or empty for a new question.
	Repeats string
	// Passages are those of joint documents that the outcome decides. If it is nil, they are all that its item has.
	Passages *eventv1.ChosenPassages
	// Stopped is true if the meeting ended while the vote was open. No more ballots are accepted.
	Stopped bool
	// CancelledAt is when the vote was cancelled, or zero.
	CancelledAt time.Time
	// CancelledSeq is the log sequence of the commit that cancelled the vote.
	CancelledSeq uint64
	// CancelledBecause is the reason that was given for cancelling the vote.
	CancelledBecause decider.Words
	// KeyLost is true if a secret vote was cancelled because the key that decrypts its ballots was lost.
	KeyLost bool
	// Removed lists the times when a vote on this decision was opened and then deleted from the minutes, oldest first.
	Removed []Removal
	// RemovedMembers lists the people who were expelled from the group shortly before voting opened.
	RemovedMembers []string
	// MinutesSeq is the log sequence of the last commit that changed this decision's entry in the meeting minutes.
	MinutesSeq uint64

	// sessionSeqAtOpening is the log sequence of the session's last commit when voting opened. It is 0 if the
	// electorate was not built from the session's attendance.
	sessionSeqAtOpening uint64
	// presenceSeq maps a participant id to the log sequence of their last arrival or departure during the vote.
	presenceSeq map[string]uint64
	// departed is true for each participant who left during the vote, according to the session or to imported minutes.
	departed map[string]bool
	// tracksPresence is true once the session or imported minutes have recorded any arrival or departure.
	tracksPresence bool
	// electorIndex maps participant ids to indexes in Electors. The newest electors may be missing from it.
	electorIndex Places
	// room is the meeting's attendance and the group's membership. It is nil in stored states; withEvents sets it.
	room *Room
	// amendedInRound is true if the text was changed in a round of a decision by consent, or during its vote.
	amendedInRound bool
	// proposalIsInternal is true if Proposal was typed into a field that then promised no publication.
	proposalIsInternal bool
	// confirmationEdits holds the changes that facilitators made to the request for the management's confirmation: who
	// answers, the due date and the link.
	confirmationEdits ConfirmationRequest
	// missedDeadline is the due date in the last DeadlineMissed event, so that each deadline is reported only once.
	missedDeadline string
	waitedLong     bool
	statedByImport bool
	// standingLastWord is the last word that Charter has from the standing rule.
	standingLastWord eventv1.LastWord
	// isImported is true if the vote comes from an import of meeting minutes.
	isImported bool
	// unnamedElectors has a placeholder elector for each voter whom imported minutes count but do not name.
	unnamedElectors []*eventv1.Elector
	// hasRevokedProxy marks members who revoked their proxy without voting. Facilitators cannot give them a new proxy.
	hasRevokedProxy map[string]bool
	// heldInTavolo is true if the vote was held live in Tavolo rather than imported. It survives corrections.
	heldInTavolo bool
	// ballotsBeforeCorrection holds, by voter, the ballots as they were before the decision was last corrected. It
	// includes only the ballots that signed-in users cast.
	ballotsBeforeCorrection map[string]Ballot
	// actsBeforeCorrection holds the acts as they were before the decision was last corrected.
	actsBeforeCorrection []Act
	// outdatedTexts lists the texts that were replaced, corrected or struck, oldest first.
	outdatedTexts []slottedText
	// hiding is nil unless the state comes from WithoutSides.
	hiding *hiding
	// secretOptionResult is the result of a secret choice among options, which cannot be recounted from Ballots.
	secretOptionResult *multichoice.Result
	// secretClosingEvent is the event that closed a secret vote. Corrections keep it, and must not change its result.
	secretClosingEvent *eventv1.VotingClosed
}

// ReportedTotals returns the totals of a vote without individual ballots, whether or not it was secret, or nil. If
// they were counted elsewhere they can be more than readers get, who get only Tally and Count.
func (s *State) ReportedTotals() *eventv1.TallyReported { return s.Secret }

// WrittenCharter returns the charter as its author wrote it, without the group's standing rule.
func (s *State) WrittenCharter() *eventv1.Charter { return s.Stated }

// DeclaredConsensus returns the outcome on which all were said to agree without a vote, or 0.
func (s *State) DeclaredConsensus() eventv1.Outcome { return s.Claimed }

// SecretResult returns what was published about a secret vote at its count, or nil.
func (s *State) SecretResult() *eventv1.BoxOpened { return s.Opened }

// ElectorateChanges returns the arrivals and the declarations of a side during the vote, oldest first.
func (s *State) ElectorateChanges() []Joined { return s.Joined }

// Removal records that someone deleted a vote from the meeting minutes after voting had opened. It is only reported.
type Removal struct {
	// At is when the vote was removed from the minutes.
	At time.Time
	// Item is the id of the agenda item from whose minutes the vote was removed.
	Item string
	// OpenedSeq is the log sequence of the vote's opening. Seq is the log sequence of its removal from the minutes.
	OpenedSeq, Seq uint64
	// Miscounted is true for a count of slips whose totals were entered wrongly.
	Miscounted bool
}

// Clone returns a copy into which events can be folded without modifying the original.
func (s *State) Clone() *State {
	clone := *s
	clone.Ballots, clone.Advice = maps.Clone(s.Ballots), maps.Clone(s.Advice)
	clone.presenceSeq, clone.departed = maps.Clone(s.presenceSeq), maps.Clone(s.departed)
	clone.Acts, clone.Amendments = slices.Clone(s.Acts), slices.Clone(s.Amendments)
	clone.Electors, clone.Joined = slices.Clone(s.Electors), slices.Clone(s.Joined)
	return &clone
}

func (s *State) isBeforeVoting() bool { return s.Phase == Posed }

func (s *State) exists() bool { return s.Phase != Unknown && s.Phase != Struck }

func hasText(t *commandv1.Text) bool { return t.GetSealed() != nil }

// Capacity is a participant's affiliation, as in "attends in the capacity of a nurse". It says which stakeholder group
// they belong to, and whether the department employs them.
type Capacity struct {
	// Constituency is the code of the participant's stakeholder group, such as "user" or "professional".
	Constituency         string
	EmployedByDepartment bool
	// SpeaksFor is set if the participant is an organisation. It lists the codes of the constituencies (stakeholder
	// groups) that the organisation represents, sorted and separated by spaces. It is empty if they are unknown.
	SpeaksFor string
	// Guest is true for a visitor without a say. Only the roll of an attendance list knows guests.
	Guest bool `json:",omitempty"`
	// Hidden is true for a person who shows the group no side. Only the roll of a vote by shown sides knows it.
	Hidden bool `json:",omitempty"`
}

// Sides returns the stakeholder groups that the participant speaks for, if the participant is an organisation.
func (c Capacity) Sides() []string { return strings.Fields(c.SpeaksFor) }

func (c Capacity) copyTo(e *eventv1.Elector) {
	e.Constituency, e.EmployedByDepartment, e.SpeaksFor = c.Constituency, c.EmployedByDepartment, c.Sides()
	e.SideHidden = c.Hidden
}

// Roll is a lookup function for a group's membership roll. It returns a participant's stakeholder group and employment
// (their Capacity), or false if they are not enrolled.
type Roll func(participant string) (Capacity, bool)

func checkEnrolled(lookUpMember Roll, participants ...string) error {
	for _, participant := range participants {
		if participant == "" {
			continue
		}
		if _, enrolled := lookUpMember(participant); !enrolled {
			return decider.Refuse("decision/not-enrolled", "participant", participant)
		}
	}
	return nil
}

func requiresAttendance(r *eventv1.Rule) bool {
	return r.GetQuorum() != nil || slices.ContainsFunc(r.GetConstituencies(), hasMinimum)
}

func hasMinimum(c *eventv1.ConstituencyRule) bool { return c.MinPresent > 0 }

func (s *State) pollAtOpening() *Poll {
	return NewPoll(s.Charter.GetRule(), s.withUnnamedVoters(s.AtOpening))
}

func (s *State) updateOpeningQuorum() {
	s.ShortAtOpening = requiresAttendance(s.Charter.GetRule()) && !s.pollAtOpening().hasEnoughPresent()
}

// Poll returns the calculator for this vote's outcome, built from its rule and its current electorate. The electorate
// includes placeholders for voters whom imported minutes count but do not name.
func (s *State) Poll() *Poll {
	poll := NewPoll(s.Charter.GetRule(), s.withUnnamedVoters(s.Electors))
	if s.ShortAtOpening {
		poll.quorate = false
	}

	for i, voter := range poll.Voters {
		_, votedOpenly := s.Ballots[voter.Participant]
		hasVoted := votedOpenly || s.votedSecretly(voter.Participant)
		if hasVoted && !voter.Here && s.departed[voter.Participant] {
			poll.addDepartedVoter(i) // a voter who left after voting still counts as present for the thresholds
		}
	}

	return poll
}

// Split splits a full decision id "a:b:c" into the initiative id "a", the session id "a:b" and the local decision id
// "c". If id has fewer than three parts, it is returned as the decision id.
func Split(id string) (initiative, session, decision string) {
	firstColon := strings.IndexByte(id, ':')
	lastColon := strings.LastIndexByte(id, ':')
	if firstColon < 0 || lastColon <= firstColon {
		return "", "", id
	}
	return id[:firstColon], id[:lastColon], id[lastColon+1:]
}

// ElectorOf returns the participant's entry in the electorate, which includes their right to vote, weight and presence.
// It returns nil if they are not in the electorate.
func (s *State) ElectorOf(participant string) *eventv1.Elector { return s.electorByID(participant) }

// electorByID returns the participant's entry in the electorate, or nil. The id may also be the placeholder for an
// unnamed voter in imported minutes.
func (s *State) electorByID(participant string) *eventv1.Elector {
	if i := s.indexOfElector(participant); i >= 0 {
		return s.Electors[i]
	}
	if IsUnnamed(participant) {
		return findElector(s.unnamedElectors, participant)
	}
	return nil
}
