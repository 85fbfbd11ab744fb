package personal

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// groupText is a title, a wording or a task.
type groupText struct {
	kind, session string
	words         decider.Words
	writtenAt     time.Time
}

// groupTexts collects what a group as a whole has written.
type groupTexts struct {
	texts    []groupText
	meetings []*aggregate.Aggregate
	items    []*aggregate.Aggregate
}

func (g *groupTexts) add(agg *aggregate.Aggregate) {
	switch agg.Kind {
	case aggregate.Session:
		g.meetings = append(g.meetings, agg)
		g.texts = append(g.texts, groupText{kind: "meeting_title", session: agg.ID, words: agg.Session.Title})
	case aggregate.Item:
		g.items = append(g.items, agg)
	case aggregate.Decision:
		_, sessionID, _ := decision.Split(agg.ID)
		wordings := []decider.Words{agg.Decision.Question, agg.Decision.Proposal}
		for _, option := range agg.Decision.Options {
			wordings = append(wordings, option.Title)
		}
		for _, words := range wordings {
			g.texts = append(g.texts, groupText{kind: "wording", session: sessionID, words: words})
		}
	case aggregate.Initiative:
		for _, task := range agg.Initiative.Tasks {
			g.texts = append(g.texts, groupText{"task", task.Session, task.Text, task.TakenAt})
		}
		letterhead := agg.Initiative.Letterhead
		for _, words := range []decider.Words{letterhead.Heading, letterhead.Closing, letterhead.Signatures} {
			g.texts = append(g.texts, groupText{kind: "letterhead", words: words})
		}
	}
}

// itemTitles gives each item to the last meeting that has it on its agenda.
func (g *groupTexts) itemTitles() (titles []groupText) {
	sessionByItem := map[string]string{}
	for _, meeting := range g.meetings {
		for _, item := range meeting.Session.Items {
			sessionByItem[item] = meeting.ID
		}
	}

	for _, item := range g.items {
		titles = append(titles, groupText{"item_title", sessionByItem[item.ID], item.Item.Title, item.Item.ProposedAt})
	}
	return titles
}

// mentions returns the texts that name a participant, oldest first. decrypt is that of decrypter.Build.
func (g *groupTexts) mentions(
	participant string, group *initiative.State, decrypter *store.Decrypter, decrypt present.Decrypt,
) (found []*apiv1.OfOneMention) {
	meetings := map[string]*session.State{}
	add := func(text groupText, shown string) {
		mention, at := &apiv1.OfOneMention{Kind: text.kind, Text: shown}, text.writtenAt
		if meeting := meetings[text.session]; meeting != nil {
			mention.Session, mention.SessionTitle, at = text.session, present.MeetingTitle(meeting, decrypt), meeting.OpenedAt
			if at.IsZero() {
				at = meeting.StartsAt
			}
		}
		if !at.IsZero() {
			mention.At = timestamppb.New(at)
		}
		found = append(found, mention)
	}
	for _, meeting := range g.meetings {
		meetings[meeting.ID] = meeting.Session
	}

	aboutHer := audience.MentionsOf(participant, group)
	members := markedtext.NewNames(markedtext.Members(group, &session.State{}, decrypt))
	for _, text := range slices.Concat(g.texts, g.itemTitles()) {
		decrypt(text.words)
		if shown := aboutHer.InText(audience.MarkAll(decrypter.Marked(text.words), members)); shown != "" {
			add(text, shown)
		}
	}

	for _, meeting := range g.meetings {
		for _, passage := range aboutHer.InNotes(markedtext.OpenNotes(group, meeting.Session, decrypt)) {
			add(groupText{kind: "notes", session: meeting.ID}, passage)
		}
	}

	slices.SortStableFunc(found, func(a, b *apiv1.OfOneMention) int { return a.At.AsTime().Compare(b.At.AsTime()) })
	return found
}
