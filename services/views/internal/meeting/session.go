package views

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Views of a session: its agenda with contributions and decisions. Every client in the room loads the session, and
// reloads parts of it after every change. So its size has limits that a normal meeting never reaches, and very long
// texts cannot break it for others:
//
//	words      the latest, up to maxWordBytes; older texts that do not fit are omitted and marked as such
//	turns      the latest, up to maxContributions; earlier ones are only counted
//	decisions  up to maxDecisionBytes; older ones beyond that come without electorate, ballots and acts, and are marked
//
// ListContributions and GetDecision return the omitted parts.

const (
	// maxWordBytes is the limit for sealed words: four hours of continuous speech at 150 words a minute.
	maxWordBytes     = 256 << 10
	maxContributions = 2000
	// maxDecisionBytes is about sixty decisions with three hundred voters each.
	maxDecisionBytes = 2 << 20
	// pageBytes is the limit for sealed words on one page of contributions. A longer contribution has a page of its
	// own.
	pageBytes = 1 << 20
	// perElector is the assumed maximum size of an elector's ballot or advice, in bytes.
	perElector = 100
)

// getSession answers GetSession. If the caller knows the seats already (bus.KnownSequence), it omits them and the people
// who may be in the room twice.
func (v *Views) getSession(ctx context.Context, q *apiv1.GetSessionRequest) (*apiv1.SessionView, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	r, err := v.readSession(ctx, q)
	if err != nil {
		return nil, err
	}

	upTo, s, home, items, decisions := r.upTo, r.session, r.home, r.items, r.decisions
	room := aggregate.RoomOf(home, s)
	for i, d := range decisions {
		decisions[i] = d.In(room)
	}

	talk := measureSpeaking(s, home.Initiative, items)
	floor := floorView(s, home.Initiative, items, talk)
	standing := minutesSequence(s, items, decisions)
	agenda := agendaOf(s, items, decisions, q.WithoutLists)
	waiting := v.waitingItems(ctx, q.Workspace, s, items, decisions, r.listed)
	now := v.clock()
	var view *apiv1.SessionView
	titles := map[string]string{}

	// Names are most of the cost in a large room, and ballots do not change them.
	known := bus.KnownSequence(ctx)
	withSeats := known < max(s.Seq, home.Seq) || known > upTo

	err = v.words(q.Workspace).withConsents(home.Initiative).forGroup().atMost(openedBytes).twice(ctx,
		func(open func(decider.Words) string) {
			view = &apiv1.SessionView{Session: sessionOf(s, open, now),
				Sides: sidesInRoom(s.Session), Unnamed: s.Session.Unnamed, Sequence: upTo,
				CurrentItem: s.Session.CurrentItem, Paused: s.Session.Paused, Floor: floor, Talk: talk.view(),
				MinutesSequence: standing, ApprovedBy: approvedBy(s.Session, standing),
				Lead: leadView(s.Session), Waiting: waiting, Tasks: tasksOf(home.Initiative, tasksIn(s, home.Initiative), open),
				Documents: documentViews(s.Session, home.Initiative, open), Dates: datesView(s.Session, home.Initiative, open),
				Unclear: s.Session.Unclear, Circle: circleOf(s.Session), Writing: writingOf(s.Session),
				Calls: uint32(len(s.Session.Calls)), Forms: formsOf(s.Session),
				WithoutBreakSince: timestamp(s.Session.WithoutBreakSince()),
				SmallCells:        r.smallCells, Themes: themesOf(s.Session.Themes, open)}

			for _, w := range waiting {
				if at := slices.IndexFunc(items, func(i *aggregate.Aggregate) bool {
					return i.ID == w.Item
				}); w.Kind == apiv1.WaitingKind_WAITING_KIND_PROPOSAL && at >= 0 {
					w.Name = open(items[at].Item.Title)
				}
			}

			if withSeats {
				view.Seats = participantViews(s.Session, home.Initiative, open)
				view.Waiting = append(slices.Clip(waiting), duplicatesInRoom(s.Session, home.Initiative, open)...)
			}

			for _, a := range r.questionnaires {
				if a.Questionnaire.Session == s.ID {
					titles[a.ID] = open(a.Questionnaire.Title)
				}
			}

			for _, p := range agenda {
				one := itemOf(p.item, open)
				one.EarlierContributions = p.earlier
				one.Sources = sourcesOf(p.item, s, r.questionnaires, r.focusGroups, open, now)
				if at, reached := s.Session.ReachedAt(one.Id); reached {
					one.ReachedAt = timestamp(at)
				}

				for _, c := range p.said {
					one.Contributions = append(one.Contributions, c.view(home.Initiative, open))
				}

				for _, d := range p.decided {
					show, at := decisionView, upTo
					switch {
					case d.brief:
						show = briefView
					case d.withoutPeople:
						show = historyView
					}

					// Clients reload these lists only after a change of the decision, not after every raised hand.
					if q.WithoutLists {
						at = d.Seq
					}

					shown := show(d.Aggregate, open, at, d.count)
					if q.WithoutLists {
						shown.Turnout = turnoutView(d.Decision)
					}

					shown.Proposal = votedText(r.documents, d.Decision, home.Initiative, open)
					shown.StandingRule = standingRuleOf(restsOn(d.Decision, home.Initiative), open)
					one.Decisions = append(one.Decisions, shown)
				}

				view.Items = append(view.Items, one)
			}
		})
	if len(titles) > 0 && err == nil {
		view.Questionnaires = v.askedInSession(ctx, q.Workspace, s.ID, r.questionnaires, titles, now)
	}

	for _, i := range view.GetItems() {
		v.boxes(ctx, q.Workspace, i.Decisions...)
	}

	return view, err
}

// sessionRead is everything that a view of a session needs, read at one sequence. Clients continue with changes
// after it.
type sessionRead struct {
	upTo             uint64
	session, home    *aggregate.Aggregate
	items, decisions []*aggregate.Aggregate
	questionnaires   []*aggregate.Aggregate // of the whole initiative, like listed
	focusGroups      []*aggregate.Aggregate // that prepared an item
	documents        []*aggregate.Aggregate // joint documents of the initiative
	listed           []listedDecision
	smallCells       uint32
}

func (v *Views) readSession(ctx context.Context, q *apiv1.GetSessionRequest) (r sessionRead, err error) {
	ctx, upTo, end, err := v.beginRead(ctx, q.Workspace)
	if err != nil {
		return r, err
	}
	defer end()

	r.upTo = upTo
	if r.session, err = v.mustFold(ctx, q.Workspace, aggregate.Session, q.Session); err != nil {
		return r, err
	}

	key, _ := r.session.InitiativeKey()
	if r.home, err = v.mustFold(ctx, q.Workspace, aggregate.Initiative, key.ID); err != nil {
		return r, err
	}
	if r.smallCells, err = v.smallCells(ctx, q.Workspace, key.ID); err != nil {
		return r, err
	}
	if r.items, err = v.folds(ctx, q.Workspace, aggregate.Item, key.ID+":"); err != nil {
		return r, err
	}
	if r.decisions, err = v.folds(ctx, q.Workspace, aggregate.Decision, q.Session+":"); err != nil {
		return r, err
	}

	if r.questionnaires, err = v.folds(ctx, q.Workspace, aggregate.Questionnaire, key.ID+":"); err != nil {
		return r, err
	}
	if r.documents, err = v.folds(ctx, q.Workspace, aggregate.JointDocument, key.ID+":"); err != nil {
		return r, err
	}

	for _, i := range r.items {
		for _, source := range i.Item.Sources {
			if source.Session != "" {
				in, err := v.mustFold(ctx, q.Workspace, aggregate.Session, source.Session)
				if err != nil {
					return r, err
				}
				r.focusGroups = append(r.focusGroups, in)
			}
		}
	}

	r.listed, err = v.listDecisions(ctx, q.Workspace, key.ID)
	return r, err
}

// agendaItem is an item on the agenda with the parts that are shown.
type agendaItem struct {
	item    *aggregate.Aggregate
	said    []*contribution
	earlier uint32
	decided []*agendaDecision
}

// contribution is a contribution. silent is true if its words are omitted.
type contribution struct {
	item.Contribution
	wordsOmitted bool
}

// agendaDecision is a decision. brief omits its people and its history, listless only its people.
type agendaDecision struct {
	*aggregate.Aggregate
	count                *apiv1.CountView
	brief, withoutPeople bool
}

func (c *contribution) view(home *initiative.State, open opener) *apiv1.ContributionView {
	view := &apiv1.ContributionView{
		Number: c.Number, By: home.Person(c.By), Kind: c.Kind, Seconds: c.Seconds, Answers: c.Answers, Reply: c.Reply,
		EnteredBy: c.EnteredBy, At: timestamp(c.At), Sequence: c.Seq,
		Amends: c.Amends, TakesUp: c.TakesUp, Corrections: c.Corrections, CorrectedAt: timestamp(c.CorrectedAt),
		WordsGone: wordsGone(&c.Contribution, home),
	}

	switch {
	case view.WordsGone == apiv1.WordsGone_WORDS_GONE_HIDDEN, c.Forgotten:
		view.HiddenReason = open(c.Reason)
	case view.WordsGone != apiv1.WordsGone_WORDS_GONE_UNSPECIFIED:
	case c.wordsOmitted:
		view.TextLeftOut = true
	default:
		view.Text = open(c.Words)
	}

	return view
}

// wordsGone returns why the words of a contribution are not shown.
func wordsGone(c *item.Contribution, home *initiative.State) apiv1.WordsGone {
	switch {
	case c.Forgotten, c.Text != nil && home.Forgot(c.By):
		return apiv1.WordsGone_WORDS_GONE_FORGOTTEN
	case c.Withdrawn:
		return apiv1.WordsGone_WORDS_GONE_WITHDRAWN
	case c.Hidden:
		return apiv1.WordsGone_WORDS_GONE_HIDDEN
	case c.Text != nil && home.SaysNo(c.By, initiative.WordsInMinutes):
		return apiv1.WordsGone_WORDS_GONE_WITHHELD
	}

	return apiv1.WordsGone_WORDS_GONE_UNSPECIFIED
}

// sidesInRoom counts the people who came, by constituency, in order of arrival.
func sidesInRoom(s *session.State) []*apiv1.SideView {
	var codes []string
	for _, seat := range s.Seats {
		if !seat.Absent && seat.MergedInto == "" {
			codes = append(codes, seat.Constituency)
		}
	}
	return sidesOf(codes)
}

func sidesOfRoll(home *initiative.State) []*apiv1.SideView {
	var codes []string
	for _, m := range home.Members {
		if home.Person(m.Participant) == m.Participant {
			codes = append(codes, m.Constituency)
		}
	}
	return sidesOf(codes)
}

func sidesOf(codes []string) (sides []*apiv1.SideView) {
	for _, code := range codes {
		at := slices.IndexFunc(sides, func(s *apiv1.SideView) bool { return s.Constituency == code })
		if at < 0 {
			at, sides = len(sides), append(sides, &apiv1.SideView{Constituency: code})
		}
		sides[at].People++
	}

	return sides
}

// agendaOf builds the agenda within the size limits. withoutLists omits the electors and their ballots.
func agendaOf(
	s *aggregate.Aggregate, items, decisions []*aggregate.Aggregate, withoutLists bool,
) (agenda []*agendaItem) {
	on := map[string]*agendaItem{}
	for _, id := range s.Session.Items {
		at := slices.IndexFunc(items, func(a *aggregate.Aggregate) bool { return a.ID == id })
		if at < 0 {
			continue // on the agenda before it was proposed
		}
		p := &agendaItem{item: items[at]}
		for _, c := range items[at].Item.In(s.ID) {
			p.said = append(p.said, &contribution{Contribution: c})
		}
		agenda, on[id] = append(agenda, p), p
	}

	for _, d := range decisions {
		if p := on[d.Decision.Item]; p != nil {
			p.decided = append(p.decided, &agendaDecision{
				Aggregate: d, count: countView(d.Decision), withoutPeople: withoutLists,
			})
		}
	}

	limitContributions(agenda)
	limitDecisions(agenda)
	return agenda
}

// limitContributions keeps the latest contributions over all items.
func limitContributions(agenda []*agendaItem) {
	var all []*contribution
	for _, p := range agenda {
		all = append(all, p.said...)
	}

	slices.SortStableFunc(all, func(a, b *contribution) int {
		return cmp.Or(cmp.Compare(b.Seq, a.Seq), cmp.Compare(b.Number, a.Number))
	})

	room, gone := maxWordBytes, map[*contribution]bool{}
	for i, c := range all {
		size := len(c.Words.Sealed.GetCiphertext())
		if gone[c] = i >= maxContributions; gone[c] {
			continue
		}
		if c.wordsOmitted = size > room; !c.wordsOmitted {
			room -= size
		}
	}

	for _, p := range agenda {
		before := len(p.said)
		p.said = slices.DeleteFunc(p.said, func(c *contribution) bool { return gone[c] })
		p.earlier = uint32(before - len(p.said))
	}
}

// limitDecisions keeps open decisions complete, and the latest of the closed ones.
func limitDecisions(agenda []*agendaItem) {
	var all []*agendaDecision
	for _, p := range agenda {
		all = append(all, p.decided...)
	}

	over := func(d *agendaDecision) int {
		if d.Decision.Phase == decision.Closed {
			return 1
		}
		return 0
	}

	slices.SortStableFunc(all, func(a, b *agendaDecision) int {
		return cmp.Or(cmp.Compare(over(a), over(b)), cmp.Compare(b.Decision.FirstSeq, a.Decision.FirstSeq))
	})

	room := maxDecisionBytes
	for _, d := range all {
		size := courseSize(d.Decision)
		if !d.withoutPeople {
			size += listsSize(d.Decision)
		}
		if d.brief = size > room; !d.brief {
			room -= size
		}
	}
}

// listsSize returns an upper estimate of the bytes that historyView omits.
func listsSize(d *decision.State) (size int) {
	for _, lines := range [][]*eventv1.Elector{d.Electors, d.Planned} {
		for _, e := range lines {
			size += proto.Size(e) + perElector
		}
	}
	return size
}

// courseSize returns an upper estimate of the bytes that briefView omits in addition.
func courseSize(d *decision.State) (size int) {
	for _, x := range d.Amendments {
		size += len(x.Text.Sealed.GetCiphertext()) + perElector
	}

	for _, a := range d.Acts {
		size += proto.Size(a.ActRecorded) + perElector
	}

	for _, x := range append(slices.Clone(d.Disputes), d.Settled...) {
		size += len(x.Proposal.Sealed.GetCiphertext()) + len(x.Answer.Sealed.GetCiphertext())
		size += len(x.Text.Sealed.GetCiphertext()) + len(x.How.Sealed.GetCiphertext()) + perElector
	}

	return size
}

// listContributions answers ListContributions.
func (v *Views) listContributions(ctx context.Context, q *apiv1.ListContributionsRequest) (*apiv1.ListContributionsResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	upTo := v.sequence(q.Workspace)
	i, err := v.mustFold(ctx, q.Workspace, aggregate.Item, q.Item)
	if err != nil {
		return nil, err
	}

	var page []*contribution
	next, room := uint32(0), pageBytes
	for _, c := range i.Item.In(q.Session) {
		size := len(c.Words.Sealed.GetCiphertext()) + perElector
		if c.Number < q.From {
			continue
		}
		if len(page) > 0 && (size > room || q.Most > 0 && len(page) >= int(q.Most)) {
			next = c.Number
			break
		}
		page, room = append(page, &contribution{Contribution: c}), room-size
	}

	home, err := v.homeOf(ctx, q.Workspace, i.Key)
	if err != nil {
		return nil, err
	}

	var out *apiv1.ListContributionsResponse
	err = v.words(q.Workspace).withConsents(home).forGroup().twice(ctx, func(open func(decider.Words) string) {
		out = &apiv1.ListContributionsResponse{Next: next, Sequence: upTo}
		for _, c := range page {
			out.Contributions = append(out.Contributions, c.view(home, open))
		}
	})

	return out, err
}

// participantViews returns the people who are or were in the room, with the constituency and offices of their seat.
func participantViews(s *session.State, home *initiative.State, open opener) []*apiv1.ParticipantView {
	number := make(map[string]int, len(home.Members))
	for n := range home.Members {
		number[home.Members[n].Participant] = n + 1
	}

	var out []*apiv1.ParticipantView
	seated := make(map[string]bool, len(s.Seats))
	for _, seat := range s.Seats {
		seated[seat.Participant] = seat.MergedInto == ""
	}

	alike := namesakes(home, open, func(who string) bool { return seated[who] })
	for _, seat := range s.Seats {
		if seat.MergedInto != "" { // the person's first participant has the seat
			continue
		}

		var member initiative.Member
		if n := number[seat.Participant]; n > 0 {
			member = home.Members[n-1]
		}

		p := participantOf(member, open)
		p.Participant, p.Constituency, p.EmployedByDepartment, p.SpeaksFor = seat.Participant, seat.Constituency, seat.EmployedByDepartment, seat.Sides()
		p.Offices, p.Present, p.Absent, p.Namesake = seat.Offices, !seat.Left, seat.Absent, alike[seat.Participant]
		p.Number, p.MergedInto = uint32(number[seat.Participant]), mergedInto(home, seat.Participant)
		p.Excused, p.CameAt, p.LeftAt, p.Elsewhere = seat.Excused, timestamp(seat.CameAt), timestamp(seat.LeftAt), seat.Elsewhere
		out = append(out, p)
	}

	return out
}

// circleOf returns the current speaking round.
func circleOf(s *session.State) *apiv1.CircleView {
	if s.Circle == nil {
		return nil
	}
	return &apiv1.CircleView{Form: s.Circle.Form, Next: s.Circle.Next, Spoke: s.Circle.Spoke, Passed: s.Circle.Passed}
}

func writingOf(s *session.State) *apiv1.WritingView {
	if w := s.Writing(); w != nil {
		return &apiv1.WritingView{Notes: w.Notes}
	}
	return nil
}

func formsOf(s *session.State) (all []*apiv1.FormView) {
	for _, f := range s.Forms {
		all = append(all, &apiv1.FormView{Kind: f.Kind, Item: f.Item, At: timestamp(f.At), Until: timestamp(f.Until), Spoke: f.Spoke, Passed: f.Passed, Notes: f.Notes, Up: f.Up, Between: f.Between, Down: f.Down})
	}
	return all
}
