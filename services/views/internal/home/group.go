package home

import (
	"cmp"
	"context"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
)

// noDeadline is the deadline of a to-do entry that has none.
var noDeadline time.Time

// groupPage collects the entries that one group contributes to a person's home page.
type groupPage struct {
	membership
	group        *aggregate.Aggregate
	recentByKind map[aggregate.Kind][]*aggregate.Aggregate // the aggregates that are recent enough to show, oldest first
	now          time.Time

	// awaitsMyAnswer is true if a recent request to the management waits for the person.
	awaitsMyAnswer bool
	// addressees says whom each entry of a request to be sent goes to.
	addressees map[*apiv1.HomeEntry]string

	todos, news, requests []*apiv1.HomeEntry
	meetings              []*apiv1.HomeMeeting
	// textFillers are callbacks that fill in the decrypted texts of the entries and meetings. They run at the end, so
	// that all texts are decrypted in bulk.
	textFillers []func(present.Decrypt)
}

func addGroup(ctx context.Context, view *apiv1.HomeView, member membership, asShown bool) error {
	// Read the sequence of the last change first, so that the page is at least as new as that sequence.
	lastChangeSeq, err := lastChange(ctx, member.ws, member.initiative)
	if err != nil {
		return err
	}

	p := &groupPage{membership: member, now: member.ws.Now(), addressees: map[*apiv1.HomeEntry]string{}}
	if err := p.load(ctx); err != nil {
		return err
	}

	summary := &apiv1.HomeGroup{
		Workspace: member.ws.ID, Initiative: member.initiative, People: uint32(len(p.group.Initiative.Voters())),
		Changed: lastChangeSeq, Ended: p.group.Initiative.HasEnded(),
	}
	view.Groups = append(view.Groups, summary)
	if summary.Ended {
		return nil
	}
	if len(p.recentByKind[aggregate.Session]) == 0 {
		if summary.IsNew, err = p.hasNoMeeting(ctx); err != nil {
			return err
		}
	}

	if p.group.Initiative.IsFormer(p.participant) { // the person left the group, but has department-wide access
		p.participant = ""
	}

	p.addMeetings()
	if err := p.addDecisions(ctx); err != nil {
		return err
	}
	if p.participant != "" {
		p.addTasks()
		p.addEndorsements()
		p.addProposals()
		if err := cmp.Or(p.addQuestionnaires(ctx), p.addInfluence(ctx)); err != nil {
			return err
		}
	}

	if asShown {
		if err := p.arrangeAsShown(ctx, summary); err != nil {
			return err
		}
	}

	err = member.ws.Decrypter().In(p.group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		for _, setText := range p.textFillers {
			setText(decrypt)
		}
	})

	view.Waiting = append(view.Waiting, p.withLetterCounts()...)
	view.News = append(view.News, p.news...)
	view.Requests = append(view.Requests, p.requests...)
	view.Meetings = append(view.Meetings, p.meetings...)

	return err
}

// An aggregate is recent until its expiry time in the table "home".
func (p *groupPage) load(ctx context.Context) (err error) {
	if p.group, err = p.ws.Get(ctx, aggregate.Initiative, p.initiative); err != nil {
		return err
	}

	var key aggregate.Key
	// The unary + keeps SQLite from choosing an index for the ORDER BY.
	statement := sqlq.On(ctx, p.ws.DB).Query(`SELECT kind, key
		FROM home JOIN aggregate ON aggregate.id = home.aggregate
		WHERE initiative = ? AND until > ? ORDER BY +home.aggregate`, p.initiative, p.now.UnixMilli())
	keys, err := statement.Select(&key, &key.Kind, &key.ID)
	if err != nil {
		return err
	}

	p.recentByKind = map[aggregate.Kind][]*aggregate.Aggregate{}
	for _, key := range keys {
		agg, err := p.ws.Get(ctx, key.Kind, key.ID)
		if err != nil {
			return err
		}
		p.recentByKind[key.Kind] = append(p.recentByKind[key.Kind], agg)
	}

	return nil
}

func (p *groupPage) hasNoMeeting(ctx context.Context) (none bool, err error) {
	// The ids of a group's sessions begin with its own and a colon, which a semicolon follows in ASCII.
	const query = `SELECT NOT EXISTS (SELECT 1 FROM aggregate WHERE kind = 'session' AND key > ? AND key < ?)`
	err = sqlq.On(ctx, p.ws.DB).Query(query, p.initiative+":", p.initiative+";").Scan(&none)
	return none, err
}

// isMe reports whether a participant id belongs to the person whose home page this is. That includes ids that were
// merged into theirs.
func (p *groupPage) isMe(participant string) bool {
	return p.participant != "" && participant != "" && p.group.Initiative.CanonicalID(participant) == p.participant
}

// newEntry returns an entry about the aggregate with the given id. title is encrypted, and is decrypted later. at may
// be zero.
func (p *groupPage) newEntry(kind apiv1.HomeEntryKind, id string, title decider.Words, at time.Time) *apiv1.HomeEntry {
	entry := &apiv1.HomeEntry{Kind: kind, Workspace: p.ws.ID, Id: id, At: present.Time(at)}
	p.textFillers = append(p.textFillers, func(decrypt present.Decrypt) {
		entry.Title = decision.ShortLine(decrypt(title))
	})
	return entry
}

func (p *groupPage) addTodo(
	kind apiv1.HomeEntryKind, id string, title decider.Words, deadline time.Time,
) *apiv1.HomeEntry {
	entry := p.newEntry(kind, id, title, deadline)
	entry.Late = !deadline.IsZero() && !p.now.Before(deadline)
	p.todos = append(p.todos, entry)
	return entry
}

// addTodoUntil adds a to-do entry and returns it. due is the deadline as text: a date, a timestamp, or "" for none.
func (p *groupPage) addTodoUntil(
	kind apiv1.HomeEntryKind, id string, title decider.Words, due string,
) *apiv1.HomeEntry {
	deadline, _ := decision.DueEnd(due) // the end of the day for a date; zero if due is ""
	entry := p.addTodo(kind, id, title, deadline)
	if day, err := italy.ParseDay(due); err == nil {
		entry.At, entry.WholeDay = present.Time(italy.Noon(day)), true
	}

	return entry
}

func (p *groupPage) addNews(kind apiv1.HomeEntryKind, id string, title decider.Words, at time.Time) *apiv1.HomeEntry {
	entry := p.newEntry(kind, id, title, at)
	p.news = append(p.news, entry)
	return entry
}

func (p *groupPage) isWithin(period time.Duration, since time.Time) bool {
	return p.now.Before(since.Add(period))
}
