package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Reading is a compact extract of the facts about one or more initiatives. Statistics, findings and trends for any
// period are computed from it. Unlike the aggregates, it is small enough to cache.
type Reading struct {
	decisions []decisionFacts
	sessions  []sessionFacts
	items     []itemFacts
	advice    []adviceFacts
	// otherFindings holds the findings that do not belong to a closed decision, such as cancelled votes.
	otherFindings []Finding
	// redacted is true if the data that could reveal individual ballots have been removed (see ForEvaluators).
	redacted bool
	// bands holds coarse ratings of the ballots (low, middle or high), which replace the redacted exact data.
	bands perDefinition[[]BallotSpan]
}

// perDefinition holds one value for each definition of service users: index 0 for Strict and index 1 for Broad.
type perDefinition[T any] [2]T

// under returns the value under the given definition of service users, Strict or Broad.
func (values perDefinition[T]) under(definition string) T {
	if definition == Broad {
		return values[1]
	}
	return values[0]
}

// userDefinitions lists the two definitions of service users, in the order in which perDefinition stores their values.
var userDefinitions = []string{Strict, Broad}

// sessionFacts holds the attendance and the speaking times of a session that has begun.
type sessionFacts struct {
	id                       string
	openedSeq                uint64
	attendance               perDefinition[Attendance]
	openedAt                 time.Time
	kind                     eventv1.SessionKind
	listedPeople             int                // number of people on the attendance list
	seconds                  int                // total speaking time
	turns                    int                // number of contributions to the discussion
	speakingTimes            []int              // seconds spoken by each person, sorted
	users                    perDefinition[int] // number of service users among the listed people
	usersSeconds, usersTurns perDefinition[int] // speaking time and number of contributions of the service users
}

// Reading extracts from all aggregates of the record the facts that the statistics and audit findings need. timeline
// must be built from the same events as the record. If timeline is nil, changes to the voting rule or the membership
// shortly before a vote are not detected.
func (r *Record) Reading(timeline *Timeline) *Reading {
	var parts []Part
	for _, a := range r.Initiatives {
		parts = append(parts, OfInitiative(a))
	}

	for _, s := range r.Sessions {
		parts = append(parts, OfSession(s))
	}

	for _, i := range r.Items {
		parts = append(parts, OfItem(i))
		for sessionID := range i.Item.SaidSeq { // each session that discussed the item
			parts = append(parts, OfTalk(i, sessionID))
		}
	}

	for _, d := range r.Undecided {
		parts = append(parts, OfUndecided(d))
	}

	for _, q := range r.Questionnaires {
		parts = append(parts, OfQuestionnaire(q))
	}

	for _, d := range r.Decisions {
		_, sessionID, _ := decision.Split(d.ID)
		roleInput := r.Case(d)
		agendaItem, changes := r.Item(d.Decision.Item), timeline.changesBefore(d)
		judgements := role.Judge(roleInput)
		parts = append(parts, OfDecision(d, agendaItem, r.Session(sessionID), roleInput, judgements, changes))
	}

	reading := Assemble(parts)
	for _, a := range r.Initiatives {
		reading.ApplyLabels(a.ID, a.Initiative.Labels)
	}

	return reading
}

// Assemble combines the facts of single aggregates (parts, in any order) into a Reading, from which statistics are
// computed. It also derives the facts that span several aggregates, such as whether an agenda item was decided.
func Assemble(parts []Part) *Reading {
	reading := &Reading{}
	isUserByMember := map[scopedID]perDefinition[bool]{}
	sessionsByID := map[string]*sessionPart{}
	var discussions []*discussion
	for i := range parts {
		part := &parts[i]
		switch {
		case part.decision != nil:
			reading.decisions = append(reading.decisions, *part.decision)
		case part.session != nil:
			sessionsByID[part.session.id] = part.session
		case part.item != nil:
			reading.items = append(reading.items, *part.item)
			if part.initiative != nil { // findings about the item's imported questionnaires
				reading.otherFindings = append(reading.otherFindings, part.initiative.findings...)
			}
		case part.discussion != nil:
			discussions = append(discussions, part.discussion)
		case part.initiative != nil:
			reading.otherFindings = append(reading.otherFindings, part.initiative.findings...)
			for _, m := range part.initiative.members {
				isUserByMember[scopedID{part.initiative.id, m.participant}] = m.isUser
			}
		}
	}

	slices.SortFunc(reading.decisions, func(a, b decisionFacts) int { return strings.Compare(a.id, b.id) })
	slices.SortFunc(reading.items, func(a, b itemFacts) int { return strings.Compare(a.id, b.id) })
	slices.SortFunc(discussions, func(a, b *discussion) int {
		return cmp.Or(strings.Compare(a.item, b.item), strings.Compare(a.session, b.session))
	})
	slices.SortStableFunc(reading.otherFindings, func(a, b Finding) int {
		return cmp.Or(strings.Compare(a.Initiative, b.Initiative), a.At.Compare(b.At))
	})

	reading.connectDecisions(sessionsByID, discussions)

	for i := range reading.items {
		agendaItem := &reading.items[i]
		proposer := scopedID{initiativeOf(agendaItem.id), agendaItem.proposer}
		agendaItem.proposedByUser = isUserByMember[proposer]
	}

	reading.flagImportantDecisions(isUserByMember)
	reading.addSpeakingTime(sessionsByID, discussions)
	return reading
}

// flagImportantDecisions sets markedImportant on a decision if, when voting opened, a service user had marked its
// agenda item as "important to me". It skips groups with only one service user, because the statistics would reveal
// that person's marks.
func (r *Reading) flagImportantDecisions(isUserByMember map[scopedID]perDefinition[bool]) {
	marksByItem := map[string][]item.Mark{}
	for i := range r.items {
		if len(r.items[i].marks) > 0 {
			marksByItem[r.items[i].id] = r.items[i].marks
		}
	}

	for definitionIndex := range userDefinitions {
		userCountByGroup := map[string]int{}
		for member, isUser := range isUserByMember {
			if isUser[definitionIndex] {
				userCountByGroup[member.scope]++
			}
		}

		for i := range r.decisions {
			d := &r.decisions[i]
			group := initiativeOf(d.id)
			isActiveUserMark := func(m item.Mark) bool {
				isByUser := isUserByMember[scopedID{group, m.By}][definitionIndex]
				return isByUser && m.Covers(d.openedAt)
			}
			d.users[definitionIndex].markedImportant = userCountByGroup[group] > 1 &&
				slices.ContainsFunc(marksByItem[d.item], isActiveUserMark)
		}
	}
}

// scopedID is a map key for an id that needs its context, such as a participant within a session.
type scopedID struct {
	scope string // id of an initiative or a session
	id    string // id of a participant or an agenda item
}

// connectDecisions fills in the facts that link decisions, agenda items, sessions and advice, for example whether an
// item was decided. It also adds a finding for each vote that overturned the previous vote on its item.
func (r *Reading) connectDecisions(sessions map[string]*sessionPart, discussions []*discussion) {
	decisionsByItem := map[string][]*decisionFacts{}
	decisionIDsByDiscussion := map[scopedID][]string{} // keyed by session id and item id
	itemsByID := map[string]*itemFacts{}
	for i := range r.items {
		itemsByID[r.items[i].id] = &r.items[i]
	}

	for _, meeting := range sessions {
		for _, id := range meeting.agenda {
			if item := itemsByID[id]; item != nil {
				item.onAgenda = true
			}
		}
	}

	for i := range r.decisions {
		d := &r.decisions[i]
		sessionID := d.sessionID()
		if meeting := sessions[sessionID]; meeting != nil {
			d.kind = meeting.kind
		}
		decisionsByItem[d.item] = append(decisionsByItem[d.item], d)
		key := scopedID{sessionID, d.item}
		decisionIDsByDiscussion[key] = append(decisionIDsByDiscussion[key], d.id)
		if item := itemsByID[d.item]; item != nil {
			item.addDecision(d)
		}
	}

	for i := range r.decisions {
		d := &r.decisions[i]
		if f, ok := d.rerunFinding(decisionsByItem[d.item]); ok {
			d.findings = append(slices.Clip(d.findings), f) // Clip, because the array is shared with the caller's Part
		}
	}

	for _, itemDiscussion := range discussions {
		meeting := sessions[itemDiscussion.session]
		for _, advice := range itemDiscussion.advice {
			advice.Item, advice.Session = itemDiscussion.item, itemDiscussion.session
			advice.decisions = decisionIDsByDiscussion[scopedID{advice.Session, advice.Item}]
			if meeting != nil {
				advice.kind, advice.byUser = meeting.kind, meeting.isUser(advice.By)
			}
			r.advice = append(r.advice, advice)
		}

		if item := itemsByID[itemDiscussion.item]; item != nil && meeting != nil {
			item.sessionKinds |= 1 << meeting.kind
		}
	}
}

// addDecision updates the agenda item with the result of one decision on it.
func (i *itemFacts) addDecision(d *decisionFacts) {
	i.decided = i.decided || !d.undecided

	switch {
	case d.isInForce:
		i.passed = true
	case d.undecided, d.awaitsManagement: // the result is still open
	default: // rejected, or overturned later
		i.failed = true
	}

	i.sessionKinds |= 1 << d.kind // add the kind to the bit set
}

// addSpeakingTime fills r.sessions with the turns and speaking times of each session that began with attendees.
func (r *Reading) addSpeakingTime(sessions map[string]*sessionPart, discussions []*discussion) {
	sessionIndexes := map[string]int{} // index in r.sessions, by session id
	secondsByPerson := map[scopedID]int{}
	for _, id := range slices.Sorted(maps.Keys(sessions)) {
		meeting := sessions[id]
		if meeting.openedAt.IsZero() || len(meeting.attendanceList) == 0 {
			continue
		}

		facts := sessionFacts{
			id: id, openedAt: meeting.openedAt, openedSeq: meeting.openedSeq, kind: meeting.kind,
			listedPeople: len(meeting.attendanceList), attendance: meeting.attendance,
		}
		for _, attendee := range meeting.attendanceList {
			secondsByPerson[scopedID{id, attendee.participant}] = 0 // people who never speak must be counted too
			for n := range userDefinitions {
				if attendee.isUser[n] {
					facts.users[n]++
				}
			}
		}

		sessionIndexes[id] = len(r.sessions)
		r.sessions = append(r.sessions, facts)
	}

	for _, itemDiscussion := range discussions {
		sessionIndex, isIncluded := sessionIndexes[itemDiscussion.session]
		if !isIncluded {
			continue
		}

		facts := &r.sessions[sessionIndex]
		for _, speaker := range itemDiscussion.speakers {
			facts.turns += speaker.turns
			facts.seconds += speaker.seconds
			secondsByPerson[scopedID{itemDiscussion.session, speaker.participant}] += speaker.seconds
			isUser := sessions[itemDiscussion.session].isUser(speaker.participant)
			for n := range userDefinitions {
				if isUser[n] {
					facts.usersTurns[n] += speaker.turns
					facts.usersSeconds[n] += speaker.seconds
				}
			}
		}
	}

	for person, seconds := range secondsByPerson {
		sessionID := person.scope
		facts := &r.sessions[sessionIndexes[sessionID]]
		facts.speakingTimes = append(facts.speakingTimes, seconds)
	}

	for i := range r.sessions {
		slices.Sort(r.sessions[i].speakingTimes)
	}
}

// FilterBySessionKind returns a reading with only the facts from one kind of session: its decisions, advice and
// speaking times, and the agenda items that it discussed or decided. Findings that do not belong to a closed decision
// are dropped. SESSION_KIND_UNSPECIFIED returns r itself.
func (r *Reading) FilterBySessionKind(kind eventv1.SessionKind) *Reading {
	if kind == eventv1.SessionKind_SESSION_KIND_UNSPECIFIED {
		return r
	}

	sessionsByGroup := map[string][]*sessionFacts{}
	for i := range r.sessions {
		group := initiativeOf(r.sessions[i].id)
		sessionsByGroup[group] = append(sessionsByGroup[group], &r.sessions[i])
	}

	hasKind := func(item *itemFacts) bool {
		if item.sessionKinds != 0 { // a bit set of the kinds of sessions that dealt with the item
			return item.sessionKinds&(1<<kind) != 0
		}

		// The item reached no session, for example because it was refused. It takes the kind of its group's session
		// that is nearest in time. Otherwise refused items would be missing from the statistics of every kind.
		sessions := sessionsByGroup[initiativeOf(item.id)]
		if len(sessions) == 0 {
			return false
		}
		nearest := slices.MinFunc(sessions, func(a, b *sessionFacts) int {
			return cmp.Compare(a.openedAt.Sub(item.proposedAt).Abs(), b.openedAt.Sub(item.proposedAt).Abs())
		})
		return nearest.kind == kind
	}

	return &Reading{
		decisions: filter(r.decisions, func(d *decisionFacts) bool { return d.kind == kind }),
		sessions:  filter(r.sessions, func(s *sessionFacts) bool { return s.kind == kind }),
		items:     filter(r.items, hasKind),
		advice:    filter(r.advice, func(a *adviceFacts) bool { return a.kind == kind }),
	}
}

func filter[T any](elements []T, matches func(*T) bool) (matching []T) {
	for i := range elements {
		if matches(&elements[i]) {
			matching = append(matching, elements[i])
		}
	}
	return matching
}

// Join combines the readings of different initiatives of one department, and sorts their facts by id.
func Join(readings ...*Reading) *Reading {
	joined := JoinDepartments(readings...)
	if len(readings) > 1 {
		joined.decisions = sortedBy(joined.decisions, func(d *decisionFacts) string { return d.id })
		joined.items = sortedBy(joined.items, func(i *itemFacts) string { return i.id })
		joined.advice = sortedBy(joined.advice, func(a *adviceFacts) string { return a.Item })
		slices.SortStableFunc(joined.otherFindings, func(a, b Finding) int { return cmp.Compare(a.Initiative, b.Initiative) })
	}

	return joined
}

// JoinDepartments concatenates the facts of several departments into one reading. It does not sort them by id, because
// ids are unique only within a department.
func JoinDepartments(readings ...*Reading) *Reading {
	return &Reading{
		decisions:     concat(readings, func(r *Reading) []decisionFacts { return r.decisions }),
		sessions:      concat(readings, func(r *Reading) []sessionFacts { return r.sessions }),
		items:         concat(readings, func(r *Reading) []itemFacts { return r.items }),
		advice:        concat(readings, func(r *Reading) []adviceFacts { return r.advice }),
		otherFindings: concat(readings, func(r *Reading) []Finding { return r.otherFindings }),
	}
}

// concat calls factsOf on each reading and concatenates the results.
func concat[T any](readings []*Reading, factsOf func(*Reading) []T) []T {
	lists := make([][]T, len(readings))
	for i, r := range readings {
		lists[i] = factsOf(r)
	}
	return slices.Concat(lists...)
}

// sortedBy returns the facts stably sorted by id. The facts are large, so it sorts keys and copies each fact once.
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
