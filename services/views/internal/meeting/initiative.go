package views

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/territory"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Views of recorded data with decrypted names and texts: workspaces, initiatives and decisions. Sessions are in
// meeting.go.

type opener = func(decider.Words) string

// listWorkspaces answers ListWorkspaces.
func (v *Views) listWorkspaces(ctx context.Context, q *apiv1.ListWorkspacesRequest) (*apiv1.ListWorkspacesResponse, error) {
	workspaces, err := v.ready(ctx, "", 0, false)
	if err != nil {
		return nil, err
	}

	out := &apiv1.ListWorkspacesResponse{}
	if q.WithPartitions {
		for _, p := range v.partitions {
			view := &apiv1.PartitionView{List: p.List, Version: uint32(p.Version)}
			for _, a := range p.Areas {
				view.Areas = append(view.Areas, &apiv1.MacroAreaView{Code: a.Code, It: a.It, En: a.En, Regions: a.Regions})
			}
			out.Partitions = append(out.Partitions, view)
		}
	}

	for _, ws := range workspaces {
		a, err := v.foldOf(ctx, ws, aggregate.Key{Kind: aggregate.Workspace, ID: ws}, nil)
		if err != nil {
			return nil, err
		}

		if a == nil {
			continue // its log exists, but the first commit failed
		}

		at := v.clock()
		if q.AsOf != nil {
			at = q.AsOf.AsTime()
		}

		place := a.Workspace.At(at)
		initiatives, err := v.folds(ctx, ws, aggregate.Initiative, "")
		if err != nil {
			return nil, err
		}

		view := &apiv1.WorkspaceView{}
		region, _ := territory.Find(place.Region)

		err = v.words(ws).twice(ctx, func(open func(decider.Words) string) {
			view = &apiv1.WorkspaceView{
				Id: ws, Name: open(a.Workspace.Name), Region: place.Region, RegionCode: region.Code, MergedInto: place.MergedInto,
			}
			if len(a.Workspace.SmallCells) > 0 {
				view.SmallCells = uint32(a.Workspace.Threshold())
			}
			if place.Closed {
				view.ClosedAt = timestamppb.New(place.From)
			}

			for _, i := range initiatives {
				view.Initiatives = append(view.Initiatives, summaryOf(i, open))
			}
		})
		if err != nil {
			return nil, err
		}

		standing := v.workspaceProgress(ws)
		view.Sequence, view.Unverified, view.CurrentUntil = standing.Sequence, standing.Unverified, standing.CurrentUntil
		out.Workspaces = append(out.Workspaces, view)
	}

	tellApart(out.Workspaces)
	return out, nil
}

// tellApart says what distinguishes departments that share a name: the region where that is enough, else the id.
func tellApart(all []*apiv1.WorkspaceView) {
	named, placed := map[string]int{}, map[[2]string]int{}
	for _, w := range all {
		named[w.Name]++
		placed[[2]string{w.Name, w.Region}]++
	}

	for _, w := range all {
		switch {
		case w.Name == "" || named[w.Name] == 1:
		case w.Region != "" && placed[[2]string{w.Name, w.Region}] == 1:
			w.Apart = w.Region
		default:
			w.Apart = w.Id
		}
	}
}

func summaryOf(a *aggregate.Aggregate, open opener) *apiv1.InitiativeSummary {
	i := a.Initiative
	return &apiv1.InitiativeSummary{Id: a.ID, Title: open(i.Title), Scope: i.Scope, Area: i.Area, Stage: i.Stage, Public: i.Public}
}

// getInitiative answers GetInitiative.
func (v *Views) getInitiative(ctx context.Context, q *apiv1.GetInitiativeRequest) (*apiv1.InitiativeView, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	upTo := v.sequence(q.Workspace)
	home, err := v.mustFold(ctx, q.Workspace, aggregate.Initiative, q.Initiative)
	if err != nil {
		return nil, err
	}

	if len(q.People) > 0 {
		view := &apiv1.InitiativeView{Sequence: upTo, MinutesWithoutNames: home.Initiative.MinutesWithoutNames}
		return view, v.words(q.Workspace).withConsents(home.Initiative).forGroup().atMost(openedBytes).twice(ctx,
			func(open func(decider.Words) string) {
				view.Participants = rollOf(home.Initiative, open, q.People)
			})
	}

	sessions, err := v.folds(ctx, q.Workspace, aggregate.Session, q.Initiative+":")
	if err != nil {
		return nil, err
	}

	items, err := v.folds(ctx, q.Workspace, aggregate.Item, q.Initiative+":")
	if err != nil {
		return nil, err
	}

	decisions, err := v.listDecisions(ctx, q.Workspace, q.Initiative)
	if err != nil {
		return nil, err
	}

	now := v.clock()
	var view *apiv1.InitiativeView

	err = v.words(q.Workspace).withConsents(home.Initiative).forGroup().atMost(openedBytes).twice(ctx,
		func(open func(decider.Words) string) {
			view = &apiv1.InitiativeView{
				Initiative: summaryOf(home, open), Sequence: upTo, Public: home.Initiative.Public,
				MinutesWithoutNames: home.Initiative.MinutesWithoutNames, Sides: sidesOfRoll(home.Initiative),
			}
			view.Participants = rollOf(home.Initiative, open, nil)

			for _, s := range sessions {
				view.Sessions = append(view.Sessions, sessionOf(s, open, now))
			}

			for _, i := range items {
				line := itemOf(i, open)
				line.Replies = repliesOf(i.Item)
				view.Items = append(view.Items, line)
			}

			for _, d := range decisions {
				line := d.opened(open)
				if q.WithoutLists { // clients that follow a group do not get an update for every ballot
					line.Awaited = nil
				}
				view.Decisions = append(view.Decisions, line)
			}

			for _, r := range home.Initiative.StandingRules {
				view.StandingRules = append(view.StandingRules, standingRuleOf(&r, open))
			}

			view.Tasks = tasksOf(home.Initiative, home.Initiative.Tasks, open)
			for _, u := range home.Initiative.Unlogged {
				view.Unlogged = append(view.Unlogged, &apiv1.UnloggedView{
					By: u.By, Text: open(u.Text), TakenOn: u.TakenOn, At: timestamp(u.At),
				})
			}
		})

	return view, err
}

// rollOf returns the people of an initiative in order of enrolment, or only those in some.
func rollOf(s *initiative.State, open func(decider.Words) string, some []string) (roll []*apiv1.ParticipantView) {
	alike, twice := namesakes(s, open, nil), possibleDuplicates(s, open)
	for n, m := range s.Members {
		if len(some) > 0 && !slices.Contains(some, m.Participant) {
			continue
		}
		p := participantOf(m, open)
		p.Number = uint32(n + 1)
		if sent, represented := s.Delegations[m.Participant]; represented {
			p.Delegation = &apiv1.DelegationView{Delegates: sent.Delegates, Seats: sent.Seats}
		}
		p.Namesake, p.MergedInto, p.Alike = alike[m.Participant], mergedInto(s, m.Participant), twice[m.Participant]
		roll = append(roll, p)
	}

	return roll
}

// getTutoring answers GetTutoring. The gateway has checked that the participant asks about themselves.
func (v *Views) getTutoring(ctx context.Context, q *apiv1.GetTutoringRequest) (*apiv1.GetTutoringResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, q.CaughtUp); err != nil {
		return nil, err
	}

	home, err := v.mustFold(ctx, q.Workspace, aggregate.Initiative, q.Initiative)
	if err != nil {
		return nil, err
	}

	out := &apiv1.GetTutoringResponse{Tutor: home.Initiative.Tutor(q.Participant), ChosenBy: home.Initiative.ChosenBy(q.Participant)}
	if q.Session == "" {
		return out, nil
	}

	in, err := v.mustFold(ctx, q.Workspace, aggregate.Session, q.Session)
	if err != nil {
		return nil, err
	}

	out.Calls = slices.Contains(in.Session.Calls, q.Participant)
	for _, who := range out.ChosenBy {
		if slices.Contains(in.Session.Calls, who) {
			out.CalledBy = append(out.CalledBy, who)
		}
	}

	return out, nil
}

func participantOf(m initiative.Member, open opener) *apiv1.ParticipantView {
	view := &apiv1.ParticipantView{Participant: m.Participant, Ref: open(m.Ref), Name: open(m.Name), Constituency: m.Constituency, EmployedByDepartment: m.EmployedByDepartment,
		Body: m.Body, SpeaksFor: m.Capacity().Sides()}
	if m.Forgotten { // erasure ends all consents
		view.Forgotten, view.ForgottenBecause = true, open(m.ForgottenBecause)
		return view
	}

	for _, c := range m.Consents {
		view.Consents = append(view.Consents, &eventv1.ConsentStated{Participant: m.Participant, Consent: c.Code, Version: c.Version, Given: c.Given, Unasked: c.Unasked})
	}

	return view
}

func sessionOf(a *aggregate.Aggregate, open opener, now time.Time) *apiv1.SessionSummary {
	s := a.Session
	var moved []*timestamppb.Timestamp
	for _, day := range s.MovedFrom {
		moved = append(moved, timestamppb.New(day))
	}

	var partOf *string
	if s.PartOf != "" {
		partOf = &s.PartOf
	}

	return &apiv1.SessionSummary{PartOf: partOf, MovedFrom: moved, CalledOffAt: timestamp(s.CalledOffAt),
		CalledOffBecause: open(s.CalledOffBecause), Forgotten: s.Forgotten(now),
		Id: a.ID, Title: open(s.Title), Kind: s.Kind, Phase: apiv1.SessionPhase(s.Phase), StartsAt: timestamp(s.StartsAt), OpenedAt: timestamp(s.OpenedAt), ClosedAt: timestamp(s.ClosedAt), Minutes: s.Minutes, Place: open(s.Place),
		WholeDay: s.WholeDay, DatesOpen: s.DatesOpen(),
		DateFound: s.Dates != nil && !s.Dates.Chosen.IsZero() && s.Dates.Chosen.Equal(s.StartsAt)}
}

func itemOf(a *aggregate.Aggregate, open opener) *apiv1.ItemView {
	i := a.Item
	view := &apiv1.ItemView{Id: a.ID, Title: open(i.Title), ProposedBy: i.ProposedBy, Phase: apiv1.ItemPhase(i.Phase), Minutes: i.Minutes, Purpose: i.Purpose, Reason: open(i.Reason), Wordings: wordingsOf(i, open)}
	view.AnsweredAt = timestamp(answeredAt(i))
	for _, x := range i.Attachments {
		view.Attachments = append(view.Attachments, &apiv1.AttachmentView{Number: x.Number, Title: open(x.Title), Url: open(x.URL), By: x.By})
	}
	return view
}

// answeredAt returns when the proposer of an item got an answer, zero before.
func answeredAt(i *item.State) time.Time {
	if i.Phase == item.Refused {
		return i.RefusedAt
	}
	return i.AdmittedAt
}

// repliesOf lists the replies that other participants gave to advice and proposals.
func repliesOf(i *item.State) (replies []*apiv1.ReceivedReply) {
	for _, c := range i.Contributions {
		if c.Answers == 0 {
			continue
		}
		for _, said := range i.Contributions {
			toAdvice := said.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE ||
				said.Kind == eventv1.ContributionKind_CONTRIBUTION_KIND_PROPOSAL
			if toAdvice && said.Session == c.Session && said.Number == c.Answers && said.By != c.By && !said.Withdrawn {
				replies = append(replies, &apiv1.ReceivedReply{Participant: said.By, At: timestamp(c.At)})
			}
		}
	}

	return replies
}

// wordingsOf returns the earlier wordings of an item. It skips descriptions that did not change the title.
func wordingsOf(i *item.State, open opener) []*apiv1.WordingView {
	var views []*apiv1.WordingView
	next := open(i.Title)
	for _, w := range slices.Backward(i.Wordings) {
		if title := open(w.Title); title != next {
			views, next = append(views, &apiv1.WordingView{Title: title, Until: timestamp(w.Until)}), title
		}
	}

	slices.Reverse(views)
	return views
}

// homeOf returns the initiative that an aggregate belongs to.
func (v *Views) homeOf(ctx context.Context, ws string, of aggregate.Key) (*initiative.State, error) {
	key, _ := of.InitiativeKey()
	home, err := v.mustFold(ctx, ws, aggregate.Initiative, key.ID)
	if err != nil {
		return nil, err
	}
	return home.Initiative, nil
}

func timestamp(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}
	return timestamppb.New(t)
}

// getDecision answers GetDecision.
func (v *Views) getDecision(ctx context.Context, q *apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) {
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	upTo := v.sequence(q.Workspace)
	d, err := v.mustFold(ctx, q.Workspace, aggregate.Decision, q.Decision)
	if err != nil {
		return nil, err
	}

	if d, err = v.inRoom(ctx, q.Workspace, d); err != nil {
		return nil, err
	}

	count := countView(d.Decision)
	home, err := v.homeOf(ctx, q.Workspace, d.Key)
	if err != nil {
		return nil, err
	}

	group, _ := d.InitiativeKey()
	documents, err := v.folds(ctx, q.Workspace, aggregate.JointDocument, group.ID+":")
	if err != nil {
		return nil, err
	}

	sources, err := v.consultedSources(ctx, q.Workspace, d)
	if err != nil {
		return nil, err
	}

	var view *apiv1.DecisionView
	err = v.words(q.Workspace).withConsents(home).forGroup().atMost(openedBytes).twice(ctx,
		func(open func(decider.Words) string) {
			view = decisionView(d, open, upTo, count)
			view.Proposal, view.Sources = votedText(documents, d.Decision, home, open), consultedViews(sources, open)
			view.StandingRule = standingRuleOf(restsOn(d.Decision, home), open)
		})

	v.boxes(ctx, q.Workspace, view)
	return view, err
}

// inRoom returns a decision with the attendance changes in its session since its last commit.
func (v *Views) inRoom(ctx context.Context, ws string, d *aggregate.Aggregate) (*aggregate.Aggregate, error) {
	initiative, in, _ := decision.Split(d.ID)
	home, err := v.mustFold(ctx, ws, aggregate.Initiative, initiative)
	if err != nil {
		return nil, err
	}

	s, err := v.mustFold(ctx, ws, aggregate.Session, in)
	if err != nil {
		return nil, err
	}

	return d.In(aggregate.RoomOf(home, s)), nil
}
