package minutes

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Conversion of a minutes file to the commands that record it, which are the same as those of the web client. The
// file is first compared with the record: an unchanged file gives no commands, and a corrected one gives
// corrections.

// Step is one command and the path in the file that it comes from.
type Step struct {
	Path    string
	Command *commandv1.Command
}

// Recorded is the existing record of the initiative and of this session.
type Recorded struct {
	// Department and Initiative are nil if they are not recorded yet.
	Department *Department
	Initiative *Initiative
	// Members are the initiative's members by their id in the file.
	Members map[string]Member
	// Items are the initiative's items by their id in the file, without contributions and decisions.
	Items map[string]Item
	// Session is the recorded session as a file, nil if it was never recorded. Participants have the constituency of
	// their seat.
	Session *File
	// Frozen has the constituency of electors when voting opened, by id of the decision and of the elector.
	Frozen map[string]map[string]Member
	// StandingRules are the recorded standing rules of the group, in the JSON form of a file. Decided are the full
	// ids of its decisions, to which a new standing rule may apply.
	StandingRules []json.RawMessage
	Decided       []string
	// regionAt returns the region of the department on a day; nil if only the latest is known.
	regionAt func(time.Time) string
	// Unfinished are the own ids of decisions that are not closed. Exported files omit them, so their absence from a
	// file does not strike them.
	Unfinished []string
	// Unsaid are contributions, as indexes by item, whose words are not shown because they were withdrawn, hidden or
	// refused. Importing a file does not change them.
	Unsaid map[string][]int
	// Mended are contributions, as indexes by item, whose words were corrected in the record later. Older files
	// still have the previous words.
	Mended map[string][]int
	// FixedSources are sources, as ids by item, that were held in Tavolo or that other minutes state. Importing a file
	// does not change them.
	FixedSources map[string][]string
	// HeldHere are the own ids of the decisions whose vote was held in Tavolo.
	HeldHere []string
}

// Member is a person's entry on the roll.
type Member struct {
	Participant          string // pseudonym
	Name                 string
	Constituency         Constituency
	EmployedByDepartment bool
	Body                 Body           `json:",omitempty"`
	SpeaksFor            []Constituency `json:",omitempty"`
}

// matches reports whether the roll and the file agree about whom a person represents.
func (m *Member) matches(x Participant) bool {
	return x.sameCapacity(Participant{
		Constituency: m.Constituency, EmployedByDepartment: m.EmployedByDepartment, Body: m.Body, SpeaksFor: m.SpeaksFor,
	})
}

// sameCapacity reports whether two participants represent the same constituencies in the same capacity.
func (x Participant) sameCapacity(y Participant) bool {
	return x.Constituency == y.Constituency && x.EmployedByDepartment == y.EmployedByDepartment && x.Body == y.Body && slices.Equal(x.SpeaksFor, y.SpeaksFor)
}

// stepPlan collects the steps for one file.
type stepPlan struct {
	file      *File
	recorded  *Recorded
	pseudonym map[string]string
	steps     []Step
	opened    *timestamppb.Timestamp
	closed    *timestamppb.Timestamp
}

// Steps returns the commands that bring the record in line with the file, or none if it already is. pseudonyms maps
// the participants' ids in the file to their pseudonyms. Texts in the commands are not encrypted; the caller must
// seal them before sending.
func Steps(f *File, recorded *Recorded, pseudonyms map[string]string) []Step {
	f = normalized(f)
	p := &stepPlan{
		file: f, recorded: recorded, pseudonym: pseudonyms, opened: timestamppb.New(f.Session.OpenedAt),
		closed: timestamppb.New(f.end()),
	}
	p.workspace()
	p.initiative()
	p.members()
	p.standingRule()

	before := recorded.Session
	if before == nil {
		p.newSession()
	} else {
		before = normalized(before)
		p.corrections(before)
	}

	return p.steps
}

// end returns the end of the session, or its beginning if no end is stated. Decisions have this date.
func (f *File) end() time.Time {
	if f.Session.ClosedAt.IsZero() {
		return f.Session.OpenedAt
	}
	return f.Session.ClosedAt
}

// normalized returns the file with all times in UTC, and with undated acts at the end of the session, so that equal
// content compares as equal.
func normalized(f *File) *File {
	n := *f
	n.root = nil
	n.Session.OpenedAt = f.Session.OpenedAt.UTC()
	if !f.Session.ClosedAt.IsZero() {
		n.Session.ClosedAt = f.Session.ClosedAt.UTC()
	}

	n.Participants = slices.Clone(f.Participants)
	for i := range n.Participants {
		n.Participants[i].From, n.Participants[i].Until = utc(n.Participants[i].From), utc(n.Participants[i].Until)
	}

	n.Items = slices.Clone(f.Items)
	for i := range n.Items {
		n.Items[i].Decisions = slices.Clone(n.Items[i].Decisions)
		for d := range n.Items[i].Decisions {
			acts := slices.Clone(n.Items[i].Decisions[d].Acts)
			for a := range acts {
				if acts[a].At.IsZero() || acts[a].WholeDay && day(acts[a].At) == day(f.end()) {
					acts[a].At = f.end()
				}
				acts[a].At = acts[a].At.UTC()
				if !acts[a].Due.WholeDay && !acts[a].Due.At.IsZero() {
					acts[a].Due.At = acts[a].Due.At.UTC()
				}
			}

			n.Items[i].Decisions[d].Acts = inOrder(acts, f.end())
		}
	}

	return &n
}

// inOrder returns the acts in the order in which they must be recorded: first those up to the close of the vote,
// then the others, each in the order of the file.
func inOrder(acts []Act, end time.Time) []Act {
	var before, after []Act
	for _, a := range acts {
		if beforeClose(a, end) {
			before = append(before, a)
		} else {
			after = append(after, a)
		}
	}

	return append(before, after...)
}

func beforeClose(a Act, end time.Time) bool {
	switch a.Kind {
	case ActDeferred, ActObjectionRaised, ActObjectionIntegrated, ActObjectionWithdrawn, ActObjectionDismissed:
		return !a.At.After(end)
	}
	return false
}

func (p *stepPlan) add(path string, at *timestamppb.Timestamp, c *commandv1.Command) {
	c.OccurredAt = at
	p.steps = append(p.steps, Step{path, c})
}

func (p *stepPlan) ws() string      { return p.file.Department.ID }
func (p *stepPlan) session() string { return p.file.Initiative.ID + ":" + p.file.Session.ID }
func (p *stepPlan) item(id string) string {
	return p.file.Initiative.ID + ":" + id
}

func (p *stepPlan) workspace() {
	d := p.file.Department
	was, region := p.recorded.Department, ""
	if was != nil {
		region = was.Region
	}
	if p.recorded.regionAt != nil { // the minutes say where the department belonged on their day
		region = p.recorded.regionAt(p.opened.AsTime())
	}

	switch {
	case was == nil:
		p.add("department", p.opened, &commandv1.Command{Of: &commandv1.Command_FoundWorkspace{
			FoundWorkspace: &commandv1.FoundWorkspace{Workspace: d.ID, Name: clearText(d.Name), Region: d.Region},
		}})
	case d.Name != "" && d.Name != was.Name, d.Region != "" && d.Region != region:
		p.add("department", p.opened, &commandv1.Command{Of: &commandv1.Command_DescribeWorkspace{
			DescribeWorkspace: &commandv1.DescribeWorkspace{
				Workspace: d.ID, Name: clearText(firstNonEmpty(d.Name, was.Name)), Region: firstNonEmpty(d.Region, region),
			},
		}})
	}
}

func firstNonEmpty(a, b string) string {
	if a != "" {
		return a
	}
	return b
}

func (p *stepPlan) initiative() {
	i := p.file.Initiative
	i.StandingRule = nil // it has its own command
	scope, area, stage := value[eventv1.Scope](i.Scope), value[eventv1.Area](i.Area), value[eventv1.Stage](i.Stage)
	switch was := p.recorded.Initiative; {
	case was == nil:
		p.add("initiative", p.opened, &commandv1.Command{Of: &commandv1.Command_OpenInitiative{
			OpenInitiative: &commandv1.OpenInitiative{
				Workspace: p.ws(), Initiative: i.ID, Title: clearText(i.Title), Scope: scope, Area: area, Stage: stage,
			},
		}})
	case *was != i:
		p.add("initiative", p.opened, &commandv1.Command{Of: &commandv1.Command_DescribeInitiative{
			DescribeInitiative: &commandv1.DescribeInitiative{
				Workspace: p.ws(), Initiative: i.ID, Title: clearText(i.Title), Scope: scope, Area: area, Stage: stage,
			},
		}})
	}
}

// members enrols new people and declares changed constituencies. It ignores a constituency that this session had
// already recorded, so that importing an old file after a newer one changes nothing.
func (p *stepPlan) members() {
	then := map[string]Participant{}
	if s := p.recorded.Session; s != nil {
		for _, x := range s.Participants {
			then[x.ID] = x
		}
	}

	enrol := &commandv1.EnrolParticipants{Workspace: p.ws(), Initiative: p.file.Initiative.ID}
	var later []Step
	for n, x := range p.file.Participants {
		path := "participants[" + strconv.Itoa(n) + "]"
		was, known := p.recorded.Members[x.ID]
		if !known {
			enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: p.pseudonym[x.ID],
				Ref: clearText(x.ID), Name: clearText(x.Name), Constituency: string(x.Constituency),
				EmployedByDepartment: x.EmployedByDepartment,
				Body:                 string(x.Body), SpeaksFor: plainWords(x.SpeaksFor)})
			continue
		}

		old, had := then[x.ID]
		same := was.matches(x) || had && old.sameCapacity(x)
		if !same {
			later = append(later, Step{path, &commandv1.Command{OccurredAt: p.opened, Of: &commandv1.Command_DeclareCapacity{DeclareCapacity: &commandv1.DeclareCapacity{Workspace: p.ws(), Initiative: p.file.Initiative.ID, Participant: was.Participant, Constituency: string(x.Constituency), EmployedByDepartment: x.EmployedByDepartment,
				Body: cmp.Or(string(x.Body), initiative.Person), SpeaksFor: plainWords(x.SpeaksFor)}}}})
		}

		if x.Name != "" && x.Name != was.Name {
			later = append(later, Step{path, &commandv1.Command{
				OccurredAt: p.opened,
				Of: &commandv1.Command_NameParticipant{NameParticipant: &commandv1.NameParticipant{
					Workspace: p.ws(), Initiative: p.file.Initiative.ID, Participant: was.Participant, Name: clearText(x.Name),
				}},
			}})
		}
	}

	if len(enrol.Enrolments) > 0 {
		p.add("participants", p.opened, &commandv1.Command{Of: &commandv1.Command_EnrolParticipants{EnrolParticipants: enrol}})
	}

	p.steps = append(p.steps, later...)
}

func (p *stepPlan) newSession() {
	f, ws, id := p.file, p.ws(), p.session()
	p.add("session", p.opened, &commandv1.Command{Of: &commandv1.Command_PrepareSession{
		PrepareSession: &commandv1.PrepareSession{
			Workspace: ws, Session: id, Title: clearText(f.Session.Title), Kind: value[eventv1.SessionKind](f.Session.Kind),
			StartsAt: p.opened, Place: clearText(f.Session.Place),
		},
	}})

	p.add("session", p.opened, &commandv1.Command{Of: &commandv1.Command_OpenSession{OpenSession: &commandv1.OpenSession{Workspace: ws, Session: id, WholeDay: f.Session.WholeDay, Unnamed: heads(f.Session.PresentCount)}}})
	if len(f.Participants) > 0 {
		p.add("participants", p.opened, &commandv1.Command{Of: &commandv1.Command_SeatParticipants{SeatParticipants: &commandv1.SeatParticipants{Workspace: ws, Session: id, Seats: p.seats()}}})
	}
	if len(f.Items) > 0 {
		p.add("items", p.opened, &commandv1.Command{Of: &commandv1.Command_SetAgenda{SetAgenda: &commandv1.SetAgenda{Workspace: ws, Session: id, Items: p.agenda()}}})
	}

	p.recordRefusedItems()
	for n := range f.Items {
		p.recordItem(n)
		p.stateSources(f.Items[n], Item{}, sourcesPath(n))
		if said := p.contributions(&f.Items[n]); len(said) > 0 {
			p.add("items["+strconv.Itoa(n)+"].contributions", p.opened, &commandv1.Command{Of: &commandv1.Command_RecordContributions{RecordContributions: &commandv1.RecordContributions{Workspace: ws, Item: p.item(f.Items[n].ID), Session: id, Contributions: said}}})
		}
		for d := range f.Items[n].Decisions {
			p.newDecision(n, d)
		}
		p.refuseNewItem(f.Items[n], "items["+strconv.Itoa(n)+"]")
	}

	if !f.Session.ClosedAt.IsZero() {
		p.add("session.closed_at", p.closed, &commandv1.Command{Of: &commandv1.Command_CloseSession{CloseSession: &commandv1.CloseSession{Workspace: ws, Session: id}}})
	}
}

// wording proposes an item with its first title, or corrects its recorded title and proposer. For a known item it
// does not change earlier titles or the reason for its admission.
func (p *stepPlan) wording(x Item, path string) {
	was, known := p.recorded.Items[x.ID]

	describe := func(title string) {
		p.add(path, p.opened, &commandv1.Command{Of: &commandv1.Command_DescribeItem{
			DescribeItem: &commandv1.DescribeItem{
				Workspace: p.ws(), Item: p.item(x.ID), Title: clearText(title), ProposedBy: p.pseudonym[x.ProposedBy],
			},
		}})
	}

	if known {
		if x.Title != was.Title || x.ProposedBy != was.ProposedBy {
			describe(x.Title)
		}
		return
	}

	titles := append(slices.Clone(x.EarlierTitles), x.Title)
	p.add(path, p.opened, &commandv1.Command{Of: &commandv1.Command_ProposeItem{
		ProposeItem: &commandv1.ProposeItem{
			Workspace: p.ws(), Item: p.item(x.ID), Title: clearText(titles[0]), ProposedBy: p.pseudonym[x.ProposedBy],
		},
	}})

	for _, title := range titles[1:] {
		describe(title)
	}

	if x.AdmittedBecause != "" {
		p.refuse(x, path)
		p.add(path+".admitted_because", p.opened, &commandv1.Command{Of: &commandv1.Command_AdmitItem{
			AdmitItem: &commandv1.AdmitItem{Workspace: p.ws(), Item: p.item(x.ID), Reason: clearText(x.AdmittedBecause)},
		}})
	}
}

// corrections compares session, items and decisions with the record and adds the steps for the differences.
func (p *stepPlan) corrections(before *File) {
	f, ws, id := p.file, p.ws(), p.session()
	if !equalJSON(f.Session, before.Session) ||
		!equalJSON(participantsWithoutNames(f), participantsWithoutNames(before)) || !slices.EqualFunc(f.Items, before.Items,
		func(a, b Item) bool {
			return a.ID == b.ID
		}) {
		c := &commandv1.CorrectSession{Workspace: ws, Session: id, Title: clearText(f.Session.Title),
			Kind: value[eventv1.SessionKind](f.Session.Kind), OpenedAt: p.opened, Seats: p.seats(), Items: p.agenda(),
			WholeDay: f.Session.WholeDay, Unnamed: heads(f.Session.PresentCount), Place: clearText(f.Session.Place)}
		if !f.Session.ClosedAt.IsZero() {
			c.ClosedAt = p.closed
		}
		p.add("session", p.opened, &commandv1.Command{Of: &commandv1.Command_CorrectSession{CorrectSession: c}})
	}

	old, struck := map[string]Item{}, map[string]bool{}
	oldDecision, oldSources := map[string]Decision{}, map[string]*eventv1.SourcesConsulted{}
	for _, x := range before.Items {
		old[x.ID] = x
		for _, d := range x.Decisions {
			oldDecision[d.ID], struck[d.ID] = d, !slices.Contains(p.recorded.Unfinished, d.ID)
			oldSources[d.ID] = p.consulted(&x, &d)
		}
	}

	p.recordRefusedItems()
	for n, x := range f.Items {
		p.recordItem(n)
		p.stateSources(x, old[x.ID], sourcesPath(n))
		x.Contributions, _ = p.recorded.withRecordedWords(x, old[x.ID].Contributions)

		f.Items[n].Contributions = x.Contributions
		if !equalJSON(x.Contributions, old[x.ID].Contributions) {
			p.add("items["+strconv.Itoa(n)+"].contributions", p.opened, &commandv1.Command{Of: &commandv1.Command_CorrectContributions{CorrectContributions: &commandv1.CorrectContributions{Workspace: ws, Item: p.item(x.ID), Session: id, Contributions: p.contributions(&f.Items[n])}}})
		}

		delete(old, x.ID)
		for d, decision := range x.Decisions {
			was, known := oldDecision[decision.ID]
			sources := p.correctedSources(&x, &decision, oldSources[decision.ID])
			decision = withRecordedOrigins(decision, was)
			decision.Sources = was.Sources   // compared above
			decision.Disputes = was.Disputes // importing a file never changes recorded disputes
			because := decision.CorrectedBecause
			because, decision.CorrectedBecause = because[min(len(was.CorrectedBecause), len(because)):], was.CorrectedBecause
			delete(struck, decision.ID)

			switch {
			case !known:
				p.newDecision(n, d)
			case !equalJSON(was, decision) || !p.sameCapacities(decision) || sources != nil:
				if len(because) == 0 {
					because = []string{""}
				}
				p.correct(n, d, withSources(p.decision(n, d), sources), because)
			}
		}

		p.refuseNewItem(x, "items["+strconv.Itoa(n)+"]")
	}

	for _, x := range before.Items { // in the order of the record
		_, gone := old[x.ID]
		if gone {
			p.stateSources(Item{ID: x.ID}, x, "items")
		}
		if gone && len(x.Contributions) > 0 {
			p.add("items", p.opened, &commandv1.Command{Of: &commandv1.Command_CorrectContributions{CorrectContributions: &commandv1.CorrectContributions{Workspace: ws, Item: p.item(x.ID), Session: id}}})
		}

		for _, d := range x.Decisions {
			if struck[d.ID] {
				p.add("items", p.opened, &commandv1.Command{Of: &commandv1.Command_StrikeDecision{
					StrikeDecision: &commandv1.StrikeDecision{
						Workspace: ws, Decision: p.decisionID(d.ID), Reason: clearText("not in the corrected minutes"),
					},
				}})
			}
		}
	}
}

// withRecordedOrigins copies the recorded origin of each unchanged ballot, because a file cannot correct origins.
func withRecordedOrigins(d, was Decision) Decision {
	d.Electorate = slices.Clone(d.Electorate)
	for i, e := range d.Electorate {
		if at := slices.IndexFunc(was.Electorate, func(o Elector) bool {
			return o.Participant == e.Participant && o.Ballot == e.Ballot && equalJSON(o.Choices, e.Choices) &&
				equalJSON(o.Ranking, e.Ranking)
		}); at >= 0 {
			d.Electorate[i].BallotBy = was.Electorate[at].BallotBy
		}
	}

	return d
}

// withRecordedWords returns the contributions of a file, with the recorded words where these were corrected later or
// are not shown. kept is the number of contributions for which the file has other words.
func (r *Recorded) withRecordedWords(x Item, recorded []Contribution) (said []Contribution, kept int) {
	said = slices.Clone(x.Contributions)
	for _, at := range append(slices.Clone(r.Unsaid[x.ID]), r.Mended[x.ID]...) {
		if at >= len(said) || at >= len(recorded) || said[at].By != recorded[at].By {
			continue
		}
		if said[at].Text != "" && said[at].Text != recorded[at].Text {
			kept++
		}
		said[at].Text = recorded[at].Text
	}

	return said, kept
}

// Kept returns the number of contributions whose recorded words stay although the file has others, because they were
// corrected, withdrawn or hidden later.
func Kept(f *File, recorded *Recorded) (kept int) {
	if recorded.Session == nil {
		return 0
	}

	for _, x := range f.Items {
		for _, was := range recorded.Session.Items {
			if was.ID == x.ID {
				_, n := recorded.withRecordedWords(x, was.Contributions)
				kept += n
			}
		}
	}

	return kept
}

// participantsWithoutNames returns the participants without names, because names belong to the initiative and not to
// the session.
func participantsWithoutNames(f *File) []Participant {
	seats := slices.Clone(f.Participants)
	for i := range seats {
		seats[i].Name = ""
	}
	return seats
}

func equalJSON(a, b any) bool {
	x, errX := json.Marshal(a)
	y, errY := json.Marshal(b)
	return errX == nil && errY == nil && string(x) == string(y)
}

// sameCapacities reports whether the file states the constituency that each elector had when voting opened.
func (p *stepPlan) sameCapacities(d Decision) bool {
	stated := map[string]Participant{}
	for _, x := range p.file.Participants {
		stated[x.ID] = x
	}

	for id, was := range p.recorded.Frozen[d.ID] {
		if x := stated[id]; x.Constituency != was.Constituency || x.EmployedByDepartment != was.EmployedByDepartment || !slices.Equal(x.SpeaksFor, was.SpeaksFor) {
			return false
		}
	}

	return true
}

func (p *stepPlan) seats() []*eventv1.ParticipantSeated {
	var seats []*eventv1.ParticipantSeated
	for _, x := range p.file.Participants {
		seat := &eventv1.ParticipantSeated{Participant: p.pseudonym[x.ID], Absent: x.Absent, Excused: x.Excused, CameAt: stamp(x.From), LeftAt: stamp(x.Until)}
		for _, o := range x.Appointed {
			seat.Offices = append(seat.Offices, value[eventv1.Office](o))
		}
		seats = append(seats, seat)
	}

	return seats
}

func (p *stepPlan) agenda() []string {
	var items []string
	for _, x := range p.file.Items {
		items = append(items, p.item(x.ID))
	}
	return items
}

func (p *stepPlan) contributions(x *Item) []*commandv1.Contribution {
	var said []*commandv1.Contribution
	for _, c := range x.Contributions {
		said = append(said, &commandv1.Contribution{
			By: p.pseudonym[c.By], Kind: value[eventv1.ContributionKind](c.Kind), Seconds: uint32(c.Seconds),
			Text: clearText(c.Text), Answers: uint32(c.Answers), Reply: value[eventv1.Reply](c.Reply),
		})
	}

	return said
}

func heads(h *HeadCount) map[string]uint32 {
	if h == nil {
		return nil
	}

	count := map[string]uint32{}
	for code, n := range *h {
		count[string(code)] = uint32(n)
	}

	return count
}

func stamp(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}
	return timestamppb.New(t)
}

func (d Deadline) words() string {
	if d.At.IsZero() {
		return ""
	}
	return d.String()
}
