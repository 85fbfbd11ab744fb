package search

import (
	"strconv"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/jointdocument"
	"tavolo/pkg/domain/session"
	"tavolo/services/views/internal/present"
)

// The kinds of results.
const (
	kindDecision      = "decision"
	kindItem          = "item"
	kindMinutes       = "minutes"
	kindTask          = "task"
	kindJointDocument = "jointdocument"
	kindAttachment    = "attachment"
)

// entry is one searchable object, such as a decision or a task. It is immutable once it is in the index.
type entry struct {
	kind, id string
	// rowID is the row id of the aggregate that this entry was built from. For a task, that is its initiative.
	rowID int64
	// item is the id of the agenda item that this entry was built from, or "".
	item string
	// date is the time by which results are sorted.
	date  time.Time
	texts []indexedText
	// isDiscussion is set if the entry holds what people said about one agenda item in one meeting.
	isDiscussion bool
	// document is set if the entry is a jointly written document. Its texts then include old wordings that have been
	// replaced, so a match must be checked against the current text.
	document *jointdocument.State
	// notes is set if the entry holds the notes of a meeting. Its texts then include names and sentences that their
	// owners may not want shown.
	notes *session.State
}

// indexedText is an encrypted text together with the hashed stems of its words.
type indexedText struct {
	encrypted decider.Words
	terms     termSet
	reach     reach
}

// reach says which of the readers of an entry read one of its texts.
type reach int

const (
	everyReader reach = iota
	// alsoPublic is insideOnly, unless the decision is public.
	alsoPublic
	insideOnly
)

func (e *entry) add(texts ...decider.Words) *entry { return e.addFor(everyReader, texts...) }

func (e *entry) addFor(readers reach, texts ...decider.Words) *entry {
	for _, sealed := range texts {
		if sealed.Sealed != nil {
			e.texts = append(e.texts, indexedText{encrypted: sealed, reach: readers})
		}
	}
	return e
}

// newEntries returns the search entries for the objects in an aggregate, without their search terms. listedAt is the
// date that lists show for the aggregate.
func newEntries(agg *aggregate.Aggregate, listedAt time.Time) (entries []*entry) {
	aggregateEntry := func(kind string) *entry { return &entry{kind: kind, id: agg.ID, date: listedAt} }

	switch agg.Kind {
	case aggregate.Initiative:
		for _, task := range agg.Initiative.Tasks {
			taskEntry := &entry{kind: kindTask, id: strconv.Itoa(int(task.Number)), date: task.TakenAt}
			entries = append(entries, taskEntry.add(task.Text))
		}
	case aggregate.Session:
		entries = append(entries, aggregateEntry(kindMinutes).add(agg.Session.Title))
		if len(agg.Session.Notes) > 0 {
			entries = append(entries, aggregateEntry(kindMinutes).addNotes(agg.Session))
		}
		for _, file := range agg.Session.Documents {
			if !file.Withdrawn && !file.Hidden && !file.Forgotten {
				entries = append(entries, aggregateEntry(kindAttachment).addFor(insideOnly, file.Title))
			}
		}
	case aggregate.Item:
		itemEntry := aggregateEntry(kindItem).add(agg.Item.Title)
		for _, link := range agg.Item.Attachments {
			itemEntry.addFor(insideOnly, link.Title)
		}
		entries = append(contributionEntries(agg.Item), itemEntry)
		for _, e := range entries {
			e.item = agg.ID
		}
	case aggregate.Decision:
		if agg.Decision.Summary().Status != decision.StatusStruck {
			entries = append(entries, aggregateEntry(kindDecision).addDecision(agg.Decision).addAnswers(agg.Decision))
		}
	case aggregate.JointDocument:
		documentEntry := aggregateEntry(kindJointDocument).add(agg.JointDocument.Title)
		documentEntry.document = agg.JointDocument
		for _, wording := range documentEntry.document.Revisions() {
			documentEntry.add(wording.Words)
		}
		entries = append(entries, documentEntry)
	}

	return entries
}

func (e *entry) addNotes(meeting *session.State) *entry {
	e.isDiscussion, e.notes = true, meeting
	for _, paragraph := range meeting.Notes {
		e.add(paragraph.Text)
		for _, name := range paragraph.Names {
			e.add(name.Name)
		}
	}
	return e
}

func (e *entry) addDecision(vote *decision.State) *entry {
	e.add(vote.Wording())
	for _, option := range vote.Options {
		e.add(option.Title)
	}

	return e
}

// addAnswers adds the words of the answer and of the other steps that stand, but no member's objection or doubt.
func (e *entry) addAnswers(vote *decision.State) *entry {
	for _, act := range decision.StandingActs(vote) {
		if act.Words.Sealed == nil || decision.IsObjection(act.Kind) || followup.IsDoubt(act) {
			continue
		}

		if act.Words.Sealed == present.SealedRequestTexts(vote).Reason.Sealed {
			e.addFor(alsoPublic, act.Words)
		} else {
			e.addFor(insideOnly, act.Words)
		}
	}
	return e
}

// contributionEntries skips withdrawn, hidden and erased contributions.
func contributionEntries(agendaItem *item.State) (entries []*entry) {
	bySession := map[string]*entry{}
	for _, contribution := range agendaItem.Contributions {
		if contribution.Withdrawn || contribution.Hidden || contribution.Forgotten {
			continue
		}

		session := contribution.Session
		if bySession[session] == nil {
			bySession[session] = &entry{kind: kindMinutes, id: session, date: contribution.At, isDiscussion: true}
			entries = append(entries, bySession[session])
		}
		bySession[session].add(contribution.Words)
	}

	return entries
}

func visibleTextNumbers(document *jointdocument.State) (numbers []uint32) {
	for _, passage := range document.Passages {
		numbers = append(numbers, passage.CurrentRevisions()...)
	}
	if n := len(document.Versions); n > 0 {
		for _, passage := range document.Versions[n-1].Passages {
			numbers = append(numbers, passage.Text)
		}
	}

	return numbers
}
