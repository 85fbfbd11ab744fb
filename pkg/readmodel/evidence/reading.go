package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Reading is the set of facts that was read from the aggregates of one or more initiatives (groups). Figures
// and findings for any period are computed from it. Unlike the aggregates, it is small enough to cache.
type Reading struct {
	decisions []decisionFacts
	sessions  []sessionFacts
	items     []itemFacts
	advice    []adviceFacts
	visits    []Visit
	// otherFindings holds the findings that do not belong to a closed decision, such as cancelled votes.
	otherFindings []Finding
	// redacted is true if the data that could reveal individual ballots have been removed (see ForEvaluators).
	redacted bool
	// coarseRatings rates the service users' win and abstention rates as low, middle or high. It replaces the redacted
	// data.
	coarseRatings perUserDefinition[[]BallotSpan]
}

// perUserDefinition holds a value twice: for service users narrowly defined (index 0) and widely defined (index 1).
type perUserDefinition[T any] [2]T

func (values perUserDefinition[T]) get(whoCountsAsUser string) T {
	if whoCountsAsUser == Broad {
		return values[1]
	}
	return values[0]
}

// userDefinitions lists the narrow and the wide definition of service users. Pairs of values use the same order.
var userDefinitions = []string{Strict, Broad}

// sessionFacts holds the attendance of a session that has begun.
type sessionFacts struct {
	id         string
	openedSeq  uint64
	attendance perUserDefinition[Attendance]
	openedAt   time.Time
	kind       eventv1.SessionKind
}

// Assemble merges the facts about single aggregates, in any order, into the set of facts from which statistics are
// computed. It also derives the facts that span several aggregates, such as whether an agenda item passed.
func Assemble(parts []Part) *Reading {
	allFacts := &Reading{}
	isServiceUser := map[scopedID]perUserDefinition[bool]{}
	sessionsByID := map[string]*sessionExtract{}
	hasSide := map[scopedID]bool{}
	var discussions []*discussion
	firstSeats := map[scopedID]string{}
	for i := range parts {
		part := &parts[i]
		switch {
		case part.decision != nil:
			allFacts.decisions = append(allFacts.decisions, *part.decision)
		case part.session != nil:
			sessionsByID[part.session.id] = part.session
			allFacts.otherFindings = append(allFacts.otherFindings, part.session.findings...)
		case part.item != nil:
			allFacts.items = append(allFacts.items, *part.item)
			if part.initiative != nil {
				allFacts.otherFindings = append(allFacts.otherFindings, part.initiative.findings...)
			}
		case part.discussion != nil:
			discussions = append(discussions, part.discussion)
		case part.initiative != nil:
			allFacts.otherFindings = append(allFacts.otherFindings, part.initiative.findings...)
			allFacts.visits = append(allFacts.visits, part.initiative.visits...)
			for _, m := range part.initiative.members {
				isServiceUser[scopedID{part.initiative.id, m.participant}] = m.isServiceUser
			}
			for _, participant := range part.initiative.withSide {
				hasSide[scopedID{part.initiative.id, participant}] = true
			}
			for _, merge := range part.initiative.merges {
				firstSeats[scopedID{part.initiative.id, merge.duplicate}] = merge.first
			}
		}
	}

	slices.SortFunc(allFacts.decisions, func(a, b decisionFacts) int { return strings.Compare(a.id, b.id) })
	slices.SortFunc(allFacts.items, func(a, b itemFacts) int { return strings.Compare(a.id, b.id) })
	slices.SortFunc(discussions, func(a, b *discussion) int {
		return cmp.Or(strings.Compare(a.item, b.item), strings.Compare(a.session, b.session))
	})
	slices.SortStableFunc(allFacts.otherFindings, func(a, b Finding) int {
		return cmp.Or(strings.Compare(a.Initiative, b.Initiative), a.At.Compare(b.At))
	})

	allFacts.connectDecisions(sessionsByID, discussions)

	for i := range allFacts.items {
		agendaItem := &allFacts.items[i]
		proposer := scopedID{initiativeOf(agendaItem.id), agendaItem.proposer}
		agendaItem.proposerIsUser = isServiceUser[proposer]
		agendaItem.proposerHasSide = hasSide[proposer]
	}

	allFacts.traceItems(sessionsByID, discussions, isServiceUser)
	allFacts.addSessions(sessionsByID, firstSeats)
	return allFacts
}

// scopedID is a map key for an id that needs its context, such as a participant within a session.
type scopedID struct {
	scope string // id of an initiative or a session
	id    string // id of a participant or an agenda item
}

// connectDecisions cross-references the decisions, agenda items, sessions and advice, for example to record whether an
// item passed. It also adds an audit finding for each vote that overturned the previous vote on its item.
func (facts *Reading) connectDecisions(sessions map[string]*sessionExtract, discussions []*discussion) {
	decisionsByItem := map[string][]*decisionFacts{}
	decisionIDsByDiscussion := map[scopedID][]string{}
	itemsByID := map[string]*itemFacts{}
	for i := range facts.items {
		itemsByID[facts.items[i].id] = &facts.items[i]
	}

	for _, meeting := range sessions {
		for _, id := range meeting.agenda {
			if item := itemsByID[id]; item != nil {
				item.onAgenda = true
			}
		}
		for _, id := range meeting.postponed {
			if item := itemsByID[id]; item != nil {
				item.postponements++
			}
		}
	}

	for i := range facts.decisions {
		d := &facts.decisions[i]
		sessionID := d.sessionID()
		if meeting := sessions[sessionID]; meeting != nil {
			d.sessionKind, d.minutesApprovedAt = meeting.kind, meeting.minutesApprovedAt
		}
		decisionsByItem[d.item] = append(decisionsByItem[d.item], d)
		key := scopedID{sessionID, d.item}
		decisionIDsByDiscussion[key] = append(decisionIDsByDiscussion[key], d.id)
		if item := itemsByID[d.item]; item != nil {
			item.addDecision(d)
		}
	}

	for i := range facts.decisions {
		d := &facts.decisions[i]
		if f, ok := d.rerunFinding(decisionsByItem[d.item]); ok {
			d.findings = append(slices.Clip(d.findings), f) // Clip, because the array is shared with the caller's Part
		}
	}

	for _, onItem := range decisionsByItem {
		followDenials(onItem)
	}

	for _, itemDiscussion := range discussions {
		meeting := sessions[itemDiscussion.session]
		for _, advice := range itemDiscussion.advice {
			advice.Item, advice.Session = itemDiscussion.item, itemDiscussion.session
			advice.decisions = decisionIDsByDiscussion[scopedID{advice.Session, advice.Item}]
			if meeting != nil {
				advice.sessionKind, advice.authorIsUser = meeting.kind, meeting.isUser(advice.By)
			}
			facts.advice = append(facts.advice, advice)
		}

		if item := itemsByID[itemDiscussion.item]; item != nil && meeting != nil {
			item.sessionKinds |= 1 << meeting.kind
		}
	}
}

func (i *itemFacts) addDecision(d *decisionFacts) {
	switch d.fate {
	case fateInForce, fateAnswered:
		i.passed = true
	case fateFailed, fateNotGranted:
		i.failed = true
	}

	i.sessionKinds |= 1 << d.sessionKind
}

// addSessions skips sessions that have not begun or do not say who came.
func (facts *Reading) addSessions(sessions map[string]*sessionExtract, firstSeats map[scopedID]string) {
	for _, id := range slices.Sorted(maps.Keys(sessions)) {
		meeting := sessions[id]
		hasOnlyAbsences := len(meeting.attendees)+meeting.unnamedAttendees == 0
		if meeting.openedAt.IsZero() || len(meeting.attendanceList) == 0 || hasOnlyAbsences {
			continue
		}

		held := sessionFacts{
			id: id, openedAt: meeting.openedAt, openedSeq: meeting.openedSeq, kind: meeting.kind, attendance: meeting.attendance,
		}
		people := oncePerPerson(meeting.attendees, initiativeOf(id), firstSeats)
		for n := range held.attendance {
			attendance := &held.attendance[n]
			attendance.people, attendance.unnamedPeople = people, meeting.unnamedAttendees
			attendance.Users = oncePerPerson(attendance.Users, initiativeOf(id), firstSeats)
		}
		facts.sessions = append(facts.sessions, held)
	}
}

// oncePerPerson calls people who joined twice by their first id, because approved and past minutes keep the other.
func oncePerPerson(ids []string, group string, firstSeats map[scopedID]string) (people []string) {
	if !slices.ContainsFunc(ids, func(id string) bool { return firstSeats[scopedID{group, id}] != "" }) {
		return ids
	}

	for _, id := range ids {
		people = appendNew(people, cmp.Or(firstSeats[scopedID{group, id}], id))
	}
	return people
}

// FilterBySessionKind returns only the facts from one kind of session: its decisions, suggestions and attendance,
// and the agenda items that it discussed or decided. Audit findings that do not belong to a closed decision are
// dropped. SESSION_KIND_UNSPECIFIED returns the facts unfiltered.
func (facts *Reading) FilterBySessionKind(kind eventv1.SessionKind) *Reading {
	if kind == eventv1.SessionKind_SESSION_KIND_UNSPECIFIED {
		return facts
	}

	sessionsByGroup := map[string][]*sessionFacts{}
	for i := range facts.sessions {
		group := initiativeOf(facts.sessions[i].id)
		sessionsByGroup[group] = append(sessionsByGroup[group], &facts.sessions[i])
	}

	hasKind := func(item *itemFacts) bool {
		if item.sessionKinds != 0 {
			return item.sessionKinds&(1<<kind) != 0
		}

		// No session dealt with the item, for example because it was refused. Among its group's sessions, use the one
		// closest in time to the proposal. Otherwise refused items would be missing from the statistics of every kind.
		groupSessions := sessionsByGroup[initiativeOf(item.id)]
		if len(groupSessions) == 0 {
			return false
		}
		closestSession := slices.MinFunc(groupSessions, func(a, b *sessionFacts) int {
			return cmp.Compare(a.openedAt.Sub(item.proposedAt).Abs(), b.openedAt.Sub(item.proposedAt).Abs())
		})
		return closestSession.kind == kind
	}

	return &Reading{
		decisions: filter(facts.decisions, func(d *decisionFacts) bool { return d.sessionKind == kind }),
		sessions:  filter(facts.sessions, func(s *sessionFacts) bool { return s.kind == kind }),
		items:     filter(facts.items, hasKind),
		advice:    filter(facts.advice, func(a *adviceFacts) bool { return a.sessionKind == kind }),
		visits:    facts.visits,
	}
}

// filter copies each match once, because facts are large and a growing slice would copy them several times.
func filter[T any](elements []T, matches func(*T) bool) (matching []T) {
	indexes := make([]int, 0, 64)
	for i := range elements {
		if matches(&elements[i]) {
			indexes = append(indexes, i)
		}
	}

	matching = slices.Grow(matching, len(indexes))
	for _, i := range indexes {
		matching = append(matching, elements[i])
	}
	return matching
}

// Join merges the sets of facts about different initiatives (groups) of one department, and sorts the facts by id.
func Join(factSets ...*Reading) *Reading {
	joined := &Reading{
		decisions:     concat(factSets, func(r *Reading) []decisionFacts { return r.decisions }),
		sessions:      concat(factSets, func(r *Reading) []sessionFacts { return r.sessions }),
		items:         concat(factSets, func(r *Reading) []itemFacts { return r.items }),
		advice:        concat(factSets, func(r *Reading) []adviceFacts { return r.advice }),
		visits:        concat(factSets, func(r *Reading) []Visit { return r.visits }),
		otherFindings: concat(factSets, func(r *Reading) []Finding { return r.otherFindings }),
	}
	if len(factSets) > 1 {
		joined.decisions = sortedBy(joined.decisions, func(d *decisionFacts) string { return d.id })
		joined.items = sortedBy(joined.items, func(i *itemFacts) string { return i.id })
		joined.advice = sortedBy(joined.advice, func(a *adviceFacts) string { return a.Item })
		slices.SortStableFunc(joined.otherFindings, func(a, b Finding) int { return cmp.Compare(a.Initiative, b.Initiative) })
	}

	return joined
}

func concat[T any](factSets []*Reading, factsOf func(*Reading) []T) []T {
	pickedSlices := make([][]T, len(factSets))
	for i, r := range factSets {
		pickedSlices[i] = factsOf(r)
	}
	return slices.Concat(pickedSlices...)
}

// sortedBy is stable. The facts are large, so it sorts keys and copies each fact once.
func sortedBy[T any](facts []T, idOf func(*T) string) []T {
	type sortKey struct {
		id    string
		index int
	}

	keys := make([]sortKey, len(facts))
	isSorted := true
	for n := range facts {
		keys[n] = sortKey{idOf(&facts[n]), n}
		if n > 0 && keys[n-1].id > keys[n].id {
			isSorted = false
		}
	}

	if isSorted {
		return facts
	}

	slices.SortFunc(keys, func(a, b sortKey) int { return cmp.Or(strings.Compare(a.id, b.id), a.index-b.index) })
	result := make([]T, len(facts))
	for n, key := range keys {
		result[n] = facts[key.index]
	}

	return result
}
