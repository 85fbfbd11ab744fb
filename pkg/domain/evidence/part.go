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

// Parts of a reading. Each part comes from a single aggregate, so a new commit changes only one small part, not the
// reading of a whole year. Facts that connect aggregates are added when the parts are assembled: who is a user in a
// session, what was decided on an item, and which votes are reruns.

// Part is what one aggregate contributes to a reading: a decision, a session, an item, the contributions on an item
// in one session, or an initiative. The zero value contributes nothing.
type Part struct {
	decision   *decisionFacts
	session    *sessionPart
	item       *itemFacts
	talk       *discussion
	initiative *initiativePart
}

// decisionFacts is a closed decision.
type decisionFacts struct {
	id, item             string
	at, opened           time.Time
	openedSeq, closedSeq uint64
	outcome              eventv1.Outcome // of the vote, regardless of later acts
	adopted, undecided   bool            // after later acts
	amended              bool
	implementation       fate
	users                both[userInfluence]
	found                []Finding
	actsSeqs             []uint64
	kind                 eventv1.SessionKind // set when assembled
}

// userInfluence is the influence of one view of users on a decision.
type userInfluence struct {
	success   string // "yes", "no", or "" if unknown
	divergent bool
	pivotal   role.Pivotal
	power     float64 // -1 if undefined
	margin    int
	traced    bool
	// takenUp is traced without amendments that answered an objection. contested is true if the vote's totals do not
	// reveal what most of these users wanted.
	takenUp, contested bool
}

// sessionPart is a session with its participants.
type sessionPart struct {
	id    string
	at    time.Time // zero if it did not begin
	kind  eventv1.SessionKind
	seats []memberViews
}

// memberViews is a person on a roll or in a session, with the views in which they are a user.
type memberViews struct {
	participant string
	users       both[bool]
}

func newMemberViews(participant string, c decision.Capacity) memberViews {
	return memberViews{participant, both[bool]{InView(Strict, c), InView(Broad, c)}}
}

func (s *sessionPart) isUser(participant string) both[bool] {
	for i := range s.seats {
		if s.seats[i].participant == participant {
			return s.seats[i].users
		}
	}
	return both[bool]{}
}

// itemFacts is an item.
type itemFacts struct {
	id, by       string // by is empty if no proposer is recorded
	at, admitted time.Time
	refused      bool
	// The following fields are set when assembled.
	decided bool
	users   both[bool]
	kinds   uint64 // a bit for each kind of session that discussed or decided it
}

// discussion has the contributions on an item in one session.
type discussion struct {
	item, session string
	voices        []speakerTotals
	advice        []adviceFacts
}

// speakerTotals is the amount that one person said.
type speakerTotals struct {
	by             string
	turns, seconds int
}

// adviceFacts is one piece of advice or one proposal.
type adviceFacts struct {
	Advice
	answered bool
	reply    eventv1.Reply
	after    time.Duration
	// The following fields are set when assembled.
	users     both[bool]
	decisions []string // decisions on the item in the same session
	kind      eventv1.SessionKind
}

// initiativePart is the roll of an initiative, with reported findings.
type initiativePart struct {
	id      string
	roll    []memberViews
	reports []Finding
}

// OfInitiative returns the part of an initiative.
func OfInitiative(a *aggregate.Aggregate) Part {
	p := &initiativePart{id: a.ID, reports: reportFindings(a)}
	for _, m := range a.Initiative.Members {
		p.roll = append(p.roll, newMemberViews(m.Participant, m.Capacity()))
	}
	return Part{initiative: p}
}

// OfSession returns the part of a session.
func OfSession(a *aggregate.Aggregate) Part {
	p := &sessionPart{id: a.ID, at: a.Session.OpenedAt, kind: a.Session.Kind}
	for _, s := range a.Session.Seats {
		if s.MergedInto != "" { // the person's first participant has the seat
			continue
		}
		p.seats = append(p.seats, newMemberViews(s.Participant, s.Capacity))
	}

	return Part{session: p}
}

// OfItem returns the part of an item, without its contributions.
func OfItem(a *aggregate.Aggregate) Part {
	i := a.Item
	return Part{initiative: repliesMissing(a), item: &itemFacts{
		id: a.ID, by: i.ProposedBy, at: i.ProposedAt, admitted: i.AdmittedAt, refused: i.Phase == item.Refused,
	}}
}

// OfTalk returns the part for the contributions on an item in the session with the given full id.
func OfTalk(a *aggregate.Aggregate, in string) Part {
	t := &discussion{item: a.ID, session: in}
	for _, said := range a.Item.Contributions {
		if said.Session != in {
			continue
		}

		n := slices.IndexFunc(t.voices, func(v speakerTotals) bool { return v.by == said.By })
		if n < 0 {
			n, t.voices = len(t.voices), append(t.voices, speakerTotals{by: said.By})
		}

		t.voices[n].turns++
		t.voices[n].seconds += int(said.Seconds)

		if !expectsAnswer(said) {
			continue
		}

		one := adviceFacts{Advice: Advice{Number: said.Number, By: said.By, At: said.At, Seq: said.Seq}}
		one.reply, one.after, one.answered = timelyAnswer(a.Item, said)
		t.advice = append(t.advice, one)
	}

	return Part{talk: t}
}

// OfDecision returns the part of a closed decision. s is nil without a session, c and judged are its judged case,
// and before has the changes shortly before the vote.
func OfDecision(d *aggregate.Aggregate, i *item.State, s *session.State, c *role.Case, judged []role.Judgement, before Before) Part {
	final := d.Decision.Final()
	one := &decisionFacts{id: d.ID, item: d.Decision.Item, at: d.Decision.ClosedAt, opened: d.Decision.OpenedAt,
		openedSeq: d.Decision.OpenedSeq, closedSeq: d.Decision.ClosedSeq,
		outcome: d.Decision.Outcome, adopted: final == eventv1.Outcome_OUTCOME_ADOPTED,
		undecided: final == eventv1.Outcome_OUTCOME_NO_DECISION, amended: len(d.Decision.Amendments) > 0,
		implementation: implementationState(d.Decision)}

	for _, a := range d.Decision.Acts {
		one.actsSeqs = append(one.actsSeqs, a.Seq)
	}

	success, parties := map[string]string{}, map[string]role.Party{}
	for _, p := range c.Parties() {
		if p.Who != professionals && !UserView(p.Who) {
			continue
		}
		success[p.Who], parties[p.Who] = c.Success(p), p
		if n := slices.Index(userViews, p.Who); n >= 0 {
			one.users[n].margin = c.Margin(p)
		}
	}

	_, in, _ := decision.Split(d.ID)
	for n, view := range userViews {
		e := &one.users[n]
		e.success, e.power = success[view], -1
		theirs := success[professionals]
		e.divergent = e.success != "" && theirs != "" && (e.success != theirs || e.success == "no" && c.LostApart(parties[view], parties[professionals]))
		e.traced = slices.ContainsFunc(d.Decision.Amendments, func(a decision.Amendment) bool { return byUser(view, i, s, in, a) })

		e.takenUp = slices.ContainsFunc(d.Decision.Amendments, func(a decision.Amendment) bool {
			a.Objector = ""
			return byUser(view, i, s, in, a)
		})

		e.contested = isContested(d.Decision, parties[view])
		for _, j := range judged {
			if j.Who != view {
				continue
			}
			e.pivotal = j.Pivotal
			if j.Power != nil {
				e.power, _ = j.Power.Float64()
			}
		}
	}

	one.found = slices.Concat(roleFindings(d, c, judged), preparationFindings(d, before), ballotFindings(d, c),
		arrivalFindings(d), ofClose(d), removedVoteFindings(d),
		rewriteFindings(d, i, s, c.AsOf, judged))
	if d.Decision.Repeats != "" && !d.Decision.OnSecondCall() { // the rule of the first call announced the second
		again := newFinding(VoteRepeated, d)
		again.Decisions, again.Evidence = []string{d.Decision.Repeats, d.ID}, []uint64{d.Decision.PosedSeq}
		one.found = append(one.found, again)
	}

	if stated := d.Decision.StatedOutcome; stated != eventv1.Outcome_OUTCOME_UNSPECIFIED && stated != d.Decision.Outcome {
		differs := newFinding(OutcomeDiffers, d)
		differs.Evidence = []uint64{d.Decision.ClosedSeq}
		one.found = append(one.found, differs)
	}

	return Part{decision: one}
}
