package minutesfile

import (
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file selects the questionnaires and focus groups that an exported agenda item lists. record_sources_convert.go
// converts each of them.

// SourceRecord is the recorded state of a closed questionnaire or focus group: a source of opinions on an agenda item.
type SourceRecord struct {
	// People identifies the questionnaire or focus group, and says who was asked and who answered.
	People   *eventv1.ConsultedSource
	Title    decider.Words
	ClosedAt time.Time
	// Result has the questions and their totals. It is nil for a focus group that was held in Tavolo.
	Result *questionnaire.State
}

func (r *Record) addSources(
	f *File, itemState ItemRecord, decisions []DecisionRecord, shortIDs map[string]string, decrypt Open,
) {
	list := sourceList{file: f, item: &f.Items[len(f.Items)-1], shortIDs: shortIDs, decrypt: decrypt, omitsSides: r.omitsSides}
	nativeSources := r.Sources[itemState.ID]

	// The sources that were imported with this session are listed first.
	allSources := slices.Clone(nativeSources)
	for _, imported := range itemState.StatedSources(r.fullSessionID()) {
		result := imported.Result
		source := SourceRecord{
			People: imported.Consultation(), Title: result.Title, ClosedAt: result.ClosesAt, Result: result,
		}
		allSources = append(allSources, source)
		if imported.In == r.fullSessionID() {
			list.add(source)
		}
	}

	for i, d := range decisions {
		if !list.item.Decisions[i].MemberRequest {
			list.item.Decisions[i].Sources = new(list.addDecisionSources(d.Sources, allSources))
		}
	}

	for _, source := range nativeSources {
		if !containsSource(list.listedSources, source.People) && f.closedBySessionEnd(source) {
			list.add(source)
		}
	}

	list.omitDefaults()
}

// sourceList builds the list of questionnaires and focus groups for one agenda item of an exported file.
type sourceList struct {
	file *File
	item *Item
	// listedSources has the event log's id and respondents for each entry of item.Sources, in the same order.
	listedSources []*eventv1.ConsultedSource
	shortIDs      map[string]string // maps a pseudonym to the file's participant id, such as "u1"
	decrypt       Open
	omitsSides    bool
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
	l.listedSources = append(l.listedSources, record.People)
}

func containsSource(list []*eventv1.ConsultedSource, wanted *eventv1.ConsultedSource) bool {
	return slices.ContainsFunc(list, func(entry *eventv1.ConsultedSource) bool { return sameSource(entry, wanted) })
}

// addDecisionSources returns the exported ids of the questionnaires and focus groups (sources) that informed a
// decision. It adds each source that the exported item does not list yet, taking its title and results from allSources.
//
// Each snapshot has one source's respondents at the time voting opened; roles are computed from them. A source is
// listed twice if its snapshots differ between two votes, for example because someone withdrew their answers.
func (l *sourceList) addDecisionSources(snapshots []*eventv1.ConsultedSource, allSources []SourceRecord) []string {
	ids := []string{} // not nil, so that the file says "sources: []"
	for _, snapshot := range snapshots {
		isIdentical := func(listed *eventv1.ConsultedSource) bool {
			if l.omitsSides { // two snapshots can differ only by sides
				return sameSource(listed, snapshot)
			}
			return proto.Equal(listed, snapshot)
		}
		index := slices.IndexFunc(l.listedSources, isIdentical)
		if index < 0 {
			fullRecord := findSource(allSources, snapshot)
			fullRecord.People = snapshot
			l.add(fullRecord)
			index = len(l.listedSources) - 1
		}
		ids = append(ids, l.item.Sources[index].ID)
	}

	return ids
}

// omitDefaults removes a decision's list of sources (questionnaires and focus groups) if the list names every source of
// the agenda item. That is the default, so the exported file does not need it.
func (l *sourceList) omitDefaults() {
	// A source that closed on the day of the session may have closed after a vote. Parse then requires explicit lists.
	if slices.ContainsFunc(l.item.Sources, l.file.closedOnOrAfterSessionDay) {
		return
	}

	for i, d := range l.item.Decisions {
		if !d.MemberRequest && len(*d.Sources) == len(l.item.Sources) {
			l.item.Decisions[i].Sources = nil
		}
	}
}

// closedBySessionEnd accepts any time on the day of a session that has no end time.
func (f *File) closedBySessionEnd(survey SourceRecord) bool {
	sameDayWithoutEndTime := f.Session.ClosedAt.IsZero() && formatDay(survey.ClosedAt) == formatDay(f.sessionEnd())
	return sameDayWithoutEndTime || !survey.ClosedAt.After(f.sessionEnd())
}

func sameSource(a, b *eventv1.ConsultedSource) bool {
	return a.Questionnaire == b.Questionnaire && a.Session == b.Session
}

func findSource(sources []SourceRecord, wanted *eventv1.ConsultedSource) SourceRecord {
	for _, source := range sources {
		if sameSource(source.People, wanted) {
			return source
		}
	}
	return SourceRecord{}
}

// protectedSourceIDs returns the ids of the item's questionnaires and focus groups that an import of this session must
// not change. An import may change only those that were imported with the same session. loggedMinutes holds the minutes
// that the event log already has for the session, or is nil.
func (r *Record) protectedSourceIDs(record ItemRecord, loggedMinutes *File) (ids []string) {
	for _, link := range record.Sources {
		ids = append(ids, localIDOf(link.Questionnaire+link.Session)) // only one of the two is set
	}

	if loggedMinutes != nil {
		ids = append(ids, loggedMinutes.sourceIDs(localIDOf(record.ID))...)
	}

	importedWithSession := map[string]bool{}
	for _, imported := range record.Stated {
		if imported.In == r.fullSessionID() {
			importedWithSession[localIDOf(decision.SourceID(imported.Consultation()))] = true
		}
	}

	return slices.DeleteFunc(ids, func(id string) bool { return importedWithSession[id] })
}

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
