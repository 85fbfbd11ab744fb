package meeting

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// This file reads titles, wording and tasks with their marks: for a screen that edits them, and for the gateway, which
// keeps their marks through a correction.

// ownedText is a text that stands now. of is like apiv1.MarkedText.Of.
type ownedText struct {
	of    string
	words decider.Words
}

func textsOf(agg *aggregate.Aggregate) (texts []ownedText) {
	all := []decider.Words{agg.Title()}
	switch agg.Kind {
	case aggregate.Session:
		all = append(all, agg.Session.Place)
	case aggregate.Decision:
		all = agg.Decision.StandingTexts()
	}

	for _, words := range all {
		texts = append(texts, ownedText{of: string(agg.Kind) + ":" + agg.ID, words: words})
	}
	return texts
}

func taskText(task initiative.Task) ownedText {
	return ownedText{of: "task:" + strconv.Itoa(int(task.Number)), words: task.Text}
}

func textsOfSessions(
	ctx context.Context, ws *store.Workspace, group *initiative.State, sessions []*aggregate.Aggregate,
) (texts []ownedText, err error) {
	excerpt, err := ws.Excerpt(bus.WithAllSides(ctx), sessions) // no side is read, and removing them would copy each decision
	if err != nil {
		return nil, err
	}

	for _, agg := range slices.Concat(excerpt.Sessions, excerpt.Items, excerpt.Decisions) {
		texts = append(texts, textsOf(agg)...)
	}
	for _, task := range group.Tasks {
		if slices.ContainsFunc(sessions, func(meeting *aggregate.Aggregate) bool { return meeting.ID == task.Session }) {
			texts = append(texts, taskText(task))
		}
	}
	return texts, nil
}

// textsOfSubject returns nothing of another group.
func textsOfSubject(
	ctx context.Context, ws *store.Workspace, group *aggregate.Aggregate, subject string,
) ([]ownedText, error) {
	kind, id, _ := strings.Cut(subject, ":")
	if number, _ := strconv.Atoi(id); kind == "task" && number > 0 && number <= len(group.Initiative.Tasks) {
		return []ownedText{taskText(group.Initiative.Tasks[number-1])}, nil
	}
	if part, _ := strconv.Atoi(id); kind == "letterhead" {
		return []ownedText{{of: subject, words: group.Initiative.Letterhead.Text(eventv1.LetterheadPart(part))}}, nil
	}
	if kind == "request" {
		return []ownedText{{of: subject, words: group.Initiative.Letters.Reasons[id]}}, nil
	}

	kinds := []aggregate.Kind{aggregate.Initiative, aggregate.Session, aggregate.Item, aggregate.Decision}
	if !slices.Contains(kinds, aggregate.Kind(kind)) || tables.InitiativeID(id) != group.ID {
		return nil, nil
	}
	agg, err := ws.Find(bus.WithAllSides(ctx), aggregate.Kind(kind), id)
	if err != nil || agg == nil {
		return nil, err
	}
	return textsOf(agg), nil
}

func requestedTexts(
	ctx context.Context, ws *store.Workspace, group *aggregate.Aggregate, req *apiv1.NamedPeopleRequest,
) (texts []ownedText, err error) {
	for i, subject := range req.TextsOf {
		if slices.Index(req.TextsOf, subject) < i {
			continue
		}
		found, err := textsOfSubject(ctx, ws, group, subject)
		if err != nil {
			return nil, err
		}
		texts = append(texts, found...)
	}
	if req.LatestSessions == 0 {
		return texts, nil
	}

	sessions, err := latestSessions(ctx, ws, group.ID, req)
	if err != nil {
		return nil, err
	}
	nearby, err := textsOfSessions(ctx, ws, group.Initiative, sessions)
	isListed := func(text ownedText) bool { return slices.Contains(req.TextsOf, text.of) }
	return append(texts, slices.DeleteFunc(nearby, isListed)...), err
}

// latestSessions includes the session of the request. If it asks for several, it also includes the planned ones.
func latestSessions(
	ctx context.Context, ws *store.Workspace, groupID string, req *apiv1.NamedPeopleRequest,
) (sessions []*aggregate.Aggregate, err error) {
	var named, planned []*aggregate.Aggregate
	if tables.InitiativeID(req.Session) == groupID {
		if named, err = ws.FindAll(ctx, aggregate.Session, req.Session); err != nil {
			return nil, err
		}
	}
	if req.LatestSessions > 1 {
		if planned, err = ws.SessionsFrom(ctx, groupID, ws.Now()); err != nil {
			return nil, err
		}
	}

	held, err := ws.LastSessions(ctx, groupID, int(req.LatestSessions))
	return store.Union(named, held, planned), err
}

// storedTexts returns the texts that have a mark or a gap, and all those of the subjects that the request names. Like
// earlierWordings, it lists a text twice if a member in it has taken another name.
func storedTexts(
	texts []ownedText, req *apiv1.NamedPeopleRequest, group *initiative.State, members *markedtext.Names,
	decrypter *store.Decrypter,
) (stored []*apiv1.StoredText) {
	for _, text := range texts {
		// What one member said is not the group's to copy.
		if text.words.Hidden || text.words.Author() != "" && !slices.Contains(req.TextsOf, text.of) {
			continue
		}

		decrypter.Add(text.words)
		recorded := members.WithParticles(decrypter.Marked(text.words))
		if len(recorded) == 0 || !recorded.HasMarks() && !recorded.HasGap() && !slices.Contains(req.TextsOf, text.of) {
			continue
		}

		wordings := []markedtext.Text{recorded}
		if today := members.WithNewNames(recorded); today.Typed() != recorded.Typed() {
			wordings = append(wordings, today)
		}
		for _, wording := range wordings {
			stored = append(stored, &apiv1.StoredText{
				Of: text.of, Field: text.words.Field, Runs: members.FindOwners(wording).Runs(),
				Shown: audience.Room.WithVisibleNames(group, wording).Typed(),
			})
		}
	}
	return stored
}

// markedTexts leaves out the reasons that belong to one member, who may refuse to be quoted.
func markedTexts(
	texts []ownedText, group *initiative.State, members *markedtext.Names, decrypter *store.Decrypter,
) (views []*apiv1.MarkedText) {
	for _, text := range texts {
		if text.words.Author() != "" {
			continue
		}

		decrypter.Add(text.words)
		recorded := decrypter.Marked(text.words).Unmark(func(name markedtext.Run) bool { return name.LacksOwner })
		if recorded.HasMarks() {
			visible := audience.Room.WithVisibleNames(group, members.WithNewNames(members.WithParticles(recorded)))
			views = append(views, &apiv1.MarkedText{Of: text.of, Runs: visible.Runs()})
		}
	}
	return views
}

func erasedMembers(group *initiative.State) (erased []string) {
	for _, member := range group.Members {
		if group.IsErased(member.Participant) {
			erased = append(erased, member.Participant)
		}
	}
	return erased
}
