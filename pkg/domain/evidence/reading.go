package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Readings: the dated facts behind figures, findings and trends, for both views of users. They are small enough to
// cache, unlike the record. They are assembled from parts (part.go), one for each aggregate, without the record.

// Reading has the facts of one or more initiatives.
type Reading struct {
	decisions []decisionFacts
	sessions  []sessionFacts
	items     []itemFacts
	advice    []adviceFacts
	reports   []Finding
}

// both has a value for the strict and one for the broad view.
type both[T any] [2]T

func (b both[T]) of(view string) T {
	if view == Broad {
		return b[1]
	}
	return b[0]
}

// userViews lists the views in the order of both.
var userViews = []string{Strict, Broad}

// sessionFacts is a session that began.
type sessionFacts struct {
	at           time.Time
	kind         eventv1.SessionKind
	seats        int
	seconds      int
	turns        int
	spoken       []int
	users        both[int] // number of users
	usersSeconds both[int]
	usersTurns   both[int]
}

// Reading computes the reading of a record. The timeline must cover the same events. If it is nil, changes shortly
// before a vote are not detected.
func (r *Record) Reading(t *Timeline) *Reading {
	var parts []Part
	for _, a := range r.Initiatives {
		parts = append(parts, OfInitiative(a))
	}

	for _, s := range r.Sessions {
		parts = append(parts, OfSession(s))
	}

	for _, i := range r.Items {
		parts = append(parts, OfItem(i))
		for in := range i.Item.SaidSeq {
			parts = append(parts, OfTalk(i, in))
		}
	}

	for _, d := range r.Undecided {
		parts = append(parts, OfUndecided(d))
	}

	for _, q := range r.Questionnaires {
		parts = append(parts, OfQuestionnaire(q))
	}

	for _, d := range r.Decisions {
		_, in, _ := decision.Split(d.ID)
		c := r.Case(d)
		parts = append(parts, OfDecision(d, r.Item(d.Decision.Item), r.Session(in), c, role.Judge(c), t.changesBefore(d)))
	}

	return Assemble(parts)
}

// Assemble combines parts of one or more initiatives, in any order.
func Assemble(parts []Part) *Reading {
	out := &Reading{}
	roll, sat, talks := map[scopedParticipant]both[bool]{}, map[string]*sessionPart{}, []*discussion(nil)
	for i := range parts {
		switch p := &parts[i]; {
		case p.decision != nil:
			out.decisions = append(out.decisions, *p.decision)
		case p.session != nil:
			sat[p.session.id] = p.session
		case p.item != nil:
			out.items = append(out.items, *p.item)
			if p.initiative != nil {
				out.reports = append(out.reports, p.initiative.reports...)
			}
		case p.talk != nil:
			talks = append(talks, p.talk)
		case p.initiative != nil:
			out.reports = append(out.reports, p.initiative.reports...)
			for _, m := range p.initiative.roll {
				roll[scopedParticipant{p.initiative.id, m.participant}] = m.users
			}
		}
	}

	slices.SortFunc(out.decisions, func(a, b decisionFacts) int { return strings.Compare(a.id, b.id) })
	slices.SortFunc(out.items, func(a, b itemFacts) int { return strings.Compare(a.id, b.id) })

	slices.SortFunc(talks, func(a, b *discussion) int {
		return cmp.Or(strings.Compare(a.item, b.item), strings.Compare(a.session, b.session))
	})

	slices.SortStableFunc(out.reports, func(a, b Finding) int { return cmp.Or(strings.Compare(a.Initiative, b.Initiative), a.At.Compare(b.At)) })
	out.connectDecisions(sat, talks)

	for i := range out.items {
		home, _, _ := strings.Cut(out.items[i].id, ":")
		out.items[i].users = roll[scopedParticipant{home, out.items[i].by}]
	}

	out.addSpeakingTime(sat, talks)
	return out
}

// scopedParticipant is a participant, or an item, in an initiative or a session.
type scopedParticipant struct{ in, participant string }

// connectDecisions connects decisions, contributions and items.
func (r *Reading) connectDecisions(sat map[string]*sessionPart, talks []*discussion) {
	onItem, together, place := map[string][]*decisionFacts{}, map[scopedParticipant][]string{}, map[string]*itemFacts{}
	for i := range r.items {
		place[r.items[i].id] = &r.items[i]
	}

	for i := range r.decisions {
		d := &r.decisions[i]
		_, in, _ := decision.Split(d.id)
		if s := sat[in]; s != nil {
			d.kind = s.kind
		}
		onItem[d.item] = append(onItem[d.item], d)
		together[scopedParticipant{in, d.item}] = append(together[scopedParticipant{in, d.item}], d.id)
		if p := place[d.item]; p != nil {
			p.decided, p.kinds = p.decided || !d.undecided, p.kinds|1<<d.kind
		}
	}

	for i := range r.decisions {
		d := &r.decisions[i]
		if f, again := d.rerun(onItem[d.item]); again {
			d.found = append(slices.Clip(d.found), f)
		}
	}

	for _, t := range talks {
		s := sat[t.session]
		for _, a := range t.advice {
			a.Item, a.Session, a.decisions = t.item, t.session, together[scopedParticipant{t.session, t.item}]
			if s != nil {
				a.kind, a.users = s.kind, s.isUser(a.By)
			}
			r.advice = append(r.advice, a)
		}

		if p := place[t.item]; p != nil && s != nil {
			p.kinds |= 1 << s.kind
		}
	}
}

// addSpeakingTime adds up the speaking time of the sessions that began.
func (r *Reading) addSpeakingTime(sat map[string]*sessionPart, talks []*discussion) {
	place, spoken := map[string]int{}, map[scopedParticipant]int{}
	for _, id := range slices.Sorted(maps.Keys(sat)) {
		s := sat[id]
		if s.at.IsZero() || len(s.seats) == 0 {
			continue
		}

		h := sessionFacts{at: s.at, kind: s.kind, seats: len(s.seats)}
		for _, seat := range s.seats {
			spoken[scopedParticipant{id, seat.participant}] = 0
			for n := range userViews {
				if seat.users[n] {
					h.users[n]++
				}
			}
		}

		place[id] = len(r.sessions)
		r.sessions = append(r.sessions, h)
	}

	for _, t := range talks {
		n, in := place[t.session]
		if !in {
			continue
		}

		h := &r.sessions[n]
		for _, x := range t.voices {
			h.turns += x.turns
			h.seconds += x.seconds
			spoken[scopedParticipant{t.session, x.by}] += x.seconds
			for v, is := range sat[t.session].isUser(x.by) {
				if is {
					h.usersTurns[v] += x.turns
					h.usersSeconds[v] += x.seconds
				}
			}
		}
	}

	for who, seconds := range spoken {
		h := &r.sessions[place[who.in]]
		h.spoken = append(h.spoken, seconds)
	}

	for i := range r.sessions {
		slices.Sort(r.sessions[i].spoken)
	}
}

// In returns the facts of one kind of session: its decisions, advice and speaking times, and the items that it
// discussed or decided. It omits reports of decisions outside the record. For the unspecified kind it returns
// everything.
func (r *Reading) In(kind eventv1.SessionKind) *Reading {
	if kind == eventv1.SessionKind_SESSION_KIND_UNSPECIFIED {
		return r
	}

	out := &Reading{}
	for i := range r.decisions {
		if r.decisions[i].kind == kind {
			out.decisions = append(out.decisions, r.decisions[i])
		}
	}

	for i := range r.sessions {
		if r.sessions[i].kind == kind {
			out.sessions = append(out.sessions, r.sessions[i])
		}
	}

	for i := range r.items {
		if r.items[i].kinds&(1<<kind) != 0 {
			out.items = append(out.items, r.items[i])
		}
	}

	for i := range r.advice {
		if r.advice[i].kind == kind {
			out.advice = append(out.advice, r.advice[i])
		}
	}

	return out
}

// Join combines readings of different initiatives, sorted by id.
func Join(readings ...*Reading) *Reading {
	out := JoinDepartments(readings...)
	if len(readings) > 1 {
		out.decisions = sortedBy(out.decisions, func(d *decisionFacts) string { return d.id })
		out.items = sortedBy(out.items, func(i *itemFacts) string { return i.id })
		out.advice = sortedBy(out.advice, func(a *adviceFacts) string { return a.Item })
		slices.SortStableFunc(out.reports, func(a, b Finding) int { return cmp.Compare(a.Initiative, b.Initiative) })
	}

	return out
}

// JoinDepartments combines readings of several departments for figures. It does not sort their facts, because ids are
// unique only within a department.
func JoinDepartments(readings ...*Reading) *Reading {
	var decisions, sessions, items, advice, reports int
	for _, r := range readings {
		decisions, sessions, items = decisions+len(r.decisions), sessions+len(r.sessions), items+len(r.items)
		advice, reports = advice+len(r.advice), reports+len(r.reports)
	}

	out := &Reading{
		decisions: make([]decisionFacts, 0, decisions), sessions: make([]sessionFacts, 0, sessions),
		items: make([]itemFacts, 0, items), advice: make([]adviceFacts, 0, advice), reports: make([]Finding, 0, reports),
	}

	for _, r := range readings {
		out.decisions, out.sessions = append(out.decisions, r.decisions...), append(out.sessions, r.sessions...)
		out.items, out.advice = append(out.items, r.items...), append(out.advice, r.advice...)
		out.reports = append(out.reports, r.reports...)
	}

	return out
}

// sortedBy returns facts sorted by id; equal ones keep their order. It moves each only once, because they are large.
func sortedBy[T any](all []T, id func(*T) string) []T {
	type place struct {
		id string
		n  int
	}
	places, sorted := make([]place, len(all)), true

	for n := range all {
		places[n] = place{id(&all[n]), n}
		sorted = sorted && (n == 0 || places[n-1].id <= places[n].id)
	}

	if sorted {
		return all
	}

	slices.SortFunc(places, func(a, b place) int { return cmp.Or(strings.Compare(a.id, b.id), a.n-b.n) })
	out := make([]T, len(all))
	for n, p := range places {
		out[n] = all[p.n]
	}

	return out
}
