package minutes

import (
	"bytes"
	"cmp"
	"encoding/json"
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
	out := &Recorded{Members: map[string]Member{}, Items: map[string]Item{}, Frozen: map[string]map[string]Member{}}
	if r.Workspace != nil && r.Workspace.Founded {
		out.Department = &Department{ID: r.WorkspaceID, Name: open(r.Workspace.Name), Region: r.Workspace.Region}
		out.regionAt = func(at time.Time) string { return r.Workspace.At(at).Region }
	}

	if r.Initiative == nil || !r.Initiative.Opened {
		return out
	}

	i := r.initiative(open)
	out.Initiative, out.StandingRules, out.Decided = &i, r.standingRules(open), r.Decided
	refs := r.refs(open)
	for _, m := range r.Initiative.Members {
		out.Members[refs[m.Participant]] = Member{
			m.Participant, open(m.Name), Constituency(m.Constituency), m.EmployedByDepartment, Body(m.Body),
			constituencyList(m.SpeaksFor),
		}
	}

	for _, x := range r.Items {
		out.Items[ownID(x.ID)] = Item{
			ID: ownID(x.ID), Title: open(x.Title), ProposedBy: refs[x.ProposedBy], Documents: documentsOf(x.State, refs, open),
		}
	}

	if r.Session != nil && r.Session.Phase != session.Unknown {
		// A comparison needs all names and words.
		out.Session = r.file(open, true, func(string, string) bool { return false })
	}

	for _, x := range r.Items {
		if ids := r.fixedSources(x, out.Session); len(ids) > 0 {
			if out.FixedSources == nil {
				out.FixedSources = map[string][]string{}
			}
			out.FixedSources[ownID(x.ID)] = ids
		}

		for i, c := range x.In(r.InitiativeID + ":" + r.SessionID) {
			if c.Withdrawn || c.Hidden || r.Initiative.Refuses(c.By, initiative.WordsInMinutes) {
				if out.Unsaid == nil {
					out.Unsaid = map[string][]int{}
				}
				out.Unsaid[ownID(x.ID)] = append(out.Unsaid[ownID(x.ID)], i)
			} else if c.Corrections > 0 {
				if out.Mended == nil {
					out.Mended = map[string][]int{}
				}
				out.Mended[ownID(x.ID)] = append(out.Mended[ownID(x.ID)], i)
			}
		}
	}

	for _, d := range r.Decisions {
		frozen := map[string]Member{}
		for _, e := range d.Electors {
			frozen[refs[e.Participant]] = Member{Participant: e.Participant, Constituency: Constituency(e.Constituency), EmployedByDepartment: e.EmployedByDepartment, SpeaksFor: constituenciesOf(e.SpeaksFor)}
		}

		out.Frozen[ownID(d.ID)] = frozen
		if d.HeldHere() {
			out.HeldHere = append(out.HeldHere, ownID(d.ID))
		}
		if d.Phase == decision.Posed || d.Phase == decision.Open || d.Phase == decision.Cancelled {
			out.Unfinished = append(out.Unfinished, ownID(d.ID))
		}
	}

	return out
}

func ownID(id string) string { return id[strings.LastIndexByte(id, ':')+1:] }

func (r *Record) initiative(open Open) Initiative {
	return Initiative{ID: r.InitiativeID, Title: open(r.Initiative.Title), Scope: Scope(Word(r.Initiative.Scope)), Area: Area(Word(r.Initiative.Area)), Stage: Stage(Word(r.Initiative.Stage))}
}

// refs maps every pseudonym to its short id. It uses the pseudonym if the short id was erased.
func (r *Record) refs(open Open) map[string]string {
	said := make([]string, len(r.Initiative.Members))
	for i, m := range r.Initiative.Members {
		said[i] = firstNonEmpty(firstNonEmpty(open(m.Ref), r.KnownAs[m.Participant]), m.Participant)
	}

	refs, ids := map[string]string{"": ""}, toIDs(said)
	for i, m := range r.Initiative.Members {
		refs[m.Participant] = ids[said[i]]
	}

	return refs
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

// isIncluded reports whether a file includes a decision. whole is true for comparisons, which also include decisions
// that are not closed.
func (d DecisionRecord) isIncluded(whole bool) bool {
	return d.Phase == decision.Closed || whole && d.Phase != decision.Struck
}

// absentSeats returns seats for members who did not take part in the session but appear in the file: absent voters and
// people who gave a proxy, who reversed or implement a decision, who proposed an item, or who contributed from
// outside the room.
func (r *Record) absentSeats(whole bool) []session.Seat {
	named, contests := map[string]bool{}, map[string]bool{}
	for _, x := range r.Items {
		if !slices.Contains(r.Session.Items, x.ID) {
			continue
		}
		named[x.ProposedBy] = true
		for _, c := range x.In(r.InitiativeID + ":" + r.SessionID) {
			named[c.By] = true
		}
	}

	for _, d := range r.Decisions {
		if !d.isIncluded(whole) {
			continue
		}

		named[d.Charter.GetPrecommittedBy()], named[d.Charter.GetImplementer()] = true, true
		for _, e := range append(slices.Clone(d.Electors), d.Planned...) {
			named[e.Participant], named[e.Proxy.GetTo()] = true, true
		}

		for _, a := range d.Acts {
			named[a.By], named[a.Owner], named[a.Objector] = true, true, true
		}

		for _, q := range slices.Concat(d.Settled, d.Disputes) {
			contests[q.By] = true
		}
	}

	for _, s := range r.peopleWithSeat() {
		delete(named, s.Participant)
		delete(contests, s.Participant)
	}

	var seats []session.Seat
	for _, m := range r.Initiative.Members {
		if named[m.Participant] || contests[m.Participant] { // people who only contest the minutes count as absent
			seats = append(seats, session.Seat{Participant: m.Participant, Capacity: m.Capacity(), Absent: !named[m.Participant]})
		}
	}

	return seats
}

// peopleWithSeat lists the people with a seat. It omits seats that were merged into another one.
func (r *Record) peopleWithSeat() []session.Seat {
	return slices.DeleteFunc(slices.Clone(r.Session.Seats), func(s session.Seat) bool { return s.MergedInto != "" })
}

// file returns the complete session without what people refused. Unless whole is true, it also omits decisions that
// are not closed.
func (r *Record) file(open Open, whole bool, refused func(participant, consent string) bool) *File {
	refs := r.refs(open)
	f := &File{
		Format:     Format,
		Department: Department{ID: r.WorkspaceID, Name: open(r.Workspace.Name), Region: r.Workspace.Region},
		Initiative: r.initiative(open),
		Session: Session{ID: r.SessionID, Title: open(r.Session.Title), Kind: SessionKind(Word(r.Session.Kind)), OpenedAt: r.Session.OpenedAt, ClosedAt: r.Session.ClosedAt,
			Place: open(r.Session.Place), PresentCount: countOf(r.Session.Unnamed), WholeDay: r.Session.WholeDay},
	}

	resting := r.commonStandingRule(whole)
	if resting != nil && !whole {
		s := standingRuleOf(resting, open)
		f.Initiative.StandingRule = &s
	}

	if f.Session.OpenedAt.IsZero() {
		f.Session.OpenedAt = r.Session.StartsAt
	}

	names, bodies := map[string]decider.Words{}, map[string]Body{}
	for _, m := range r.Initiative.Members {
		names[m.Participant], bodies[m.Participant] = m.Name, Body(m.Body)
	}

	for _, s := range append(r.peopleWithSeat(), r.absentSeats(whole)...) {
		x := Participant{ID: refs[s.Participant], Constituency: Constituency(s.Constituency), EmployedByDepartment: s.EmployedByDepartment,
			Body: bodies[s.Participant], SpeaksFor: constituencyList(s.SpeaksFor), Absent: s.Absent, Excused: s.Excused,
			From: s.CameAt, Until: s.LeftAt}
		if !refused(s.Participant, initiative.NameInMinutes) {
			x.Name = open(names[s.Participant])
		}
		for _, o := range s.Offices {
			x.Appointed = append(x.Appointed, Office(Word(o)))
		}
		f.Participants = append(f.Participants, x)
	}

	bySession := map[string][]DecisionRecord{}
	for _, d := range r.Decisions {
		if d.isIncluded(whole) {
			bySession[d.Item] = append(bySession[d.Item], d)
		}
	}

	full := r.InitiativeID + ":" + r.SessionID
	for _, id := range r.Session.Items {
		at := slices.IndexFunc(r.Items, func(x ItemRecord) bool { return x.ID == id })
		if at < 0 {
			continue
		}

		x := itemOf(r.Items[at], refs, open)
		said := r.Items[at].In(full)
		for i, c := range said {
			line := Contribution{By: refs[c.By], Kind: ContributionKind(Word(c.Kind)), Seconds: int64(c.Seconds), Answers: answers(said[:i], c), Reply: Reply(Word(c.Reply))}
			if !refused(c.By, initiative.WordsInMinutes) {
				line.Text = open(c.Words)
			}
			x.Contributions = append(x.Contributions, line)
		}

		decisions := bySession[id]
		slices.SortFunc(decisions, func(a, b DecisionRecord) int {
			return cmp.Or(cmp.Compare(a.FirstSeq, b.FirstSeq), cmp.Compare(a.ID, b.ID))
		})

		for _, d := range decisions {
			line := decisionOf(d, refs, open, f.end())
			if whole || resting != nil {
				line.Charter = charterOf(d.Stated, refs)
			}
			if line.Charter != nil && line.Charter.Ratification != RatificationNone {
				line.Charter.Ratifier = open(d.Ratifier)
			}
			x.Decisions = append(x.Decisions, line)
		}

		f.Items = append(f.Items, x)
		r.addSources(f, r.Items[at], decisions, refs, open)
	}

	for _, x := range r.refusedItems() {
		f.Refused = append(f.Refused, itemOf(x, refs, open))
	}

	f.markVotersPresent()
	f.removeOutsiders()
	return f
}

// markVotersPresent marks participants as present if they were present for a vote, because in a file a person is either
// present or absent.
func (f *File) markVotersPresent() {
	there := map[string]bool{}
	for _, x := range f.Items {
		for _, d := range x.Decisions {
			for _, e := range d.Electorate {
				there[e.Participant] = there[e.Participant] || e.Present
			}
		}
	}

	for i := range f.Participants {
		if there[f.Participants[i].ID] {
			f.Participants[i].Absent, f.Participants[i].Excused = false, false
		}
	}
}

// answers returns the number of the contribution that c answers, takes up or amends; the format has one key for all
// three. It returns 0 if an earlier contribution has already replied to that one, because a later answer without a
// reply would count as the final one.
func answers(before []item.Contribution, c item.Contribution) int64 {
	if c.Answers != 0 {
		return int64(c.Answers)
	}

	number := cmp.Or(c.TakesUp, c.Amends)
	if slices.ContainsFunc(before, func(b item.Contribution) bool {
		return b.Answers == number && b.Reply != eventv1.Reply_REPLY_UNSPECIFIED
	}) {
		return 0
	}

	return int64(number)
}

// decisionOf converts a decision to the format, in which ballots have no time, all voters were present, and every
// vote closes at the end of the session (see actDate for the effect on acts). It omits acts that later ballots of the
// same person superseded.
func decisionOf(d DecisionRecord, refs map[string]string, open Open, end time.Time) Decision {
	x := Decision{
		ID: ownID(d.ID), Question: open(d.Question), Options: optionsOf(d.State, open), Charter: charterOf(d.Charter, refs),
	}
	var bound []string

	for _, e := range d.Electors {
		bound = append(bound, e.Mandate)
	}

	mandates := toIDs(bound)
	for _, e := range d.Electors {
		line := Elector{Participant: refs[e.Participant], Standing: Standing(Word(e.Standing)), Weight: int64(e.Weight), Mandate: mandates[e.Mandate], Present: e.Present, Recused: e.Recused,
			Cast: slices.Contains(d.Secret.GetTookPart(), e.Participant), Ballot: Choice(Word(d.Ballots[e.Participant].Choice)), Advice: Choice(Word(d.Advice[e.Participant].Choice))}
		line.setChoice(d.Ballots[e.Participant].Selection, d.Charter.GetRule().GetMethod())
		voted := line.Ballot != "" || line.hasChoice()
		line.setChoice(d.Advice[e.Participant].Selection, d.Charter.GetRule().GetMethod())

		_, holderLeft := d.Moved(e.Proxy.GetTo())
		if e.Proxy != nil && (voted || d.HolderThere(e) || holderLeft) {
			line.Proxy = &Proxy{To: refs[e.Proxy.To], Instructed: e.Proxy.Instructed}
		} else if voted || line.Cast {
			line.Present = true
		}

		if d.votedFor(e.Participant) {
			line.Present = true // people who vote by proxy for others are present
		}
		if voted {
			line.BallotBy = BallotBy(Word(d.Ballots[e.Participant].Origin))
		}
		if line.Late, line.Left = d.Moved(e.Participant); line.Late || line.Left {
			line.Present = true
		}

		x.Electorate = append(x.Electorate, line)
	}

	if t := d.Secret.GetTotal(); t != nil && len(d.Options) == 0 {
		total := tallyOf(t)
		x.Tally = &total
	}

	for code, part := range d.Secret.GetByConstituency() {
		if x.TallyByConstituency == nil {
			x.TallyByConstituency = map[Constituency]Tally{}
		}
		x.TallyByConstituency[Constituency(code)] = tallyOf(part)
	}

	for _, a := range d.Amendments {
		if text := open(a.Text); text != "" {
			x.Amendments = append(x.Amendments, Amendment{Text: text, TakesUp: int64(a.TakesUp), Objector: refs[a.Objector]})
		}
	}

	x.Disputes = disputesOf(d, refs, open)
	for _, reason := range d.CorrectedBecause {
		if text := open(reason); text != "" {
			x.CorrectedBecause = append(x.CorrectedBecause, text)
		}
	}

	x.PresentCount = countOf(d.Unnamed())
	if d.Claimed != eventv1.Outcome_OUTCOME_UNSPECIFIED {
		x.ClaimedConsensus, x.ClaimedOutcome = true, Outcome(Word(d.Claimed))
	}

	x.StatedOutcome = Outcome(Word(d.StatedOutcome))
	x.Lot = lotOf(d.State)
	if d.Opened != nil && (len(d.Options) > 0 || !d.Told()) { // the count cannot be repeated from the file
		x.StatedOutcome = Outcome(Word(d.Outcome))
	}

	for _, a := range d.Acts {
		if d.Superseded(a) {
			continue
		}

		act := Act{
			Kind: ActKind(Word(a.Kind)), By: refs[a.By], Objector: refs[a.Objector], AllowedByRule: a.AllowedByRule,
			Owner: refs[a.Owner], At: actDate(a, end), WholeDay: a.WholeDay, Reason: open(a.Words),
		}

		if a.ByElectorate {
			act.By = Electorate
		}

		if a.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT {
			same := a.SameAsOutcome
			act.SameAsOutcome = &same
		}

		if a.Due != "" {
			act.Due, _ = parseDeadline(a.Due) // it was validated before it was recorded
		}

		x.Acts = append(x.Acts, act)
	}

	return x
}

// votedFor reports whether the person cast a ballot as the proxy of another one.
func (d DecisionRecord) votedFor(holder string) bool {
	return slices.ContainsFunc(d.Electors, func(e *eventv1.Elector) bool {
		_, cast := d.Ballots[e.Participant]
		return cast && e.Proxy.GetTo() == holder
	})
}

// actDate returns the date of an act for the file. In a file, an objection settled by the end of the session is
// settled before the vote closes. So an objection settled after the close but before the end gets the second after
// the session, and one settled before the close but after the end gets the end. All other acts keep their time.
func actDate(a decision.Act, end time.Time) time.Time {
	switch a.Kind {
	case eventv1.ActKind_ACT_KIND_OBJECTION_INTEGRATED, eventv1.ActKind_ACT_KIND_OBJECTION_WITHDRAWN, eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED:
		switch after := a.At.After(end); {
		case a.Late && !after:
			return end.Add(time.Second)
		case !a.Late && after:
			return end
		}
	}

	return a.At
}

func tallyOf(t *eventv1.Tally) Tally {
	return Tally{For: int64(t.For), Against: int64(t.Against), Abstain: int64(t.Abstain)}
}

func countOf(heads map[string]uint32) *HeadCount {
	if len(heads) == 0 {
		return nil
	}

	count := HeadCount{}
	for code, n := range heads {
		count[Constituency(code)] = int64(n)
	}

	return &count
}

func constituencyList(codes string) []Constituency { return constituenciesOf(strings.Fields(codes)) }

func constituenciesOf(codes []string) (all []Constituency) {
	for _, code := range codes {
		all = append(all, Constituency(code))
	}
	return all
}

func charterOf(c *eventv1.Charter, refs map[string]string) *Charter {
	if c == nil {
		return nil
	}
	x := &Charter{Ratification: Ratification(Word(c.Ratification)), Secret: c.Secret, PrecommittedBy: refs[c.PrecommittedBy], Electorate: ElectorateRule(Word(c.GetElectorate().GetRule()))}
	x.Rule = ruleOf(c.Rule, refs)
	return x
}

func ruleOf(r *eventv1.Rule, refs map[string]string) *Rule {
	if r == nil {
		return nil
	}

	x := &Rule{Method: Method(Word(r.Method)), Threshold: thresholdOf(r.Threshold), Base: Base(Word(r.Base)), Tie: Tie(Word(r.Tie)), Chair: refs[r.Chair], Holder: refs[r.Holder], MinMembersFor: int64(r.MinMembersFor)}
	x.MinSupport, x.Dots, x.Most, x.Count, x.Places = fractionOf(r.MinSupport), int64(r.Dots), int64(r.Most), Counting(Word(r.Counting)), int64(r.Places)
	if x.Method.AmongOptions() && x.Tie == "" {
		x.Tie = TieDefer
	}

	x.Requires = constituenciesOf(r.Requires)
	for _, id := range r.Veto {
		x.Veto = append(x.Veto, refs[id])
	}

	for _, id := range r.RequiresFor {
		x.RequiresFor = append(x.RequiresFor, refs[id])
	}

	for _, k := range r.Constituencies {
		part := ConstituencyRule{Threshold: thresholdOf(k.Threshold), Base: Base(Word(k.Base)), MinPresent: int64(k.MinPresent)}
		for _, code := range k.Of {
			part.Of = append(part.Of, Constituency(code))
		}
		x.Constituencies = append(x.Constituencies, part)
	}

	x.Quorum = quorumOf(r.Quorum)
	if second := r.SecondCall; second != nil {
		x.SecondCall = &SecondCall{Quorum: quorumOf(second.Quorum), AfterMinutes: int64(second.AfterMinutes)}
	}
	if r.Call == decision.SecondCall {
		x.Call = CallSecond
	}

	return x
}

func quorumOf(q *eventv1.Quorum) *Quorum {
	if q == nil {
		return nil
	}

	x := &Quorum{Count: int64(q.Count), Fraction: fractionOf(q.Fraction), ByWeight: q.ByWeight}
	for code, n := range q.Constituencies {
		if x.Constituencies == nil {
			x.Constituencies = map[Constituency]int64{}
		}
		x.Constituencies[Constituency(code)] = int64(n)
	}

	return x
}

func thresholdOf(t *eventv1.Threshold) Threshold {
	switch x := t.GetOf().(type) {
	case *eventv1.Threshold_Majority:
		return Majority
	case *eventv1.Threshold_Votes:
		return Threshold{Kind: ThresholdVotes, Votes: int64(x.Votes)}
	case *eventv1.Threshold_Fraction:
		return Threshold{Kind: ThresholdFraction, Fraction: fractionOf(x.Fraction)}
	}

	return Threshold{}
}

func fractionOf(f *eventv1.Fraction) Fraction {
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
	w := recordedWire{Department: r.Department, Initiative: r.Initiative, Members: r.Members, Items: r.Items, Frozen: r.Frozen, Unfinished: r.Unfinished, Unsaid: r.Unsaid, Mended: r.Mended, StandingRules: r.StandingRules, Decided: r.Decided}
	w.FixedSources, w.HeldHere = r.FixedSources, r.HeldHere
	if r.Session != nil {
		var b bytes.Buffer
		if err := Write(&b, r.Session, "json"); err != nil {
			return nil, err
		}
		w.Session = b.Bytes()
	}

	return json.Marshal(w)
}

// UnmarshalJSON decodes it. It does not validate the session, which is already recorded.
func (r *Recorded) UnmarshalJSON(data []byte) error {
	var w recordedWire
	if err := json.Unmarshal(data, &w); err != nil {
		return err
	}

	*r = Recorded{Department: w.Department, Initiative: w.Initiative, Members: w.Members, Items: w.Items, Frozen: w.Frozen, Unfinished: w.Unfinished, Unsaid: w.Unsaid, Mended: w.Mended, StandingRules: w.StandingRules, Decided: w.Decided}
	r.FixedSources, r.HeldHere = w.FixedSources, w.HeldHere

	if len(w.Session) == 0 {
		return nil
	}

	read := &reader{file: "recorded"}
	root := read.tree(w.Session)
	if root == nil {
		return read.found()
	}

	f := fileObject.read(read, root)
	r.Session = &f
	return read.found()
}
