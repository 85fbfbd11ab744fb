package minutesfile

import (
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/text/markedtext"
)

// This file finds the mistakes that an import refuses only if they are new. Those that the record already has cannot be
// undone by a refusal, which would only keep its meeting from being corrected.

// Conflicts returns why f cannot be added to the record, at most MaxProblems.
func Conflicts(f *File, recorded *Recorded) Problems {
	problems := slices.Concat(
		reusedItemIDs(f, recorded), misspeltSides(f, recorded), adoptedByMinority(f, recorded), idsWithNames(f, recorded),
		revivedTitles(f, recorded), lostParagraphs(f, recorded),
	)
	return problems[:min(len(problems), MaxProblems)]
}

// revivedTitles finds the new titles that may be erased ones. The group and its items belong to many meetings, so the
// file of a new meeting can be older than the erasure.
func revivedTitles(f *File, recorded *Recorded) (problems Problems) {
	kept := normalize(f)
	keepErasedTexts(kept, recorded)
	if title := kept.Initiative.Title; recorded.GroupLostTitle && title != "" && title != recorded.Initiative.Title {
		problems = append(problems, f.problemAt("initiative.title", "minutes/erased-title"))
	}
	for i, item := range kept.Items {
		isRenamed := item.Title != recorded.Items[item.ID].Title && !recorded.wasReplacedElsewhere(item)
		if isRenamed && slices.Contains(recorded.ItemsWithLostTitle, item.ID) {
			problems = append(problems, f.problemAt(itemPath(i)+".title", "minutes/erased-title"))
		}
	}
	return problems
}

// misspeltSides finds the other words for a side, such as "patient". Parse has refused the typing errors.
func misspeltSides(f *File, recorded *Recorded) (problems Problems) {
	known := map[Constituency]bool{}
	for _, member := range recorded.Members {
		known[member.Constituency] = true
	}
	if recorded.Session != nil {
		for _, person := range recorded.Session.Participants {
			known[person.Constituency] = true
		}
	}

	for i, person := range f.Participants {
		if meant := MeantConstituency(string(person.Constituency)); meant != "" && !known[person.Constituency] {
			path := "participants[" + strconv.Itoa(i) + "].constituency"
			problems = append(problems, f.problemAt(path, "minutes/constituency", "near", meant))
		}
	}
	return problems
}

// adoptedByMinority covers the votes that the ledger cannot count, because they have no rule. It lets a rejection with
// more votes in favour pass, since many rules need more than a majority.
func adoptedByMinority(f *File, recorded *Recorded) (problems Problems) {
	if f.Initiative.StandingRule != nil || len(recorded.StandingRules) > 0 {
		return nil
	}

	known := recorded.decisionsByID()
	for i, item := range f.Items {
		for j, d := range item.Decisions {
			if d.IsAdoptedByMinority() && !known[d.ID].IsAdoptedByMinority() {
				problems = append(problems, f.problemAt(f.DecisionPath(i, j)+".stated_outcome", "minutes/adopted-by-minority"))
			}
		}
	}
	return problems
}

// IsAdoptedByMinority reports whether a vote without a rule is stated as adopted, with more votes against than for.
func (d Decision) IsAdoptedByMinority() bool {
	return d.rule() == nil && d.StatedOutcome == OutcomeAdopted && d.Tally != nil && d.Tally.For < d.Tally.Against
}

var idSeparators = strings.NewReplacer("-", " ", "_", " ")

// idsWithNames finds only full names, because a single word of a name can be any everyday word, such as Sala or Costa.
func idsWithNames(f *File, recorded *Recorded) (problems Problems) {
	var people []markedtext.Person
	for _, person := range (&importPlan{file: f, baseline: recorded}).people() {
		person.ID = strconv.Itoa(len(people)) // new participants have no pseudonym yet
		people = append(people, person)
	}

	names := markedtext.NewNames(people)
	check := func(path, id string, isRecorded bool) {
		if !isRecorded && aggregate.ContainsWord(id) && names.HasFullName(strings.ToUpper(idSeparators.Replace(id))) {
			problems = append(problems, f.problemAt(path+".id", "minutes/name-in-id"))
		}
	}
	checkItem := func(path string, item Item) {
		_, isRecorded := recorded.Items[item.ID]
		check(path, item.ID, isRecorded)
	}

	check("session", f.Session.ID, recorded.Session != nil)
	known := recorded.decisionsByID()
	for i, item := range f.Items {
		checkItem(itemPath(i), item)
		for j, d := range item.Decisions {
			_, isRecorded := known[d.ID]
			check(f.DecisionPath(i, j), d.ID, isRecorded)
		}
	}
	for i, item := range f.Refused {
		checkItem("refused_items["+strconv.Itoa(i)+"]", item)
	}
	return problems
}

func (r *Recorded) items() []Item {
	if r.Session == nil {
		return nil
	}
	return r.Session.Items
}

func (r *Recorded) decisionsByID() map[string]Decision {
	byID := map[string]Decision{}
	for _, item := range r.items() {
		for _, d := range item.Decisions {
			byID[d.ID] = d
		}
	}
	return byID
}
