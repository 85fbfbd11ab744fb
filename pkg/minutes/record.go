package minutes

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/domain/workspace"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Conversion of the record to a minutes file, for exports and for the comparison with an imported file.

// Record has the folded state of one session and its initiative.
type Record struct {
	WorkspaceID  string
	Workspace    *workspace.State
	InitiativeID string
	Initiative   *initiative.State
	// SessionID is the session's own id. Session is nil if the session was never recorded.
	SessionID string
	Session   *session.State
	// Items are all items of the initiative with their full ids, in the order in which they were proposed.
	Items []ItemRecord
	// Decisions are the session's decisions with their full ids.
	Decisions []DecisionRecord
	// Sources are the closed sources that were held in Tavolo, by the full id of their item.
	Sources map[string][]SourceRecord
	// Decided are the full ids of all decisions of the initiative.
	Decided []string
	// KnownAs maps pseudonyms to the short ids that a file uses, for people whose recorded short id was erased.
	KnownAs map[string]string
}

// ItemRecord is an item with its full id.
type ItemRecord struct {
	ID string
	*item.State
}

// DecisionRecord is a decision with its full id.
type DecisionRecord struct {
	ID string
	*decision.State
}

// Open returns the decrypted text, or "" if there is none or it was erased.
type Open func(decider.Words) string

// Recorded returns the recorded content in the form that Steps needs.
func (r *Record) Recorded(open Open) *Recorded {
	recorded := &Recorded{Members: map[string]Member{}, Items: map[string]Item{}, Frozen: map[string]map[string]Member{}}
	if r.Workspace != nil && r.Workspace.Founded {
		recorded.Department = &Department{ID: r.WorkspaceID, Name: open(r.Workspace.Name), Region: r.Workspace.Region}
		recorded.regionAt = func(at time.Time) string { return r.Workspace.At(at).Region }
	}

	if r.Initiative == nil || !r.Initiative.Opened {
		return recorded
	}

	initiative := r.initiative(open)
	recorded.Initiative = &initiative
	recorded.StandingRules = r.standingRules(open)
	recorded.Decided = r.Decided

	shortIDs := r.shortIDs(open)
	for _, member := range r.Initiative.Members {
		recorded.Members[shortIDs[member.Participant]] = Member{
			member.Participant, open(member.Name), Constituency(member.Constituency), member.EmployedByDepartment,
			Body(member.Body), constituencyList(member.SpeaksFor),
		}
	}

	if r.Session != nil && r.Session.Phase != session.Unknown {
		// A comparison needs all names and words.
		recorded.Session = r.file(open, true, func(string, string) bool { return false })
	}

	for _, item := range r.Items {
		recorded.Items[ownID(item.ID)] = Item{
			ID: ownID(item.ID), Title: open(item.Title), ProposedBy: shortIDs[item.ProposedBy],
			Documents: exportDocuments(item.State, shortIDs, open),
		}
		r.addFixedParts(recorded, item)
	}

	for _, d := range r.Decisions {
		recorded.addDecision(d, shortIDs)
	}

	return recorded
}

// addFixedParts lists the sources and the words of an item that an import must not change.
func (r *Record) addFixedParts(recorded *Recorded, item ItemRecord) {
	id := ownID(item.ID)
	for _, source := range r.fixedSources(item, recorded.Session) {
		appendToMap(&recorded.FixedSources, id, source)
	}

	for i, c := range item.In(r.fullSessionID()) {
		if c.Withdrawn || c.Hidden || r.Initiative.Refuses(c.By, initiative.WordsInMinutes) {
			appendToMap(&recorded.Unsaid, id, i)
		} else if c.Corrections > 0 {
			appendToMap(&recorded.Mended, id, i)
		}
	}
}

// appendToMap appends a value to the list of a key, and creates the map if it is nil.
func appendToMap[V any](lists *map[string][]V, key string, value V) {
	if *lists == nil {
		*lists = map[string][]V{}
	}
	(*lists)[key] = append((*lists)[key], value)
}

// addDecision notes the capacities of a decision's electors, where it was held, and whether it is finished.
func (r *Recorded) addDecision(d DecisionRecord, shortIDs map[string]string) {
	id := ownID(d.ID)
	r.Frozen[id] = map[string]Member{}
	for _, elector := range d.Electors {
		r.Frozen[id][shortIDs[elector.Participant]] = Member{
			Participant: elector.Participant, Constituency: Constituency(elector.Constituency),
			EmployedByDepartment: elector.EmployedByDepartment, SpeaksFor: toConstituencies(elector.SpeaksFor),
		}
	}

	if d.HeldHere() {
		r.HeldHere = append(r.HeldHere, id)
	}
	if d.Phase == decision.Posed || d.Phase == decision.Open || d.Phase == decision.Cancelled {
		r.Unfinished = append(r.Unfinished, id)
	}
}

func (r *Record) fullSessionID() string { return r.InitiativeID + ":" + r.SessionID }

func ownID(id string) string { return id[strings.LastIndexByte(id, ':')+1:] }

func (r *Record) initiative(open Open) Initiative {
	return Initiative{
		ID: r.InitiativeID, Title: open(r.Initiative.Title), Scope: Scope(Word(r.Initiative.Scope)),
		Area: Area(Word(r.Initiative.Area)), Stage: Stage(Word(r.Initiative.Stage)),
	}
}

// shortIDs maps every pseudonym to its short id. It uses the pseudonym if the short id was erased.
func (r *Record) shortIDs(open Open) map[string]string {
	texts := make([]string, len(r.Initiative.Members))
	for i, m := range r.Initiative.Members {
		texts[i] = cmp.Or(open(m.Ref), r.KnownAs[m.Participant], m.Participant)
	}

	shortIDs, ids := map[string]string{"": ""}, toIDs(texts)
	for i, m := range r.Initiative.Members {
		shortIDs[m.Participant] = ids[texts[i]]
	}

	return shortIDs
}

// File returns the session as a minutes file. Times are in UTC. It omits struck decisions, and the names and words
// of people who refused to have them in the minutes. Their short ids and speaking times stay, because roles depend
// on them. It also omits decisions that are not closed: their ballots are not public yet, and readers would take
// them for decided.
func (r *Record) File(open Open) *File {
	return r.file(open, false, func(participant, consent string) bool {
		return consent == initiative.NameInMinutes && r.Initiative.MinutesWithoutNames ||
			r.Initiative.Refuses(participant, consent)
	})
}

// isIncluded reports whether a file includes a decision. A comparison also includes the decisions
// that are not closed.
func (d DecisionRecord) isIncluded(forComparison bool) bool {
	return d.Phase == decision.Closed || forComparison && d.Phase != decision.Struck
}

// absentSeats returns seats for members who did not take part in the session but appear in the file: absent voters and
// people who gave a proxy, who reversed or implement a decision, who proposed an item, or who contributed from
// outside the room.
func (r *Record) absentSeats(forComparison bool) []session.Seat {
	mentioned, disputants := map[string]bool{}, map[string]bool{}
	for _, item := range r.Items {
		if !slices.Contains(r.Session.Items, item.ID) {
			continue
		}
		mentioned[item.ProposedBy] = true
		for _, c := range item.In(r.fullSessionID()) {
			mentioned[c.By] = true
		}
	}

	for _, d := range r.Decisions {
		if !d.isIncluded(forComparison) {
			continue
		}

		mentioned[d.Charter.GetPrecommittedBy()], mentioned[d.Charter.GetImplementer()] = true, true
		for _, e := range append(slices.Clone(d.Electors), d.Planned...) {
			mentioned[e.Participant], mentioned[e.Proxy.GetTo()] = true, true
		}

		for _, a := range d.Acts {
			mentioned[a.By], mentioned[a.Owner], mentioned[a.Objector] = true, true, true
		}

		for _, dispute := range slices.Concat(d.Settled, d.Disputes) {
			disputants[dispute.By] = true
		}
	}

	for _, s := range r.peopleWithSeat() {
		delete(mentioned, s.Participant)
		delete(disputants, s.Participant)
	}

	var seats []session.Seat
	for _, m := range r.Initiative.Members {
		if mentioned[m.Participant] || disputants[m.Participant] { // people who only contest the minutes count as absent
			seats = append(seats, session.Seat{
				Participant: m.Participant, Capacity: m.Capacity(), Absent: !mentioned[m.Participant],
			})
		}
	}

	return seats
}

// peopleWithSeat lists the people with a seat. It omits seats that were merged into another one.
func (r *Record) peopleWithSeat() []session.Seat {
	return slices.DeleteFunc(slices.Clone(r.Session.Seats), func(s session.Seat) bool { return s.MergedInto != "" })
}

// consentRefused reports whether a participant refused a consent.
type consentRefused func(participant, consent string) bool

// file returns the complete session without what people refused. Except for a comparison, it also omits decisions that
// are not closed.
func (r *Record) file(open Open, forComparison bool, refused consentRefused) *File {
	shortIDs := r.shortIDs(open)
	f := &File{
		Format:     Format,
		Department: Department{ID: r.WorkspaceID, Name: open(r.Workspace.Name), Region: r.Workspace.Region},
		Initiative: r.initiative(open),
		Session: Session{
			ID: r.SessionID, Title: open(r.Session.Title), Kind: SessionKind(Word(r.Session.Kind)),
			OpenedAt: r.Session.OpenedAt, ClosedAt: r.Session.ClosedAt, WholeDay: r.Session.WholeDay,
			Place: open(r.Session.Place), PresentCount: exportHeadCount(r.Session.Unnamed),
		},
		Participants: r.participants(append(r.peopleWithSeat(), r.absentSeats(forComparison)...), shortIDs, open, refused),
	}
	if f.Session.OpenedAt.IsZero() {
		f.Session.OpenedAt = r.Session.StartsAt
	}

	standingRule := r.commonStandingRule(forComparison)
	if standingRule != nil && !forComparison {
		f.Initiative.StandingRule = new(exportStandingRule(standingRule, open))
	}

	for _, id := range r.Session.Items {
		index := slices.IndexFunc(r.Items, func(item ItemRecord) bool { return item.ID == id })
		if index < 0 {
			continue
		}

		item := exportItem(r.Items[index], shortIDs, open)
		item.Contributions = exportContributions(r.Items[index].In(r.fullSessionID()), shortIDs, open, refused)

		decisions := r.decisionsOnItem(id, forComparison)
		for _, d := range decisions {
			exported := exportDecision(d, shortIDs, open, f.end())
			if forComparison || standingRule != nil {
				exported.Charter = exportCharter(d.Stated, shortIDs)
			}
			if exported.Charter != nil && exported.Charter.Ratification != RatificationNone {
				exported.Charter.Ratifier = open(d.Ratifier)
			}
			item.Decisions = append(item.Decisions, exported)
		}

		f.Items = append(f.Items, item)
		r.addSources(f, r.Items[index], decisions, shortIDs, open)
	}

	for _, item := range r.refusedItems() {
		f.Refused = append(f.Refused, exportItem(item, shortIDs, open))
	}

	f.markVotersPresent()
	f.removeOutsiders()

	return f
}

// participants converts seats to the participants of a file.
func (r *Record) participants(
	seats []session.Seat, shortIDs map[string]string, open Open, refused consentRefused,
) (participants []Participant) {
	names, bodies := map[string]decider.Words{}, map[string]Body{}
	for _, member := range r.Initiative.Members {
		names[member.Participant] = member.Name
		bodies[member.Participant] = Body(member.Body)
	}

	for _, seat := range seats {
		participant := Participant{
			ID: shortIDs[seat.Participant], Constituency: Constituency(seat.Constituency),
			EmployedByDepartment: seat.EmployedByDepartment, Body: bodies[seat.Participant],
			SpeaksFor: constituencyList(seat.SpeaksFor),
			Absent:    seat.Absent, Excused: seat.Excused, From: seat.CameAt, Until: seat.LeftAt,
		}
		if !refused(seat.Participant, initiative.NameInMinutes) {
			participant.Name = open(names[seat.Participant])
		}
		for _, office := range seat.Offices {
			participant.Appointed = append(participant.Appointed, Office(Word(office)))
		}

		participants = append(participants, participant)
	}

	return participants
}

// decisionsOnItem returns the decisions on an item that a file includes, in the order in which they were posed.
func (r *Record) decisionsOnItem(itemID string, forComparison bool) []DecisionRecord {
	decisions := slices.DeleteFunc(slices.Clone(r.Decisions), func(d DecisionRecord) bool {
		return !d.isIncluded(forComparison) || d.Item != itemID
	})
	slices.SortFunc(decisions, func(a, b DecisionRecord) int {
		return cmp.Or(cmp.Compare(a.FirstSeq, b.FirstSeq), cmp.Compare(a.ID, b.ID))
	})

	return decisions
}

func exportContributions(
	recorded []item.Contribution, shortIDs map[string]string, open Open, refused consentRefused,
) (contributions []Contribution) {
	for i, c := range recorded {
		contribution := Contribution{
			By: shortIDs[c.By], Kind: ContributionKind(Word(c.Kind)), Seconds: int64(c.Seconds),
			Answers: answeredNumber(recorded[:i], c), Reply: Reply(Word(c.Reply)),
		}
		if !refused(c.By, initiative.WordsInMinutes) {
			contribution.Text = open(c.Words)
		}
		contributions = append(contributions, contribution)
	}

	return contributions
}

// markVotersPresent marks participants as present if they were present for a vote, because in a file a person is either
// present or absent.
func (f *File) markVotersPresent() {
	present := map[string]bool{}
	for _, item := range f.Items {
		for _, d := range item.Decisions {
			for _, e := range d.Electorate {
				present[e.Participant] = present[e.Participant] || e.Present
			}
		}
	}

	for i := range f.Participants {
		if present[f.Participants[i].ID] {
			f.Participants[i].Absent, f.Participants[i].Excused = false, false
		}
	}
}

// answeredNumber returns the number of the contribution that c answers, takes up or amends; the format has one key
// for all three. It returns 0 if an earlier contribution has already replied to that one, because a later answer
// without a reply would count as the final one.
func answeredNumber(earlier []item.Contribution, c item.Contribution) int64 {
	if c.Answers != 0 {
		return int64(c.Answers)
	}

	number := cmp.Or(c.TakesUp, c.Amends)
	if slices.ContainsFunc(earlier, func(b item.Contribution) bool {
		return b.Answers == number && b.Reply != eventv1.Reply_REPLY_UNSPECIFIED
	}) {
		return 0
	}

	return int64(number)
}

// exportDecision converts a decision to the format, in which ballots have no time, all voters were present, and every
// vote closes at the end of the session (see actDate for the effect on acts). It omits acts that later ballots of the
// same person superseded.
func exportDecision(d DecisionRecord, shortIDs map[string]string, open Open, end time.Time) Decision {
	exported := Decision{
		ID: ownID(d.ID), Question: open(d.Question), Options: exportOptions(d.State, open),
		Charter: exportCharter(d.Charter, shortIDs), Electorate: exportElectorate(d, shortIDs),
		PresentCount: exportHeadCount(d.Unnamed()), StatedOutcome: Outcome(Word(d.StatedOutcome)),
		Lot: exportLot(d.State), Disputes: exportDisputes(d, shortIDs, open),
	}

	if total := d.Secret.GetTotal(); total != nil && len(d.Options) == 0 {
		exported.Tally = new(exportTally(total))
	}
	for code, part := range d.Secret.GetByConstituency() {
		if exported.TallyByConstituency == nil {
			exported.TallyByConstituency = map[Constituency]Tally{}
		}
		exported.TallyByConstituency[Constituency(code)] = exportTally(part)
	}

	if d.Claimed != eventv1.Outcome_OUTCOME_UNSPECIFIED {
		exported.ClaimedConsensus, exported.ClaimedOutcome = true, Outcome(Word(d.Claimed))
	}
	if d.Opened != nil && (len(d.Options) > 0 || !d.Told()) { // the count cannot be repeated from the file
		exported.StatedOutcome = Outcome(Word(d.Outcome))
	}

	for _, amendment := range d.Amendments {
		if text := open(amendment.Text); text != "" {
			exported.Amendments = append(exported.Amendments, Amendment{
				Text: text, TakesUp: int64(amendment.TakesUp), Objector: shortIDs[amendment.Objector],
			})
		}
	}

	for _, reason := range d.CorrectedBecause {
		if text := open(reason); text != "" {
			exported.CorrectedBecause = append(exported.CorrectedBecause, text)
		}
	}

	for _, act := range d.Acts {
		if !d.Superseded(act) {
			exported.Acts = append(exported.Acts, exportAct(act, shortIDs, open, end))
		}
	}

	return exported
}

func exportElectorate(d DecisionRecord, shortIDs map[string]string) (electorate []Elector) {
	var mandates []string
	for _, elector := range d.Electors {
		mandates = append(mandates, elector.Mandate)
	}
	mandateIDs := toIDs(mandates)

	for _, recorded := range d.Electors {
		ballot, advice := d.Ballots[recorded.Participant], d.Advice[recorded.Participant]
		elector := Elector{
			Participant: shortIDs[recorded.Participant], Standing: Standing(Word(recorded.Standing)),
			Weight: int64(recorded.Weight), Mandate: mandateIDs[recorded.Mandate],
			Present: recorded.Present, Recused: recorded.Recused,
			Cast:   slices.Contains(d.Secret.GetTookPart(), recorded.Participant),
			Ballot: Choice(Word(ballot.Choice)), Advice: Choice(Word(advice.Choice)),
		}
		elector.Late, elector.Left = d.Moved(recorded.Participant)

		elector.setChoice(ballot.Selection, d.Charter.GetRule().GetMethod())
		voted := elector.Ballot != "" || elector.hasChoice()
		if voted {
			elector.BallotBy = BallotBy(Word(ballot.Origin))
		}
		elector.setChoice(advice.Selection, d.Charter.GetRule().GetMethod())

		_, holderLeft := d.Moved(recorded.Proxy.GetTo())
		if recorded.Proxy != nil && (voted || d.HolderThere(recorded) || holderLeft) {
			elector.Proxy = &Proxy{To: shortIDs[recorded.Proxy.To], Instructed: recorded.Proxy.Instructed}
		}

		votedInPerson := elector.Proxy == nil && (voted || elector.Cast)
		if votedInPerson || d.votedAsProxy(recorded.Participant) || elector.Late || elector.Left {
			elector.Present = true
		}

		electorate = append(electorate, elector)
	}

	return electorate
}

func exportAct(recorded decision.Act, shortIDs map[string]string, open Open, end time.Time) Act {
	act := Act{
		Kind: ActKind(Word(recorded.Kind)), By: shortIDs[recorded.By], Objector: shortIDs[recorded.Objector],
		AllowedByRule: recorded.AllowedByRule, Owner: shortIDs[recorded.Owner], At: actDate(recorded, end),
		WholeDay: recorded.WholeDay, Reason: open(recorded.Words),
	}

	if recorded.ByElectorate {
		act.By = Electorate
	}
	if recorded.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT {
		act.SameAsOutcome = new(recorded.SameAsOutcome)
	}
	if recorded.Due != "" {
		act.Due, _ = parseDeadline(recorded.Due) // it was validated before it was recorded
	}

	return act
}

// votedAsProxy reports whether the person cast a ballot as the proxy of another one.
func (d DecisionRecord) votedAsProxy(holder string) bool {
	return slices.ContainsFunc(d.Electors, func(e *eventv1.Elector) bool {
		_, cast := d.Ballots[e.Participant]
		return cast && e.Proxy.GetTo() == holder
	})
}

// actDate returns the date of an act for the file. In a file, an objection settled by the end of the session is
// settled before the vote closes. So an objection settled after the close but before the end gets the second after
// the session, and one settled before the close but after the end gets the end. All other acts keep their time.
func actDate(act decision.Act, end time.Time) time.Time {
	switch act.Kind {
	case eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED, eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN,
		eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED:
		switch after := act.At.After(end); {
		case act.Late && !after:
			return end.Add(time.Second)
		case !act.Late && after:
			return end
		}
	}

	return act.At
}

func exportTally(t *eventv1.Tally) Tally {
	return Tally{For: int64(t.For), Against: int64(t.Against), Abstain: int64(t.Abstain)}
}

func exportHeadCount(heads map[string]uint32) *HeadCount {
	if len(heads) == 0 {
		return nil
	}

	count := HeadCount{}
	for code, n := range heads {
		count[Constituency(code)] = int64(n)
	}

	return &count
}

func constituencyList(codes string) []Constituency { return toConstituencies(strings.Fields(codes)) }

func toConstituencies(codes []string) (converted []Constituency) {
	for _, code := range codes {
		converted = append(converted, Constituency(code))
	}
	return converted
}

func exportCharter(c *eventv1.Charter, shortIDs map[string]string) *Charter {
	if c == nil {
		return nil
	}

	return &Charter{
		Rule: exportRule(c.Rule, shortIDs), Ratification: Ratification(Word(c.Ratification)), Secret: c.Secret,
		PrecommittedBy: shortIDs[c.PrecommittedBy], Electorate: ElectorateRule(Word(c.GetElectorate().GetRule())),
	}
}

func exportRule(r *eventv1.Rule, shortIDs map[string]string) *Rule {
	if r == nil {
		return nil
	}

	rule := &Rule{
		Method: Method(Word(r.Method)), Threshold: exportThreshold(r.Threshold), Base: Base(Word(r.Base)),
		Tie: Tie(Word(r.Tie)), Chair: shortIDs[r.Chair], Holder: shortIDs[r.Holder], MinMembersFor: int64(r.MinMembersFor),
		Requires: toConstituencies(r.Requires), MinSupport: exportFraction(r.MinSupport),
		Dots: int64(r.Dots), Most: int64(r.Most), Count: Counting(Word(r.Counting)), Places: int64(r.Places),
	}
	if rule.Method.AmongOptions() && rule.Tie == "" {
		rule.Tie = TieDefer
	}

	for _, id := range r.Veto {
		rule.Veto = append(rule.Veto, shortIDs[id])
	}

	for _, id := range r.RequiresFor {
		rule.RequiresFor = append(rule.RequiresFor, shortIDs[id])
	}

	for _, part := range r.Constituencies {
		rule.Constituencies = append(rule.Constituencies, ConstituencyRule{
			Of: toConstituencies(part.Of), Threshold: exportThreshold(part.Threshold), Base: Base(Word(part.Base)),
			MinPresent: int64(part.MinPresent),
		})
	}

	rule.Quorum = exportQuorum(r.Quorum)
	if second := r.SecondCall; second != nil {
		rule.SecondCall = &SecondCall{Quorum: exportQuorum(second.Quorum), AfterMinutes: int64(second.AfterMinutes)}
	}
	if r.Call == decision.SecondCall {
		rule.Call = CallSecond
	}

	return rule
}

func exportQuorum(q *eventv1.Quorum) *Quorum {
	if q == nil {
		return nil
	}

	quorum := &Quorum{Count: int64(q.Count), Fraction: exportFraction(q.Fraction), ByWeight: q.ByWeight}
	for code, n := range q.Constituencies {
		if quorum.Constituencies == nil {
			quorum.Constituencies = map[Constituency]int64{}
		}
		quorum.Constituencies[Constituency(code)] = int64(n)
	}

	return quorum
}

func exportThreshold(t *eventv1.Threshold) Threshold {
	switch form := t.GetOf().(type) {
	case *eventv1.Threshold_Majority:
		return Majority
	case *eventv1.Threshold_Votes:
		return Threshold{Kind: ThresholdVotes, Votes: int64(form.Votes)}
	case *eventv1.Threshold_Fraction:
		return Threshold{Kind: ThresholdFraction, Fraction: exportFraction(form.Fraction)}
	}

	return Threshold{}
}

func exportFraction(f *eventv1.Fraction) Fraction {
	if f == nil {
		return Fraction{}
	}
	return Fraction{Num: int64(f.Numerator), Den: int64(f.Denominator)}
}

// recordedWire is the encoding of Recorded from the views to an import. The session is encoded as a minutes file.
type recordedWire struct {
	Department *Department
	Initiative *Initiative
	Members    map[string]Member
	Items      map[string]Item
	Session    json.RawMessage `json:",omitempty"`
	Frozen     map[string]map[string]Member
	Unfinished []string         `json:",omitempty"`
	Unsaid     map[string][]int `json:",omitempty"`
	Mended     map[string][]int `json:",omitempty"`

	StandingRules []json.RawMessage `json:",omitempty"`
	Decided       []string          `json:",omitempty"`

	FixedSources map[string][]string `json:",omitempty"`
	HeldHere     []string            `json:",omitempty"`
}

// MarshalJSON encodes the content that an import compares a file with.
func (r *Recorded) MarshalJSON() ([]byte, error) {
	wire := recordedWire{
		Department: r.Department, Initiative: r.Initiative, Members: r.Members, Items: r.Items, Frozen: r.Frozen,
		Unfinished: r.Unfinished, Unsaid: r.Unsaid, Mended: r.Mended, StandingRules: r.StandingRules, Decided: r.Decided,
		FixedSources: r.FixedSources, HeldHere: r.HeldHere,
	}

	if r.Session != nil {
		var b bytes.Buffer
		if err := Write(&b, r.Session, "json"); err != nil {
			return nil, err
		}
		wire.Session = b.Bytes()
	}

	return json.Marshal(wire)
}

// UnmarshalJSON decodes it. It does not validate the session, which is already recorded.
func (r *Recorded) UnmarshalJSON(data []byte) error {
	var wire recordedWire
	if err := json.Unmarshal(data, &wire); err != nil {
		return fmt.Errorf("decode recorded session: %w", err)
	}

	*r = Recorded{
		Department: wire.Department, Initiative: wire.Initiative, Members: wire.Members, Items: wire.Items,
		Frozen: wire.Frozen, Unfinished: wire.Unfinished, Unsaid: wire.Unsaid, Mended: wire.Mended,
		StandingRules: wire.StandingRules, Decided: wire.Decided, FixedSources: wire.FixedSources, HeldHere: wire.HeldHere,
	}

	if len(wire.Session) == 0 {
		return nil
	}

	parser := &reader{file: "recorded"}
	root := parser.tree(wire.Session)
	if root == nil {
		return parser.err()
	}

	f := fileObject.read(parser, root)
	r.Session = &f
	return parser.err()
}
