package minutes

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file selects the questionnaires and focus groups that an exported agenda item lists. record_sources_convert.go
// converts each of them.

// SourceRecord is a closed questionnaire or focus group.
type SourceRecord struct {
	// People holds the id of the questionnaire or focus group, and who was asked and who answered.
	People   *eventv1.ConsultedSource
	Title    decider.Words
	ClosedAt time.Time
	// Result has the questions and their totals. It is nil for a focus group that was held in Tavolo.
	Result *questionnaire.State
}

// addSources adds the questionnaires and focus groups (sources) to the last agenda item in f, and lists in each of its
// decisions the sources that informed that decision. record and decisions are the recorded state of that item.
func (r *Record) addSources(
	f *File, record ItemRecord, decisions []DecisionRecord, shortIDs map[string]string, decrypt Open,
) {
	list := sourceList{file: f, item: &f.Items[len(f.Items)-1], shortIDs: shortIDs, decrypt: decrypt}
	runInTavolo := r.Sources[record.ID]

	// Collect the sources from imported minutes too. List those that were imported with this session first.
	allSources := slices.Clone(runInTavolo)
	for _, imported := range record.StatedSources(r.fullSessionID()) {
		result := imported.Result
		source := SourceRecord{People: imported.People, Title: result.Title, ClosedAt: result.ClosesAt, Result: result}
		allSources = append(allSources, source)
		if imported.In == r.fullSessionID() {
			list.add(source)
		}
	}

	for i, d := range decisions {
		sourceIDs := list.addDecisionSources(d.Sources, allSources)
		list.item.Decisions[i].Sources = &sourceIDs
	}

	// Also list the sources that prepared the item without informing any of its decisions.
	for _, source := range runInTavolo {
		if !containsSource(list.participation, source.People) && f.closedBySessionEnd(source) {
			list.add(source)
		}
	}

	list.omitDefaults()
}

// sourceList builds the list of questionnaires and focus groups for one agenda item of an exported file.
type sourceList struct {
	file *File
	item *Item
	// participation has the recorded respondents of each entry of item.Sources, in the same order.
	participation []*eventv1.ConsultedSource
	shortIDs      map[string]string
	decrypt       Open
}

// add appends a questionnaire or focus group (source) to the exported agenda item. If its id is already in use there,
// the id gets a suffix such as "-2".
func (l *sourceList) add(record SourceRecord) {
	source := l.file.exportSource(record, l.shortIDs, l.decrypt)

	const maxStemLength = MaxIDLength - len("-1000") // leaves room for the suffix
	stem := source.ID[:min(len(source.ID), maxStemLength)]
	isTaken := func(other Source) bool { return other.ID == source.ID }
	for n := 2; slices.ContainsFunc(l.item.Sources, isTaken); n++ {
		source.ID = stem + "-" + strconv.Itoa(n)
	}

	l.item.Sources = append(l.item.Sources, source)
	l.participation = append(l.participation, record.People)
}

// containsSource reports whether list has an entry for the same questionnaire or focus group as wanted.
func containsSource(list []*eventv1.ConsultedSource, wanted *eventv1.ConsultedSource) bool {
	return slices.ContainsFunc(list, func(entry *eventv1.ConsultedSource) bool { return sameSource(entry, wanted) })
}

// addDecisionSources returns the file's ids for the questionnaires and focus groups (sources) that informed a decision.
// It adds each source that the exported item does not list yet.
//
// atOpening has each source's respondents at the time voting opened; roles are computed from them. A source is listed
// twice if its respondents differed between two votes, for example because someone withdrew their answers.
func (l *sourceList) addDecisionSources(atOpening []*eventv1.ConsultedSource, allSources []SourceRecord) []string {
	ids := []string{} // not nil, so that the file says "sources: []"
	for _, participation := range atOpening {
		isIdentical := func(listed *eventv1.ConsultedSource) bool { return proto.Equal(listed, participation) }
		index := slices.IndexFunc(l.participation, isIdentical)
		if index < 0 {
			source := findSource(allSources, participation)
			source.People = participation
			l.add(source)
			index = len(l.participation) - 1
		}
		ids = append(ids, l.item.Sources[index].ID)
	}

	return ids
}

// omitDefaults removes a decision's list of sources (questionnaires and focus groups) if the list names every source of
// the agenda item. That is the default, so the exported file does not need it.
func (l *sourceList) omitDefaults() {
	// Keep the lists if the dates alone do not show that every source closed before the votes.
	if slices.ContainsFunc(l.item.Sources, l.file.closedOnOrAfterSessionDay) {
		return
	}

	for i, d := range l.item.Decisions {
		if len(*d.Sources) == len(l.item.Sources) {
			l.item.Decisions[i].Sources = nil
		}
	}
}

// closedBySessionEnd reports whether a questionnaire or focus group closed by the end of the session. If the session
// has no end time, any time on the day of the session qualifies.
func (f *File) closedBySessionEnd(source SourceRecord) bool {
	onDayOfOpenSession := f.Session.ClosedAt.IsZero() && formatDay(source.ClosedAt) == formatDay(f.sessionEnd())
	return onDayOfOpenSession || !source.ClosedAt.After(f.sessionEnd())
}

// sameSource reports whether a and b refer to the same questionnaire or focus group.
func sameSource(a, b *eventv1.ConsultedSource) bool {
	return a.Questionnaire == b.Questionnaire && a.Session == b.Session
}

// findSource returns the entry of sources that refers to the same questionnaire or focus group as wanted, or the zero
// value.
func findSource(sources []SourceRecord, wanted *eventv1.ConsultedSource) SourceRecord {
	for _, source := range sources {
		if sameSource(source.People, wanted) {
			return source
		}
	}
	return SourceRecord{}
}

// protectedSourceIDs returns the ids of the item's questionnaires and focus groups that an import of this session must
// not change. An import may change only those that were imported with the same session. session is the recorded session
// as a file, or nil.
func (r *Record) protectedSourceIDs(record ItemRecord, session *File) (ids []string) {
	for _, link := range record.Sources {
		ids = append(ids, localIDOf(link.Questionnaire+link.Session)) // only one of the two is set
	}

	if session != nil {
		ids = append(ids, session.sourceIDs(localIDOf(record.ID))...)
	}

	importedWithSession := map[string]bool{}
	for _, imported := range record.Stated { // the sources from imported minutes
		if imported.In == r.fullSessionID() {
			fullID := decision.SourceID(imported.People)
			importedWithSession[localIDOf(fullID)] = true
		}
	}

	return slices.DeleteFunc(ids, func(id string) bool { return importedWithSession[id] })
}

// sourceIDs returns the ids of the questionnaires and focus groups of the agenda item with the given id.
func (f *File) sourceIDs(itemID string) (ids []string) {
	for _, item := range f.Items {
		if item.ID != itemID {
			continue
		}
		for _, source := range item.Sources {
			ids = append(ids, source.ID)
		}
	}
	return ids
}
