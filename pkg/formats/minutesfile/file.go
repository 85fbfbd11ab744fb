// Package minutesfile reads, validates and writes minutes files (`tavolo-minutes/1`). A minutes file describes one session
// (meeting) of an initiative (working group) in YAML or JSON, in terms that the meeting's secretary would use.
//
// Parse processes a file in these steps:
//
//	bytes -> node tree with positions (read*.go) -> File, by the object codecs (keys.go, decode_*.go)
//	      -> validation (check*.go) -> File
//
// Only the record*.go files depend on the event log, which this package calls "the record". record_commands.go converts
// a File to the commands that import it, and record.go converts the folded events back to a File.
//
// A file is accepted or rejected as a whole. Every [Problem] has a stable code, a position in the file, and a message
// in Italian and English that says what to write instead. Messages and their arguments can appear in logs, so they
// never contain titles, questions, names or free text.
//
// This package does not compute the outcome of a decision or people's roles; the domain packages do.
package minutesfile

import (
	"cmp"
	"encoding/json"
	"time"
)

// Format is the only valid value of the key `format`.
const Format = "tavolo-minutes/1"

// Default values of omitted keys. [JSON] omits keys with these values.
const (
	DefaultWeight       int64 = 1
	DefaultPresent            = true
	DefaultStanding           = StandingNone // a listed person has no voting rights unless the file gives them
	DefaultRatification       = RatificationNone
	DefaultBase               = BaseCast     // a majority is measured against the votes for and against
	DefaultTie                = TieStatusQuo // a tie rejects the proposal; see ruleDefaults for exceptions
)

// Limits of the reader. Files beyond them are refused.
const (
	MaxBytes    = 2 << 20       // a meeting with 100 outcomes has 133 kB
	MaxDepth    = 24            // nesting depth of objects and lists; the format needs 9
	MaxValues   = 100_000       // objects, lists and scalars in a file; 20 times the largest known session
	MaxEntries  = 300           // items in a file, and likewise decisions; importing 1,000 votes at once takes 400 MB
	MaxNumber   = 1_000_000_000 // maximum of any whole number (weights, seconds, votes), so that sums fit int64
	MaxIDLength = 64
	MaxProblems = 20
	MaxUnnamed  = 10_000 // largest head count of people who are not listed by id
)

// File has the minutes of one session.
type File struct {
	Format string `json:"format"`
	// Version is set in an export of today's record. See VersionOf.
	Version      string        `json:"version,omitempty"`
	Department   Department    `json:"department"`
	Initiative   Initiative    `json:"initiative"`
	Session      Session       `json:"session"`
	Participants []Participant `json:"participants"`
	Items        []Item        `json:"items"`
	// Refused are the proposed items that were rejected for the agenda, during the session or its preparation. They
	// have no contributions and no decisions.
	Refused []Item `json:"refused_items,omitempty"`
	// OpeningNotes and ClosingNotes are the paragraphs before and after all items.
	OpeningNotes []string `json:"opening_notes,omitempty"`
	ClosingNotes []string `json:"closing_notes,omitempty"`

	// root is the syntax tree, which Place uses to find positions. It is nil if the File did not come from Parse.
	root *node
	// name is the one that was given to Parse.
	name string

	remarks, contradictions Problems
}

// Remarks says how Parse read the file, and which parts have less effect than its author may expect. It returns at
// most MaxProblems.
func (f *File) Remarks() Problems { return f.remarks }

// Contradictions returns the places at which the file can be read, but says two things, such as an agreement that was
// rejected. An import refuses such a file, while an audit or a preview goes on. It returns at most MaxProblems.
func (f *File) Contradictions() Problems { return f.contradictions }

// MarshalJSON encodes f as a JSON minutes file. Unlike JSON, it includes default values. The required lists are
// written even if they are empty.
func (f File) MarshalJSON() ([]byte, error) {
	type plain File
	if f.Participants == nil {
		f.Participants = []Participant{}
	}
	if f.Items == nil {
		f.Items = []Item{}
	}

	return json.Marshal(plain(f))
}

// MarshalJSON writes the session. If only its date is known, the opening and closing times are written as dates.
func (s Session) MarshalJSON() ([]byte, error) {
	type plain Session
	if !s.WholeDay {
		return json.Marshal(plain(s))
	}

	closingDay := ""
	if !s.ClosedAt.IsZero() {
		closingDay = formatDay(s.ClosedAt)
	}

	return json.Marshal(struct {
		plain
		OpenedAt string `json:"opened_at"`
		ClosedAt string `json:"closed_at,omitempty"`
	}{plain: plain(s), OpenedAt: formatDay(s.OpenedAt), ClosedAt: closingDay})
}

// MarshalJSON writes the participant, adding `"present": false` for an unexcused absence.
func (p Participant) MarshalJSON() ([]byte, error) {
	type plain Participant
	if !p.isAbsentUnexcused() {
		return json.Marshal(plain(p))
	}

	return json.Marshal(struct {
		plain
		Present bool `json:"present"`
	}{plain: plain(p), Present: false})
}

func (p Participant) isAbsentUnexcused() bool { return p.Absent && !p.Excused }

// MarshalJSON writes the act (a step that followed a vote). If only its date is known, At is written as a date.
func (a Act) MarshalJSON() ([]byte, error) {
	type plain Act
	if !a.WholeDay {
		return json.Marshal(plain(a))
	}

	return json.Marshal(struct {
		plain
		At string `json:"at"`
	}{plain: plain(a), At: formatDay(a.At)})
}

// MarshalJSON writes an object with the number of people in each constituency (stakeholder group). If nobody's
// constituency is known, it writes just the total.
func (h HeadCount) MarshalJSON() ([]byte, error) {
	if total, found := h[unknownConstituency]; found && len(h) == 1 {
		return json.Marshal(total)
	}
	return json.Marshal(h.withFileKeys())
}

func (h HeadCount) withFileKeys() map[Constituency]int64 {
	peopleByKey := map[Constituency]int64{}
	for code, people := range h {
		peopleByKey[cmp.Or(code, undeclaredKey)] = people
	}
	return peopleByKey
}

func (h *HeadCount) count(code Constituency) int64 {
	if h == nil {
		return 0
	}
	return (*h)[code]
}

func (h *HeadCount) sum() (people int64) {
	for _, n := range headCountMap(h) {
		people += int64(n)
	}
	return people
}

// Department is the mental health department that runs the initiative. Its ID is the globally unique id of its
// workspace.
type Department struct {
	ID     string `json:"id"`
	Name   string `json:"name,omitempty"`
	Region string `json:"region,omitempty"`
}

// Initiative is the working group or project that holds the session.
type Initiative struct {
	ID    string `json:"id"`
	Title string `json:"title,omitempty"`
	Scope Scope  `json:"scope,omitempty"` // "" = not stated
	Area  Area   `json:"area,omitempty"`  // only with ScopeArea
	Stage Stage  `json:"stage,omitempty"` // "" = not stated
	// StandingRule is the group's default voting rule, for decisions that have no rule of their own. It is nil if the
	// file gives none.
	StandingRule *StandingRule `json:"standing_rule,omitempty"`
}

// Session is one meeting. Its times keep the UTC offset that the file gives.
type Session struct {
	ID       string      `json:"id"`
	Title    string      `json:"title,omitempty"`
	Kind     SessionKind `json:"kind,omitempty"` // "" = not stated
	OpenedAt time.Time   `json:"opened_at"`
	ClosedAt time.Time   `json:"closed_at,omitzero"` // zero = not stated; never before OpenedAt
	Place    string      `json:"place,omitempty"`    // a room, an address or a link
	// PresentCount counts only the anonymous attendees. They are in addition to the people in File.Participants.
	PresentCount *HeadCount `json:"present_count,omitempty"`
	// WholeDay is true if only the date of the meeting is known. OpenedAt and ClosedAt are then noon in Italy, and are
	// written as dates.
	WholeDay bool `json:"-"`
}

// HeadCount is a number of unnamed people for each constituency (stakeholder group, such as service users). The key ""
// is for people whose constituency is unknown.
type HeadCount map[Constituency]int64

// unknownConstituency is the key in a HeadCount for the people whose stakeholder group is not known.
const unknownConstituency Constituency = ""

// Participant is a person or an organisation that takes part in the initiative. ID is a short pseudonym such as "u1".
type Participant struct {
	ID string `json:"id"`
	// Constituency is the participant's stakeholder group. It is empty if the participant did not declare one.
	Constituency Constituency `json:"constituency,omitempty"`
	// Name is the real name. It is stored only in the key store, never in events or logs.
	Name                 string `json:"name,omitempty"`
	EmployedByDepartment bool   `json:"employed_by_department,omitempty"`
	// NotEmployed is true if the file says "employed_by_department: false". Without the key, an import keeps what the
	// record has.
	NotEmployed bool `json:"-"`
	// Appointed lists the offices that the participant held in the session, such as chair or secretary.
	Appointed []Office `json:"appointed,omitempty"`
	// Body is the organisation type, such as "association", if the participant is an organisation. It is empty for a
	// person.
	Body Body `json:"body,omitempty"`
	// SpeaksFor lists the constituencies that an organisation represents.
	SpeaksFor []Constituency `json:"speaks_for,omitempty"`
	// Guest is true for a visitor, who is no member and has no say.
	Guest bool `json:"guest,omitempty"`
	// Absent is true if the participant was expected and did not come.
	Absent bool `json:"-"`
	// Excused is true if the participant announced the absence. It implies Absent.
	Excused bool `json:"excused,omitempty"`
	// From is when the participant arrived late. It is zero if they attended from the start.
	From time.Time `json:"from,omitzero"`
	// Until is when the participant left early. It is zero if they stayed until the end.
	Until time.Time `json:"until,omitzero"`
}

// Item is an agenda item. It keeps its id in later sessions.
type Item struct {
	ID    string `json:"id"`
	Title string `json:"title,omitempty"`
	// ProposedBy is the id of the participant who proposed the item.
	ProposedBy string `json:"proposed_by,omitempty"`
	// EarlierTitles are the item's previous titles, oldest first.
	EarlierTitles []string `json:"earlier_titles,omitempty"`
	// RefusedBecause is the reason why the item was rejected for the agenda. It is kept even if the item was admitted
	// later.
	RefusedBecause string `json:"refused_because,omitempty"`
	// AdmittedBecause is the reason why the item was admitted to the agenda.
	AdmittedBecause string     `json:"admitted_because,omitempty"`
	Documents       []Document `json:"documents,omitempty"`
	// Sources are the questionnaires and focus groups that collected opinions on the item before it was decided.
	Sources []Source `json:"sources,omitempty"`
	// Notes has one entry for each paragraph. In an export, "[…]" stands for what its owner does not want shown.
	Notes []string `json:"notes,omitempty"`
	// Postponed is true if the group will talk about the item again.
	Postponed     bool           `json:"postponed,omitempty"`
	Contributions []Contribution `json:"contributions,omitempty"`
	// Decisions holds the value of the key `decision` (a single decision) or `decisions` (a list); see DecisionPath.
	Decisions []Decision `json:"decisions,omitempty"`
}

// Contribution is one spoken or written contribution to an item.
type Contribution struct {
	// By is the id of the participant who spoke or wrote.
	By   string           `json:"by"`
	Kind ContributionKind `json:"kind"`
	// Seconds is the speaking time, or 0 if it was not measured.
	Seconds int64  `json:"seconds,omitempty"`
	Text    string `json:"text,omitempty"`
	// Answers is a "reply to" reference: the 1-based number of an earlier contribution on the same agenda item. It is 0
	// if this contribution is not a reply.
	Answers int64 `json:"answers,omitempty"`
	// Reply is the verdict on the earlier contribution that is being replied to: accepted, partly accepted or refused.
	Reply Reply `json:"reply,omitempty"`
}

// Decision is one question with its electorate, its rule, the votes and what followed.
type Decision struct {
	ID       string `json:"id"` // unique within the session
	Question string `json:"question,omitempty"`
	// MemberRequest is true if one member asked, and the group was not asked. Charter then only says who is asked.
	MemberRequest bool `json:"member_request,omitempty"`
	// AskedBy is the id of that member, if it is known.
	AskedBy string `json:"asked_by,omitempty"`
	// Sources lists the ids of the questionnaires and focus groups that informed the decision. These are the ones that
	// closed before voting opened. Nil means all sources of the agenda item.
	Sources *[]string `json:"sources,omitempty"`
	// Options are the alternatives that people could choose; empty for a yes/no question.
	Options []Option `json:"options,omitempty"`
	// Amendments are the successive texts of the proposal, oldest first. The vote was on the last text. If the list is
	// empty, Question is the whole proposal.
	Amendments []Amendment `json:"amendments,omitempty"`
	Charter    *Charter    `json:"charter,omitempty"` // nil = no rules were set before the vote
	// Electorate lists the people who could vote or were consulted, with their ballots.
	Electorate []Elector `json:"electorate,omitempty"`
	// PresentCount counts only the anonymous voters, in addition to the people in Electorate. It is valid only with a
	// Tally or a StatedOutcome, never with individual ballots.
	PresentCount *HeadCount `json:"present_count,omitempty"`
	// Tally has the totals of a secret vote, or of an open vote whose individual ballots are unknown.
	Tally *Tally `json:"tally,omitempty"`
	// TallyByConstituency has the subtotals of Tally. Some constituencies may be missing.
	TallyByConstituency map[Constituency]Tally `json:"tally_by_constituency,omitempty"`
	ClaimedConsensus    bool                   `json:"claimed_consensus,omitempty"` // the minutes say "by consensus"
	// ClaimedOutcome is the result that the minutes report for a decision by consensus. It is empty for a vote.
	ClaimedOutcome Outcome `json:"claimed_outcome,omitempty"`
	// StatedOutcome is the outcome as written in the minutes, which can differ from the outcome computed from the
	// votes.
	StatedOutcome Outcome `json:"stated_outcome,omitempty"`
	// Lot describes how a tie was broken by a random draw. It is valid only if the voting rule has TieLot.
	Lot *Lot `json:"lot,omitempty"`
	// Acts are the events in the decision's history other than ballots, such as objections and the implementation.
	Acts []Act `json:"acts,omitempty"`
	// Disputes are the complaints that the minutes of this decision are wrong, oldest first. An import records them
	// only if the decision is new. It never changes recorded disputes.
	Disputes []Dispute `json:"disputes,omitempty"`
	// CorrectedBecause lists why this decision was corrected, oldest reason first. If the file has reasons that are not
	// yet in the event log, an import records them with its correction.
	CorrectedBecause []string `json:"corrected_because,omitempty"`
}

// Charter is the procedure of a decision as agreed before the vote: the voting rule, secrecy and ratification.
type Charter struct {
	Rule         *Rule        `json:"rule,omitempty"`         // nil = no rule was recorded
	Ratification Ratification `json:"ratification,omitempty"` // "" = none
	Secret       bool         `json:"secret,omitempty"`       // a secret ballot: individual votes are not recorded
	Ratifier     string       `json:"ratifier,omitempty"`     // who ratifies, as free text; only with a Ratification
	// Confirmer is the id of the participant who confirms or rejects the result on behalf of the ratifier.
	Confirmer string `json:"confirmer,omitempty"`
	// ConfirmWithinDays is the Confirmer's deadline in days after the vote closes, or 0 if there is none.
	ConfirmWithinDays int64 `json:"confirm_within_days,omitempty"`
	// ConfirmFromSending makes these days count from the sending of the request.
	ConfirmFromSending bool `json:"confirm_from_sending,omitempty"`
	// PrecommittedBy is the id of a participant who promised before the vote to follow its result.
	PrecommittedBy string `json:"precommitted_by,omitempty"`
	// Electorate says who is entitled to vote. If it is empty, no such rule was recorded, and the voters are those in
	// Decision.Electorate.
	Electorate ElectorateRule `json:"electorate,omitempty"`
	// OnlyAdvises is true if the outcome is advice that binds no one.
	OnlyAdvises bool `json:"only_advises,omitempty"`
	// ToOtherBody is true if the advice goes to the body that Ratifier names, and not to the management.
	ToOtherBody bool `json:"to_other_body,omitempty"`
	// OpenQuestion is true if the group asks a question, which ends with "answered".
	OpenQuestion bool `json:"open_question,omitempty"`
	// Followed says whether an outside decision followed the group that was heard. It is empty if that is not known.
	Followed Followed `json:"followed,omitempty"`
	// Matter is empty if the minutes do not state it, so that figures assume it.
	Matter Matter `json:"matter,omitempty"`
}

// Rule determines when a proposal is adopted. Parse fills in the default values for the voting method, so a rule that
// spells out the defaults equals a rule that omits them.
type Rule struct {
	Method Method `json:"method"`
	// Threshold is the support that a proposal needs. With MethodMajority it defaults to a simple majority. With
	// MethodConstituencies it is an optional extra threshold for all votes together.
	Threshold Threshold `json:"threshold,omitzero"`
	// Base is the denominator of the threshold: the votes cast, the voters present or all voters. It is empty if the
	// method needs no base and the file gives none.
	Base Base `json:"base,omitempty"`
	// Tie says how a tie is resolved.
	Tie Tie `json:"tie,omitempty"`
	// Chair is the id of the voter who breaks ties. It is set only with TieChair.
	Chair string `json:"chair,omitempty"`
	// Holder is the sole decider: the id of the voter who decides alone. It is set only with MethodSole.
	Holder string `json:"holder,omitempty"`
	// Constituencies holds one condition per stakeholder group, such as "a majority of the service users". With
	// MethodConstituencies, a proposal must meet all of them.
	Constituencies []ConstituencyRule `json:"constituencies,omitempty"`
	Quorum         *Quorum            `json:"quorum,omitempty"`
	Veto           []string           `json:"veto,omitempty"`         // voters whose vote against rejects the proposal
	RequiresFor    []string           `json:"requires_for,omitempty"` // ids of the voters who must vote yes
	// MinMembersFor is the minimum number of yes-voters, regardless of their weights. Zero means no minimum.
	MinMembersFor int64 `json:"min_members_for,omitempty"`
	// Requires lists the constituencies (stakeholder groups) that must support an option in approval voting. At least
	// half of each listed constituency must approve the option.
	Requires []Constituency `json:"requires,omitempty"`
	// MinSupport is the share of the cast ballots that an option needs to win a choice among options. Zero means no
	// minimum.
	MinSupport Fraction `json:"min_support,omitzero"`
	// Dots is the number of dots (points) that each voter distributes among the options with MethodDots.
	Dots int64 `json:"dots,omitempty"`
	// Most is the per-option limit in dot voting: how many points a voter may give one option. It defaults to Dots.
	Most int64 `json:"most,omitempty"`
	// Count names the algorithm that tallies ranked ballots. It defaults to Schulze for one winner and STV for several.
	Count Counting `json:"count,omitempty"`
	// Places is the number of winners in a choice among options. Zero means one.
	Places int64 `json:"places,omitempty"`
	// SecondCall holds the settings for a repeat vote with a lower quorum, in case too few voters attend. Nil means
	// that the vote cannot be repeated.
	SecondCall *SecondCall `json:"second_call,omitempty"`
	// Call is the voting attempt. It is empty for a first vote, and CallSecond for a repeat after a missed quorum.
	Call Call `json:"call,omitempty"`
	// ByManagement is true if the management decided. It is set only with MethodElsewhere.
	ByManagement bool `json:"by_management,omitempty"`
}

// SecondCall holds the settings for a repeat vote. If a vote misses its quorum, bylaws often allow a "second call" with
// a lower quorum.
type SecondCall struct {
	Quorum       *Quorum `json:"quorum,omitempty"`        // the lower quorum for the repeat vote; nil = no quorum
	AfterMinutes int64   `json:"after_minutes,omitempty"` // minimum wait after the first vote
}

// ConstituencyRule is a condition that the voters of one or more constituencies have to meet together.
type ConstituencyRule struct {
	// Of lists the stakeholder groups that the condition covers, as in "a majority of users". Their votes are pooled.
	Of        []Constituency `json:"of"`
	Threshold Threshold      `json:"threshold,omitzero"`
	Base      Base           `json:"base,omitempty"`
	// MinPresent is how many voters from the covered groups must attend, regardless of weights. Zero means no minimum.
	MinPresent int64 `json:"min_present,omitempty"`
}

// Quorum is the number of voters who must be present for a decision to be valid. At most one of Fraction and Count is
// set.
type Quorum struct {
	// Fraction is the share of the voters who must be present, or zero if it is not used.
	Fraction Fraction `json:"fraction,omitzero"`
	// Count is the number of voters who must be present, or 0 if it is not used.
	Count int64 `json:"count,omitempty"`
	// Constituencies has the minimum number of voters present for each listed constituency.
	Constituencies map[Constituency]int64 `json:"constituencies,omitempty"`
	// ByWeight is true if Fraction and Count refer to the number of votes held instead of the number of people.
	ByWeight bool `json:"by_weight,omitempty"`
}

// Elector is one person in the electorate of a decision, with that person's voting rights and ballot.
type Elector struct {
	Participant string `json:"participant"`
	// Standing is the level of voting rights, for example "binding_vote" or "consulted". Empty means no rights.
	Standing Standing `json:"standing,omitempty"`
	// Weight is the number of votes that the person holds, from 1 to MaxNumber.
	Weight int64 `json:"weight"`
	// Mandate is the name of a voting instruction that binds this person. People with the same mandate vote as a bloc.
	Mandate string `json:"mandate,omitempty"`
	Proxy   *Proxy `json:"proxy,omitempty"`  // set if they gave their vote to another person
	Ballot  Choice `json:"ballot,omitempty"` // "" = none recorded
	Present bool   `json:"present"`
	// Recused is true if the person stood aside from the vote, for example because of a conflict of interest.
	Recused bool `json:"recused,omitempty"`
	// SideHidden is true if the rule counted the person for no side, because she showed the group none.
	SideHidden bool `json:"side_hidden,omitempty"`
	// Advice is the non-binding opinion of a person with StandingConsulted.
	Advice Choice `json:"advice,omitempty"`
	// Cast is true if the person cast a secret ballot. The ballot's content is not recorded.
	Cast bool `json:"cast,omitempty"`
	// BallotBy says who entered the ballot. It is empty if that is unknown.
	BallotBy BallotBy `json:"ballot_by,omitempty"`
	// Choices holds the options that the person picked. If the person is only consulted, they count as advice.
	Choices *Choices `json:"choices,omitempty"`
	// Ranking replaces Choices with MethodRanked.
	Ranking *Ranking `json:"ranking,omitempty"`
	Late    bool     `json:"late,omitempty"` // arrived after voting had opened
	Left    bool     `json:"left,omitempty"` // left before voting closed; the ballot still counts
}

// Proxy is the delegation of a vote to another participant.
type Proxy struct {
	// To is the id of the participant who casts the vote.
	To string `json:"to"`
	// Instructed is true if the proxy holder was told how to vote.
	Instructed bool `json:"instructed,omitempty"`
}

// Tally has the totals of a vote whose individual ballots are unknown. It counts weighted votes, not people.
type Tally struct {
	For     int64 `json:"for"`
	Against int64 `json:"against"`
	Abstain int64 `json:"abstain,omitempty"`
	// AbstainUnknown is set if the minutes do not state the abstentions. Abstain is then 0.
	AbstainUnknown bool `json:"abstain_unknown,omitempty"`
}

// Sum returns the sum of all votes.
func (t Tally) Sum() int64 { return t.For + t.Against + t.Abstain }

// Electorate is a reserved participant id that stands for all voters together. Act.By has this value if the voters
// jointly reversed a decision or dismissed an objection.
const Electorate = "electorate"

// Act is a step that followed a decision, such as an objection, a ratification or the implementation. It may take place
// in the session or later. check_act.go lists the keys that each kind of act allows.
type Act struct {
	Kind     ActKind `json:"kind"`
	By       string  `json:"by,omitempty"` // id of the participant who acted, or Electorate for all voters
	Objector string  `json:"objector,omitempty"`
	// AllowedByRule is true if the person who dismissed an objection was entitled to do so by the voting rule.
	AllowedByRule bool `json:"allowed_by_rule,omitempty"`
	// SameAsOutcome is true if the ratifying authority agreed with the vote. It is nil unless this is its ruling.
	SameAsOutcome *bool `json:"same_as_outcome,omitempty"`
	// InPart is true if the ruling grants a request only in part.
	InPart bool `json:"in_part,omitempty"`
	// Owner is the id of the participant who is responsible for the implementation.
	Owner string `json:"owner,omitempty"`
	// Due is the deadline for carrying out the decision, if this event sets one.
	Due      Deadline  `json:"due,omitzero"`
	At       time.Time `json:"at,omitzero"` // zero = not stated; never before the session was opened
	WholeDay bool      `json:"-"`           // only the day of At is known
	Reason   string    `json:"reason,omitempty"`
	// FromTasks marks in an export what follows from the decision's tasks. It is ignored where the tasks are recorded.
	FromTasks bool `json:"from_tasks,omitempty"`
	// WrittenAt is when a step was written. Of such a step and the acts before it, the latest stands.
	WrittenAt time.Time `json:"written_at,omitzero"`
}
