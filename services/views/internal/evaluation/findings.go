package evaluation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// listFindings returns the findings (signs of obstructed or nominal participation) in the selected departments.
// Depending on the request, it returns all of them, only the latest of each kind, or only their counts.
func (q *Queries) listFindings(
	ctx context.Context, reader *store.Reader, req *apiv1.ListFindingsRequest,
) (*apiv1.ListFindingsResponse, error) {
	s, err := q.newSelection(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListFindingsResponse{Rules: s.rulesVersion, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt()}
	readings, err := mapDepartments(ctx, s, s.reading) // each department's facts from the event log
	if err != nil {
		return nil, err
	}

	countsOnly, latestPerCode := req.Counted, int(req.Latest)
	for i, d := range s.departments {
		findings := readings[i].Findings(s.from, s.to, s.asOf)
		if req.Code != "" {
			findings = slices.DeleteFunc(findings, func(f evidence.Finding) bool { return string(f.Code) != req.Code })
		}
		if countsOnly || latestPerCode > 0 {
			resp.Counts = append(resp.Counts, countFindings(d.ID, findings)...)
		}
		if countsOnly {
			continue
		}
		if latestPerCode > 0 {
			findings = latestFindings(findings, latestPerCode)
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

// findingViews converts a workspace's findings (signs of obstructed participation) to API messages. If a finding is
// about a corrected decision, it decrypts the reason given for the correction.
func findingViews(
	ctx context.Context, ws *store.Workspace, findings []evidence.Finding,
) (views []*apiv1.FindingView, err error) {
	privacyThresholds := map[string]uint32{} // by initiative; smaller counts of people must be hidden
	for _, f := range findings {
		if _, cached := privacyThresholds[f.Initiative]; !cached {
			if privacyThresholds[f.Initiative], err = ws.SmallCells(ctx, f.Initiative); err != nil {
				return nil, err
			}
		}

		correction, err := correctionMessage(ctx, ws, f)
		if err != nil {
			return nil, err
		}

		view := &apiv1.FindingView{
			Workspace: ws.ID, Initiative: f.Initiative, Item: f.Item, Decisions: f.Decisions, Code: string(f.Code),
			Groups: f.Groups, People: uint32(f.People), At: present.Time(f.At), Evidence: f.Evidence,
			SmallCells: privacyThresholds[f.Initiative], Replacement: correction,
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

// correctionMessage describes the correction that a finding is about: someone replaced the voting rule or the votes of
// a closed decision. It returns nil for any other kind of finding. The caller adds the decrypted reason.
func correctionMessage(ctx context.Context, ws *store.Workspace, finding evidence.Finding) (*apiv1.Replacement, error) {
	correction := finding.Rewrite
	if correction == nil {
		return nil, nil
	}

	view := &apiv1.Replacement{
		RecordedAt: timestamppb.New(correction.RecordedAt), Capacity: correction.Capacity, Rule: correction.Rule,
		Votes: correction.Votes, WithoutReason: correction.Because.Sealed == nil,
	}
	for _, change := range correction.Roles {
		view.Roles = append(view.Roles, &apiv1.RoleChange{
			Who: change.Who, Before: string(change.Before), After: string(change.After),
		})
	}

	// Identify the author by their position in the group's member list.
	group, err := ws.Current().Find(ctx, aggregate.Initiative, finding.Initiative)
	if group != nil && correction.By != "" {
		view.By = present.RollNumber(group.Initiative, correction.By)
	}

	return view, err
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
	record, err := signalsRecord(ctx, ws, req, now)
	if err != nil {
		return nil, err
	}
	if len(record.Initiatives) == 0 {
		return nil, decider.Refuse("initiative/unknown", "initiative", req.Initiative)
	}
	group := record.Initiatives[0].Initiative
	if _, isMember := group.Roll(req.Participant); !isMember { // Roll searches the member list
		return nil, decider.Refuse("evidence/signals-whose")
	}

	resp := &apiv1.GetSignalsResponse{AsOf: timestamppb.New(now)}
	for _, s := range record.Signals(req.Participant) { // Against is the peers' median, to compare with Count
		resp.Signals = append(resp.Signals, &apiv1.SignalView{
			Code: string(s.Code), Sessions: s.Sessions, Items: s.Items, Count: uint32(s.Count), Against: uint32(s.Against),
		})
	}

	return resp, nil
}

// recentSessions is the number of sessions that are examined if a request asks only for recent signals. It covers a
// year of monthly meetings.
const recentSessions = 12

// signalsRecord loads the data needed to detect that a participant has difficulty taking part (see evidence.Signal). It
// loads the whole initiative, or only its latest sessions if req.Recent is set.
func signalsRecord(
	ctx context.Context, ws *store.Workspace, req *apiv1.GetSignalsRequest, now time.Time,
) (*evidence.Record, error) {
	if !req.Recent {
		record, _, err := foldInitiative(ctx, ws, req.Initiative, now)
		return record, err
	}

	initiatives, initiativeErr := ws.FindAll(ctx, aggregate.Initiative, req.Initiative)
	sessions, sessionsErr := ws.LastSessions(ctx, req.Initiative, recentSessions)
	contents, contentsErr := ws.Excerpt(ctx, sessions) // their agenda items and decisions

	record := evidence.NewRecord(ws.ID, now, slices.Concat(initiatives, sessions, contents.Items, contents.Decisions))
	return record, cmp.Or(initiativeErr, sessionsErr, contentsErr)
}
