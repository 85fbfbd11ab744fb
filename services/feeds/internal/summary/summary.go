// Package summary writes the weekly or monthly e-mail about a list of public decisions. It performs no I/O.
package summary

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/feed"
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/locale"
	"tavolo/pkg/text/placeholder"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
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
	nextMeetings = "feed/summary-meetings"
)

var newsSections = []string{answered, waitedLong, asked, decided, byOthers, refused, overdue, carriedOut, otherNews}

// Write returns a summary. It is empty if no decision has changed; meetings alone are no news. pageLink opens the lists
// of the recipient.
func (n News) Write(lang, pageLink string) (Message, error) {
	say := func(key string, pairs ...any) string { return catalogue.Feeds.Say(lang, key, pairs...) }

	// A sending is worth no e-mail, because the list of waiting requests shows it in the next summary. News of an erasure
	// would only lead readers back to the e-mail that has the text.
	n.Entries = slices.DeleteFunc(slices.Clone(n.Entries), func(entry *feedv1.Entry) bool {
		return feed.IsOnlyAboutSending(entry) || entry.Kind == feedv1.EntryKind_ENTRY_KIND_TEXT_ERASED
	})

	summary := content{
		Lang: lang, Title: say("feed/title"), Intro: say("feed/summary-intro", "day", locale.Day(lang, n.Since)),
		Links: []link{
			{say("feed/summary-all"), n.Base + publiclist.Address(n.Filter, "")}, {say("feed/summary-stop"), pageLink},
		},
	}
	if title := publiclist.Title(lang, n.Filter, n.Departments); title != "" {
		summary.Title = usertext.Line(say("feed/summary-title", "what", title))
	}
	for _, entry := range n.Entries {
		if entry.Kind == feedv1.EntryKind_ENTRY_KIND_RECORD_RESTORED {
			summary.Warnings = append(summary.Warnings,
				oneLine(feed.Title(lang, entry)+". "+strings.Join(feed.Lines(lang, entry), " ")))
		}
	}

	items := n.itemsBySection(lang)
	if len(items)+len(summary.Warnings) == 0 {
		return Message{}, nil
	}

	var omitted int
	add := func(headingKey string, items []item, limit int) {
		omitted += max(0, len(items)-limit)
		for _, item := range items[:min(limit, len(items))] {
			summary.add(n.groupHeading(lang, item.origin), say(headingKey), item)
		}
	}
	for _, section := range newsSections {
		add(section, items[section], maxDecisionsPerSection)
	}
	add(stillWaiting, n.waitingItems(lang), maxWaiting)
	add(nextMeetings, n.meetingItems(lang), maxMeetings)
	if omitted > 0 {
		summary.More = say("feed/summary-more", "n", strconv.Itoa(omitted))
	}

	return summary.render()
}

func (n News) groupHeading(lang, origin string) string {
	if isNamedByTitle := n.Filter.GetInitiative() != "" && len(n.Departments) == 1; isNamedByTitle || origin == "" {
		return ""
	}
	return catalogue.Feeds.Say(lang, "feed/summary-group", "name", origin)
}

func (n News) itemsBySection(lang string) map[string][]item {
	items, told, isOverdue := map[string][]item{}, map[string]bool{}, map[string]bool{}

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

		items[section] = append(items[section], n.entryItem(lang, entry))
	}

	return items
}

func (n News) hasEntry(page string) bool {
	return slices.ContainsFunc(n.Entries, func(entry *feedv1.Entry) bool { return entry.Page == page })
}

// withCurrentWait brings the entry of a waiting request up to date, because summaries omit the entry of its sending.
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
	case label == decision.LabelCalledOff:
		return otherNews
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

func (n News) waitingItems(lang string) (items []item) {
	for _, row := range n.Waiting {
		if !n.hasEntry(feed.Page(row.Workspace, row.Decision.GetId())) {
			items = append(items, n.rowItem(lang, row))
		}
	}
	return items
}

func (n News) entryItem(lang string, entry *feedv1.Entry) item {
	title := cmp.Or(outcometext.StruckName(lang, entry.Summary), usertext.Isolate(placeholder.Wording(lang, feedv1.Wording(entry))),
		catalogue.Feeds.Say(lang, "entry/recorded"))
	lines := append(feed.Brief(lang, entry), n.dayIfEarlier(lang, entry.ClosedAt))
	return newItem(n.origin(entry.Workspace, entry.Decision), title, n.Base+entry.Page, lines...)
}

// dayIfEarlier dates a decision from before the summary's period, which a reader would otherwise take for a new one.
func (n News) dayIfEarlier(lang string, decidedAt *timestamppb.Timestamp) string {
	if decidedAt == nil || !decidedAt.AsTime().Before(n.Since) {
		return ""
	}
	return catalogue.Feeds.Say(lang, "feed/closed-on", "day", locale.Day(lang, decidedAt.AsTime()))
}

func (n News) rowItem(lang string, row *apiv1.GroupDecision) item {
	id, summary := row.Decision.GetId(), row.Decision.GetSummary()
	wording := usertext.Isolate(placeholder.Wording(lang, summary.GetWording()))
	return newItem(n.origin(row.Workspace, id), wording, n.Base+feed.Page(row.Workspace, id),
		outcometext.AsPublished(lang, summary, outcometext.Names{}).Whose+" "+outcometext.Progress(lang, summary, n.Now),
		n.dayIfEarlier(lang, summary.GetDecidedAt()))
}

func (n News) meetingItems(lang string) (items []item) {
	for _, meeting := range n.Meetings {
		when := locale.Moment(lang, meeting.StartsAt.AsTime())
		items = append(items, newItem(n.origin(meeting.Workspace, meeting.Session), when, "", usertext.Isolate(meeting.Place)))
	}
	return items
}

func (n News) origin(workspace, id string) string {
	return publiclist.Origin(n.Filter, n.Departments, workspace, id)
}

// Confirmation returns the message that asks the owner of an address to confirm. It has none of the visitor's words,
// so that the form cannot carry a stranger's message.
func Confirmation(lang, link string) Message {
	paragraphs := []string{
		catalogue.Feeds.Say(lang, "feed/summary-confirm"), link, catalogue.Feeds.Say(lang, "feed/summary-confirm-not"),
	}
	return Message{
		Subject: catalogue.Feeds.Say(lang, "feed/summary-confirm-title"), Text: strings.Join(paragraphs, "\n\n") + "\n",
	}
}
