// Package summary writes the weekly or monthly e-mail about a list of public decisions. It performs no I/O.
package summary

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/internal/daywords"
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
	Overdue  []*apiv1.GroupDecision
	Meetings []publiclist.Meeting
}

// The sections of a summary, as keys of their headings.
const (
	decided    = "feed/summary-decided"
	byOthers   = "feed/summary-by-others"
	refused    = "feed/summary-refused"
	overdue    = "feed/summary-overdue"
	carriedOut = "feed/summary-done"
)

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
	for _, section := range []string{decided, byOthers, refused, overdue, carriedOut} {
		paragraphs = appendSection(paragraphs, lang, section, items[section], maxDecisionsPerSection)
	}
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
		end, err := decision.DueEnd(summary.GetUntil())
		isOverdue[page] = true
		hasEntry := slices.ContainsFunc(n.Entries, func(entry *feedv1.Entry) bool { return entry.Page == page })
		if err != nil || !end.After(n.Since) || hasEntry {
			continue
		}

		origin := publiclist.Origin(n.Filter, n.Departments, row.Workspace, row.Decision.Id)
		due := catalogue.Feeds.Say(lang, "feed/summary-was-due", "day", daywords.Deadline(lang, summary.Until))
		items[overdue] = append(items[overdue], item(typed.Isolate(summary.Wording)+" – "+origin, due, n.Base+page))
	}

	for _, entry := range n.Entries {
		if told[entry.Page] || entry.Decision == "" {
			continue
		}

		told[entry.Page] = true
		section := sectionOf(decision.Status(feedv1.State(entry)))
		if section == decided && feed.IsOthersToDecide(entry) {
			section = byOthers
		}
		if isOverdue[entry.Page] {
			section = overdue
		}

		lines := slices.Concat([]string{feed.Title(lang, entry)}, feed.Lines(lang, entry), []string{n.Base + entry.Page})
		items[section] = append(items[section], item(lines...))
	}

	return items
}

func sectionOf(state decision.Status) string {
	switch state {
	case decision.StatusRejected, decision.StatusRefused, decision.StatusReversed, decision.StatusNotDone:
		return refused
	case decision.StatusOverdue:
		return overdue
	case decision.StatusDone:
		return carriedOut
	}
	return decided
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
