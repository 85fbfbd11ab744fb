package evaluation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

func (q *Queries) listFindings(
	ctx context.Context, reader *store.Reader, req *apiv1.ListFindingsRequest,
) (*apiv1.ListFindingsResponse, error) {
	s, err := q.newSelection(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}

	if _, err := s.addReceived(needs{year: true, decisions: !req.Counted}); err != nil {
		return nil, err
	}
	return s.findings(ctx, req)
}

// findings reads only the options of req.
func (s *selection) findings(ctx context.Context, req *apiv1.ListFindingsRequest) (*apiv1.ListFindingsResponse, error) {
	resp := &apiv1.ListFindingsResponse{
		Rules: role.Version, AsOf: timestamppb.New(s.asOf), KnownAt: s.reader.KnownAt(), ReceivedLeftOut: uint32(len(s.leftOut)),
	}
	s.skipOtherYears()
	factsPerDepartment, err := mapDepartments(ctx, s, s.departmentFacts)
	if err != nil {
		return nil, err
	}

	countsOnly, maxFindingsPerKind := req.Counted, int(req.Latest)
	for i, d := range s.departments {
		if d.signed != nil {
			resp.Counts = append(resp.Counts, d.signed.findingCounts(req.Code)...)
			continue
		}

		erasures, err := s.countErasures(ctx, d.Workspace)
		if err != nil {
			return nil, err
		}
		resp.WordingErasures += erasures

		findings := factsPerDepartment[i].Findings(s.from, s.to, s.asOf)
		if s.Period.GetForPublication() {
			findings = evidence.ForPublication(findings)
		}
		if req.Code != "" {
			findings = slices.DeleteFunc(findings, func(f evidence.Finding) bool { return string(f.Code) != req.Code })
		}
		if req.PeopleAddedOnlyInVotes {
			findings = withoutPeopleAddedElsewhere(findings, factsPerDepartment[i].List(evidence.Strict, s.from, s.to, s.asOf))
		}
		counts := countFindings(d.ID, findings)
		if countsOnly || maxFindingsPerKind > 0 {
			resp.Counts = append(resp.Counts, counts...)
		}
		if countsOnly {
			continue
		}

		publication, err := s.publicationOf(ctx, d)
		if err != nil {
			return nil, err
		}
		findings = publication.limitFindings(findings, counts)
		if maxFindingsPerKind > 0 {
			findings = latestFindings(findings, maxFindingsPerKind)
		}

		views, err := findingViews(ctx, d.Workspace, findings)
		if err == nil && req.WithQuestions {
			err = addQuestions(ctx, d.Workspace, views)
		}
		if err != nil {
			return nil, err
		}
		resp.Findings = append(resp.Findings, views...)
	}

	codeRank := func(count *apiv1.FindingCount) int { return slices.Index(evidence.Codes, evidence.Code(count.Code)) }
	slices.SortStableFunc(resp.Counts, func(a, b *apiv1.FindingCount) int {
		return cmp.Or(cmp.Compare(codeRank(a), codeRank(b)), cmp.Compare(b.N, a.N))
	})

	return resp, nil
}

func withoutPeopleAddedElsewhere(findings []evidence.Finding, decisions []evidence.ListedVote) []evidence.Finding {
	isNoVote := map[string]bool{}
	for i := range decisions {
		traits := decisions[i].Traits
		isNoVote[decisions[i].Decision] = traits.Has(evidence.WasAgreement) || traits.Has(evidence.WasDecidedElsewhere)
	}

	return slices.DeleteFunc(findings, func(f evidence.Finding) bool {
		return f.Code == evidence.PeopleAdded && isNoVote[f.Decisions[0]]
	})
}

// countErasures counts one command once, however many texts it erased.
func (s *selection) countErasures(ctx context.Context, ws *store.Workspace) (count uint32, err error) {
	initiatives, err := readInitiatives(ctx, ws)
	if err != nil {
		return 0, err
	}

	query := sqlq.On(ctx, ws.DB).Query(`SELECT initiative, count(DISTINCT seq) FROM erased
		WHERE erased_at <= ? AND (? OR written_at >= ?) AND (? OR written_at < ?) GROUP BY initiative`,
		s.asOf.UnixMilli(), s.from.IsZero(), s.from.UnixMilli(), s.to.IsZero(), s.to.UnixMilli())
	var initiativeID string
	var inInitiative uint32
	err = query.EachInto([]any{&initiativeID, &inInitiative}, func() error {
		if everMatched, _ := s.matchesInitiative(findInitiative(initiatives, initiativeID)); everMatched {
			count += inInitiative
		}
		return nil
	})

	return count, err
}

// countFindings counts a department's findings (signs of obstructed participation) by code. findings must be sorted by
// code.
func countFindings(workspaceID string, findings []evidence.Finding) (counts []*apiv1.FindingCount) {
	for i, finding := range findings {
		if i == 0 || findings[i-1].Code != finding.Code {
			counts = append(counts, &apiv1.FindingCount{Workspace: workspaceID, Code: string(finding.Code)})
		}
		counts[len(counts)-1].N++
	}

	return counts
}

func findingViews(
	ctx context.Context, ws *store.Workspace, findings []evidence.Finding,
) (views []*apiv1.FindingView, err error) {
	privacyThresholds := map[string]uint32{}
	for _, f := range findings {
		if _, cached := privacyThresholds[f.Initiative]; !cached {
			if privacyThresholds[f.Initiative], err = ws.PrivacyThreshold(ctx, f.Initiative); err != nil {
				return nil, err
			}
		}

		rewrite, err := rewriteMessage(ctx, ws, f)
		if err != nil {
			return nil, err
		}

		view := &apiv1.FindingView{
			Workspace: ws.ID, Initiative: f.Initiative, Item: f.Item, Decisions: f.Decisions, Code: string(f.Code),
			Groups: f.Groups, People: uint32(f.People), At: present.Time(f.At), Evidence: f.Evidence,
			SmallCells: privacyThresholds[f.Initiative], Replacement: rewrite,
		}
		if change := f.Relabelling; change != nil {
			view.ScopeBefore, view.ScopeAfter = change.Before, change.After
		}
		views = append(views, view)
	}

	return views, ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for i, finding := range findings {
			if finding.Rewrite != nil {
				views[i].Replacement.Reason = decrypt(finding.Rewrite.Because)
			}
		}
	})
}

// rewriteMessage describes how someone rewrote a closed decision by replacing its voting rule or its votes. It returns
// nil if the finding is about something else. The caller adds the decrypted reason.
func rewriteMessage(ctx context.Context, ws *store.Workspace, finding evidence.Finding) (*apiv1.Replacement, error) {
	rewrite := finding.Rewrite
	if rewrite == nil {
		return nil, nil
	}

	rewriteView := &apiv1.Replacement{
		RecordedAt: timestamppb.New(rewrite.RecordedAt), Capacity: rewrite.Capacity,
		Rule: rewrite.Rule, Votes: rewrite.Votes,
		WithoutReason: rewrite.Because.Sealed == nil,
	}
	for _, change := range rewrite.Roles {
		rewriteView.Roles = append(rewriteView.Roles, &apiv1.RoleChange{
			Who: change.Who, Before: string(change.Before), After: string(change.After),
		})
	}

	group, err := ws.Current().Find(ctx, aggregate.Initiative, finding.Initiative)
	if group != nil && rewrite.By != "" {
		rewriteView.By = audience.ResearchNumbers(group.Initiative)[rewrite.By]
	}

	return rewriteView, err
}

// getSignals returns signs that a participant has difficulty taking part in a group, such as missed votes or unanswered
// contributions. Only that participant may see them; the gateway has already checked this.
func getSignals(
	ctx context.Context, reader *store.Reader, req *apiv1.GetSignalsRequest,
) (*apiv1.GetSignalsResponse, error) {
	if req.Workspace == "" || req.Initiative == "" || req.Participant == "" {
		return nil, decider.Refuse("evidence/signals-whose")
	}

	ws, err := reader.Workspace(ctx, req.Workspace, store.Freshness{AtLeast: req.AtLeastSequence})
	if err != nil {
		return nil, err
	}

	now := ws.Now().UTC()
	participationHistory, err := loadParticipationHistory(ctx, ws, req, now)
	if err != nil {
		return nil, err
	}
	if len(participationHistory.Initiatives) == 0 {
		return nil, decider.Refuse("initiative/unknown", "initiative", req.Initiative)
	}
	if _, isMember := participationHistory.Initiatives[0].Initiative.LookUpMember(req.Participant); !isMember {
		return nil, decider.Refuse("evidence/signals-whose")
	}

	resp := &apiv1.GetSignalsResponse{AsOf: timestamppb.New(now)}
	for _, signal := range participationHistory.Signals(req.Participant) {
		resp.Signals = append(resp.Signals, &apiv1.SignalView{
			Code: string(signal.Code), Sessions: signal.Sessions, Items: signal.Items,
			Count: uint32(signal.Count), Against: uint32(signal.Against),
		})
	}

	return resp, nil
}

// recentSessionCount is how many of a group's latest meetings are searched for recent signs that a participant has
// difficulty taking part. It covers a year of monthly meetings.
const recentSessionCount = 12

func loadParticipationHistory(
	ctx context.Context, ws *store.Workspace, req *apiv1.GetSignalsRequest, now time.Time,
) (*evidence.Record, error) {
	initiatives, initiativeErr := ws.FindAll(ctx, aggregate.Initiative, req.Initiative)
	if !req.Recent {
		sessions, sessionsErr := ws.List(ctx, aggregate.Session, req.Initiative)
		items, itemsErr := ws.List(ctx, aggregate.Item, req.Initiative)
		decisions, decisionsErr := ws.List(ctx, aggregate.Decision, req.Initiative)

		history := evidence.NewRecord(now, slices.Concat(initiatives, sessions, items, decisions))
		return history, cmp.Or(initiativeErr, sessionsErr, itemsErr, decisionsErr)
	}

	sessions, sessionsErr := ws.LastSessions(ctx, req.Initiative, recentSessionCount)
	contents, contentsErr := ws.Excerpt(ctx, sessions)

	history := evidence.NewRecord(now, slices.Concat(initiatives, sessions, contents.Items, contents.Decisions))
	return history, cmp.Or(initiativeErr, sessionsErr, contentsErr)
}
