package minutesdraft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// roster finds the people of a draft by name. Its maps hold indexes into draft.People, keyed by the normalized whole
// name and by each word of a name.
type roster struct {
	draft  *apiv1.ReadDocumentResponse
	byName map[string]int
	byWord map[string][]int
}

func newRoster(draft *apiv1.ReadDocumentResponse) *roster {
	return &roster{draft: draft, byName: map[string]int{}, byWord: map[string][]int{}}
}

// add appends a person to the draft and returns the person's index. listStart is the index of the first person of the
// current list. If an earlier list has exactly the same name, add returns that entry instead. Similar names, and equal
// names within one list, stay separate people.
func (r *roster) add(person *apiv1.GuessedPerson, listStart int) int {
	key := foldedKey(person.Name)
	if earlier, ok := r.byName[key]; ok && earlier < listStart {
		return earlier
	}

	index := len(r.draft.People)
	r.draft.People, r.byName[key] = append(r.draft.People, person), index
	for _, word := range slices.Compact(slices.Sorted(strings.FieldsSeq(key))) {
		r.byWord[word] = append(r.byWord[word], index)
	}

	return index
}

// find returns the index of the person whom a full or partial name, such as a surname, refers to. A match of the whole
// name wins over partial matches. ok is false if no person or several people match.
func (r *roster) find(name string) (index int, ok bool) {
	words := foldedWords(name)

	// Only the people who share the rarest word of the name are compared, which keeps long lists fast.
	var candidates []int
	for _, word := range words {
		people, isInitial := r.byWord[word], len(word) <= 1
		if !isInitial && (candidates == nil || len(people) < len(candidates)) {
			candidates = people
		}
	}

	var wholeMatches, partialMatches []int
	for _, candidate := range candidates {
		fullName := foldedWords(r.draft.People[candidate].Name)
		switch {
		case !containsName(fullName, words):
		case len(fullName) == len(words):
			wholeMatches = append(wholeMatches, candidate)
		default:
			partialMatches = append(partialMatches, candidate)
		}
	}

	matches := wholeMatches
	if len(matches) == 0 {
		matches = partialMatches
	}
	if len(matches) != 1 {
		return 0, false
	}
	return matches[0], true
}

func containsName(full, short []string) bool {
	for _, word := range short {
		isInitial := len(word) == 1
		matches := func(other string) bool { return other == word || (isInitial && strings.HasPrefix(other, word)) }
		if !slices.ContainsFunc(full, matches) {
			return false
		}
	}
	return true
}

func countVoters(draft *apiv1.ReadDocumentResponse) uint64 {
	var listedVoters uint64
	for _, person := range draft.People {
		if !person.Absent || person.ByProxy {
			listedVoters++
		}
	}
	return max(listedVoters, uint64(draft.Present))
}

// readList adds the people of a list if every line of it is understood, and otherwise suggests its lines.
func (b *draftBuilder) readList(list *section) {
	style := newListStyle(list)
	switch {
	case style.people == 0 && b.namesNoOne(list):
	case b.isReliableList(list, style):
		listStart := len(b.draft.People)
		for _, entry := range list.sentences {
			people := parseEntries(entry.text)
			b.addPeople(list, entry.line, people, takeProxyHolders(people), listStart)
		}
		b.filledEntries = append(b.filledEntries, list.offers()...)
		b.hasUnreadPeople = b.hasUnreadPeople || b.hasUnreadName(list)
	default:
		b.draft.Unused = append(b.draft.Unused, list.offers()...)
	}

	if _, ok := b.firstItemByPresence[list.presence]; !ok && style.people > 0 {
		b.firstItemByPresence[list.presence] = list.item // lists under later agenda items will not be trusted
	}
}

// nobodyPattern matches an entry that says that a list is empty.
var nobodyPattern = lazy(`(?i)^\W*(?:nessun[oa]|none|nil|nobody|0)?\W*$`)

// namesNoOne reports whether a list says "none", or gives only the number of people.
func (b *draftBuilder) namesNoOne(list *section) bool {
	hasText := func(entry sentence) bool { return !nobodyPattern().MatchString(entry.text) }
	isHeadCount := b.draft.Present > 0 && headCountPattern().MatchString(list.label.text) && !namesSomeone(list.label.text)
	return isHeadCount || !slices.ContainsFunc(list.sentences, hasText)
}

// addPeople adds the people of one line of a list. listStart is the index of the list's first person.
func (b *draftBuilder) addPeople(
	list *section, line int, people []*apiv1.GuessedPerson, holders map[*apiv1.GuessedPerson]string, listStart int,
) {
	for _, person := range people {
		person.Line = uint32(line)
		person.ByProxy = person.ByProxy || list.presence == byProxy
		person.Absent = list.isAbsent(person)
		person.Excused = person.Excused || list.presence == excused
		person.WithoutSay = !person.Absent && (person.WithoutSay || list.hasOnlyGuests())

		index := b.roster.add(person, listStart)
		listed := b.draft.People[index]
		if listed.Absent { // an earlier list may have recorded only the absence
			listed.ByProxy = listed.ByProxy || person.ByProxy
			listed.Excused = listed.Excused || person.Excused
		}
		if holder, ok := b.roster.byName[holders[person]]; ok && listed.ByProxy {
			listed.ProxyHolder = new(uint32(holder))
		}
	}
}

// takeProxyHolders replaces the indexes that parsePeople sets, which hold only within one line, by the holders' names.
func takeProxyHolders(people []*apiv1.GuessedPerson) map[*apiv1.GuessedPerson]string {
	holders := map[*apiv1.GuessedPerson]string{}
	for _, person := range people {
		if person.ProxyHolder != nil {
			holders[person], person.ProxyHolder = foldedKey(people[*person.ProxyHolder].Name), nil
		}
	}
	return holders
}

// hasOnlyGuests reports whether the label of a list is like "Guests present:", and not like "Members and guests:".
func (s *section) hasOnlyGuests() bool {
	label, _, _ := strings.Cut(strings.TrimSuffix(s.label.text, s.sentences[0].text), ":")
	return withoutSayPattern().MatchString(label) && !conjunctionPattern().MatchString(label)
}

func (s *section) isAbsent(person *apiv1.GuessedPerson) bool {
	return person.Absent || person.ByProxy || s.presence.isAway()
}

// isAffiliation reports whether an entry describes the person before it, as "Comune di Lodi" does.
func isAffiliation(entry string) bool {
	first := stringAt(foldedWords(entry), 0)
	return !standsForUnnamed(entry) && (jobWords[first] || nonNameWords[first]) && !articles[first]
}

func parseEntries(text string) []*apiv1.GuessedPerson { return parseLine(text).people }

// parseLine is parseList for a line that may have checkboxes.
func parseLine(text string) (parsed parsedList) {
	options := parseOptions(text)
	if options == nil {
		return parseList(text)
	}

	for _, option := range options {
		part := parseList(option.text)
		for _, person := range part.people {
			person.Absent, person.ProxyHolder = person.Absent || !option.ticked, nil
			parsed.people = append(parsed.people, person)
		}
		parsed.unread = slices.Concat(parsed.unread, part.proseEntries, part.unread)
	}

	return parsed
}

func isCheckedList(text string) bool {
	options := parseOptions(text)
	lacksName := func(o option) bool { return !isNameList(o.text, requireSurname) }
	return options != nil && !slices.ContainsFunc(options, lacksName)
}

type officeStatement struct {
	words  pattern
	office eventv1.Office
}

// officeStatements match sentences that give a person a role in this meeting (chair, secretary, …), such as "Chaired by
// Ada Riva". A mere title, as in "ha scritto il presidente Valli" (President Valli wrote), does not match.
var officeStatements = []officeStatement{
	{
		lazy(`(?i)(?:\bpresiede(?:va)?(?: l'assemblea| la (?:seduta|riunione))?|\bassume la presidenza|\bchaired by` +
			`|^(?:presidente|chair\pL*)\s*:)\s*(.+)|^(?:il|la) presidente,? (.+?),? (?:dichiara aperta|apre)`),
		eventv1.Office_OFFICE_CHAIR,
	},
	{
		lazy(`(?i)(?:\bverbalizza\b|\bfunge(?:re)? da segretari[oa]|\bredige il verbale|\bminutes(?: taken)? by` +
			`|^(?:segretari[oa]|verbalizzante|secretary)\s*:)\s*(.+)`),
		eventv1.Office_OFFICE_SECRETARY,
	},
	{
		lazy(`(?i)(?:^(?:facilita|conduce|modera)\b|^(?:facilitat|moderat)\pL+\s*:)\s*(.+)`),
		eventv1.Office_OFFICE_FACILITATOR,
	},
	{lazy(`(?i)(?:^coordina\b|^coordinat\pL+\s*:)\s*(.+)`), eventv1.Office_OFFICE_COORDINATOR},
}

func (b *draftBuilder) readOffices(opening []sentence) {
	const maxLinesBelowList = 6 // further down, an office is usually the result of an election

	if len(b.draft.People) == 0 {
		return
	}
	lastListLine := int(b.draft.People[len(b.draft.People)-1].Line)

	for _, s := range opening {
		if s.line > lastListLine+maxLinesBelowList {
			break
		}

		for _, statement := range officeStatements {
			index, ok := b.findHolder(statement, s.text)
			if !ok {
				continue
			}
			if person := b.draft.People[index]; !person.Absent && !slices.Contains(person.Offices, statement.office) {
				person.Offices = append(person.Offices, statement.office)
			}
		}
	}
}

// statesKnownOffice reports whether a sentence gives an office to a person who is in the draft.
func (b *draftBuilder) statesKnownOffice(text string) bool {
	return slices.ContainsFunc(officeStatements, func(statement officeStatement) bool {
		_, ok := b.findHolder(statement, text)
		return ok
	})
}

func (b *draftBuilder) findHolder(statement officeStatement, text string) (index int, ok bool) {
	match := statement.words().FindStringSubmatch(text)
	if match == nil {
		return 0, false
	}
	return b.roster.find(leadingName(strings.Join(match[1:], ""))) // only one of the groups has matched
}

// dropDoubtfulOffices removes the offices of absent people, and each office that several people hold. Such a title
// names a position in the organisation or elsewhere, not a task in this meeting.
func (b *draftBuilder) dropDoubtfulOffices() {
	holders := map[eventv1.Office]int{}
	for _, person := range b.draft.People {
		for _, office := range person.Offices {
			holders[office]++
		}
	}

	for _, person := range b.draft.People {
		person.Offices = slices.DeleteFunc(person.Offices, func(office eventv1.Office) bool {
			return person.Absent || holders[office] > 1
		})
	}
}
