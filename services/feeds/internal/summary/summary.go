// Package summary writes the weekly or monthly e-mail about a list of public decisions. It performs no I/O.
package summary

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/daywords"
	"tavolo/internal/gaptext"
	"tavolo/internal/outcometext"
	"tavolo/internal/publiclist"
	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/feed"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

const (
	maxDecisionsPerSection = 50
	maxMeetings            = 10
	maxWaiting             = 10
)

// News is what a summary is written from.
type News struct {
	// Base is the address of the installation.
	Base   string
	Filter *feedv1.PublicFilter
	// Departments has the public groups within the filter.
	Departments []*apiv1.WorkspaceView
	Since, Now  time.Time
	// Entries are those that no earlier summary considered, newest first.
	Entries []*feedv1.Entry
	// Overdue has all overdue decisions of the list. A deadline passes without an entry.
	Overdue []*apiv1.GroupDecision
	// Waiting has the requests of the list that wait for an answer, longest first. They are no news by themselves.
	Waiting  []*apiv1.GroupDecision
	Meetings []publiclist.Meeting
}

// The sections of a summary, as keys of their headings.
const (
	answered     = "feed/part-answered"
	waitedLong   = "entry/waited_long"
	asked        = "feed/summary-asked"
	decided      = "feed/part-decided"
	byOthers     = "feed/summary-by-others"
	refused      = "feed/summary-refused"
	overdue      = "feed/summary-overdue"
	carriedOut   = "feed/summary-done"
	otherNews    = "feed/summary-other"
	stillWaiting = "feed/part-waiting"
)

var newsSections = []string{answered, waitedLong, asked, decided, byOthers, refused, overdue, carriedOut, otherNews}

// Write returns a summary. Its text is empty if no decision has changed; meetings alone are no news.
func (n News) Write(lang, stopLink string) (subject, text string) {
	items := n.itemsBySection(lang)
	restores := slices.DeleteFunc(slices.Clone(n.Entries), func(entry *feedv1.Entry) bool {
		return entry.Kind != feedv1.EntryKind_ENTRY_KIND_RECORD_RESTORED
	})
	if len(items)+len(restores) == 0 {
		return "", ""
	}

	subject = catalogue.Feeds.Say(lang, "feed/title")
	if title := publiclist.Title(lang, n.Filter, n.Departments); title != "" {
		subject = catalogue.Feeds.Say(lang, "feed/summary-title", "what", title)
	}

	paragraphs := []string{catalogue.Feeds.Say(lang, "feed/summary-intro", "day", daywords.Day(lang, n.Since))}
	for _, entry := range restores {
		paragraphs = append(paragraphs, feed.Title(lang, entry)+"\n"+strings.Join(feed.Lines(lang, entry), "\n"))
	}
	for _, section := range newsSections {
		paragraphs = appendSection(paragraphs, lang, section, items[section], maxDecisionsPerSection)
	}
	paragraphs = appendSection(paragraphs, lang, stillWaiting, n.waitingItems(lang), maxWaiting)
	paragraphs = appendSection(paragraphs, lang, "feed/summary-meetings", n.meetingItems(lang), maxMeetings)
	paragraphs = append(paragraphs,
		catalogue.Feeds.Say(lang, "feed/summary-all")+"\n"+n.Base+publiclist.Address(n.Filter, ""),
		catalogue.Feeds.Say(lang, "feed/summary-stop")+"\n"+stopLink)

	return typed.Line(subject), strings.Join(paragraphs, "\n\n") + "\n"
}

func appendSection(paragraphs []string, lang, headingKey string, items []string, limit int) []string {
	if len(items) == 0 {
		return paragraphs
	}

	paragraphs = append(paragraphs, "== "+catalogue.Feeds.Say(lang, headingKey)+" ==")
	paragraphs = append(paragraphs, items[:min(limit, len(items))]...)
	if len(items) > limit {
		more := strconv.Itoa(len(items) - limit)
		paragraphs = append(paragraphs, catalogue.Feeds.Say(lang, "feed/summary-more", "n", more))
	}

	return paragraphs
}

func (n News) itemsBySection(lang string) map[string][]string {
	items, told, isOverdue := map[string][]string{}, map[string]bool{}, map[string]bool{}

	for _, row := range n.Overdue {
		page, summary := feed.Page(row.Workspace, row.Decision.GetId()), row.Decision.GetSummary()
		end, err := decision.DueEnd(summary.GetDue())
		isOverdue[page] = true
		if err == nil && end.After(n.Since) && !n.hasEntry(page) {
			items[overdue] = append(items[overdue], n.rowItem(lang, row))
		}
	}

	for _, entry := range n.Entries {
		if told[entry.Page] || entry.Decision == "" {
			continue
		}

		told[entry.Page] = true
		entry = n.withCurrentWait(entry)
		section := sectionOf(entry)
		if isOverdue[entry.Page] && section != answered {
			section = overdue
		}

		lines := slices.Concat([]string{feed.Title(lang, entry)}, feed.Lines(lang, entry), []string{n.Base + entry.Page})
		items[section] = append(items[section], item(lines...))
	}

	return items
}

func (n News) hasEntry(page string) bool {
	return slices.ContainsFunc(n.Entries, func(entry *feedv1.Entry) bool { return entry.Page == page })
}

// withCurrentWait brings the entry of a waiting request up to date, because handing it over causes no entry.
func (n News) withCurrentWait(entry *feedv1.Entry) *feedv1.Entry {
	for _, row := range n.Waiting {
		if feed.Page(row.Workspace, row.Decision.GetId()) == entry.Page && feed.Summary(entry).Request.GetAnswer() == "" {
			entry = proto.CloneOf(entry)
			entry.Summary, entry.OccurredAt = row.Decision.Summary, timestamppb.New(n.Now)
		}
	}
	return entry
}

func sectionOf(entry *feedv1.Entry) string {
	summary := feed.Summary(entry)
	part, _ := publiclist.PartOf(summary)

	switch label := decision.Label(summary.Label); {
	case label == decision.LabelDone:
		return carriedOut
	case label == decision.LabelOverdue:
		return overdue
	case label == decision.LabelRejected, label == decision.LabelReversed, label == decision.LabelNotDone:
		return refused
	case part == publiclist.Answered:
		return answered
	case part == publiclist.Decided:
		return decided
	case entry.Kind == feedv1.EntryKind_ENTRY_KIND_WAITED_LONG:
		return waitedLong
	case label == decision.LabelWaiting, label == decision.LabelUnsent:
		return asked
	case label.CanBeOverdue() && decision.Kind(summary.Kind) == decision.KindOutside:
		return byOthers
	}
	return otherNews
}

func (n News) waitingItems(lang string) (items []string) {
	for _, row := range n.Waiting {
		if !n.hasEntry(feed.Page(row.Workspace, row.Decision.GetId())) {
			items = append(items, n.rowItem(lang, row))
		}
	}
	return items
}

func (n News) rowItem(lang string, row *apiv1.GroupDecision) string {
	id, summary := row.Decision.GetId(), row.Decision.GetSummary()
	wording := gaptext.Wording(lang, summary.GetWording())
	return item(
		typed.Isolate(wording)+" – "+publiclist.Origin(n.Filter, n.Departments, row.Workspace, id),
		outcometext.Of(lang, summary, outcometext.Names{}).Whose+" "+outcometext.Progress(lang, summary, n.Now),
		n.Base+feed.Page(row.Workspace, id))
}

func (n News) meetingItems(lang string) (items []string) {
	for _, meeting := range n.Meetings {
		lines := []string{
			daywords.Moment(lang, meeting.StartsAt.AsTime()),
			publiclist.Origin(n.Filter, n.Departments, meeting.Workspace, meeting.Session),
		}
		if meeting.Place != "" {
			lines = append(lines, typed.Isolate(meeting.Place))
		}
		items = append(items, item(lines...))
	}
	return items
}

// item keeps each line on one line, so that a group's words cannot imitate a heading or a link of the summary.
func item(lines ...string) string {
	for i, line := range lines {
		lines[i] = strings.Join(strings.Fields(line), " ")
	}
	return "- " + strings.Join(lines, "\n  ")
}

// Confirmation returns the message that asks the owner of an address to confirm. It has none of the visitor's words,
// so that the form cannot carry a stranger's message.
func Confirmation(lang, link string) (subject, text string) {
	paragraphs := []string{
		catalogue.Feeds.Say(lang, "feed/summary-confirm"), link, catalogue.Feeds.Say(lang, "feed/summary-confirm-not"),
	}
	return catalogue.Feeds.Say(lang, "feed/summary-confirm-title"), strings.Join(paragraphs, "\n\n") + "\n"
}
