package evaluation

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/itempaths"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// firstPageCounts returns what a first page says without ids, wordings and names.
func (s *selection) firstPageCounts(page *evidence.FirstPage, path *apiv1.Path) *apiv1.FirstPage {
	requests, proposals := page.Requests, page.Proposals
	message := &apiv1.FirstPage{
		MatterAssumed: uint32(page.MatterAssumed), MatterUnknown: uint32(page.MatterUnknown),
		ToOtherBodies: uint32(page.ToOtherBodies), AnswersWithheld: page.AnswersWithheld,
		Requests: &apiv1.RequestCounts{
			Sent: uint32(requests.Sent()), Yes: uint32(requests.Yes), InPart: uint32(requests.InPart),
			No: uint32(requests.No), QuestionsAnswered: uint32(requests.QuestionsAnswered), PassedOn: uint32(requests.PassedOn),
			Waiting: uint32(requests.Waiting), Unanswered: uint32(requests.Unanswered), Done: uint32(requests.Done),
			Unsent: uint32(requests.Unsent), CalledOff: uint32(requests.CalledOff),
		},
		Proposals: &apiv1.UsersProposals{
			Raised: uint32(proposals.Raised), Passed: uint32(proposals.Passed), Failed: uint32(proposals.Failed),
			AllItems:     itempaths.Raised(path.All),
			Unattributed: itempaths.Raised(path.All) - itempaths.Raised(path.Users) - itempaths.Raised(path.Others),
		},
	}

	for i, row := range page.Rows {
		message.Rows = append(message.Rows, rowMessage(row))
		if s.onlyPublic {
			message.Rows[i].PeersDecided = uint32(row.Peers.Public)
		}
	}
	for _, wait := range page.LongestWaits {
		message.LongestWaits = append(message.LongestWaits, &apiv1.Quote{At: timestamppb.New(wait.At)})
	}
	for _, visit := range page.Visits {
		message.Visits = append(message.Visits, visitMessage(visit))
	}
	for _, step := range page.NextSteps {
		message.NextSteps = append(message.NextSteps, &apiv1.NextStep{Code: string(step.Code)})
	}
	return message
}

func visitMessage(visit evidence.Visit) *apiv1.VisitView {
	message := &apiv1.VisitView{
		Day: italy.Day(visit.Day), Asked: new(visit.Asked), Confirmed: visit.Confirmed, Denied: visit.Denied,
	}
	if visit.DecidedWithoutThem {
		message.DecidedWithoutThem, message.WithoutThemRecorded = true, &visit.WithoutThemRecorded
	}
	if visit.AskedWhatIsMissing {
		message.Missing = &eventv1.MissingDecisions{Matters: visit.Missing}
	}
	return message
}

func answersDueMessage(due evidence.AnswersDue) *apiv1.AnswersDue {
	if due == (evidence.AnswersDue{}) {
		return nil
	}

	message := &apiv1.AnswersDue{AwaitsCount: due.AwaitsCount, AwaitsAgreements: due.AwaitsAgreements}
	if !due.From.IsZero() {
		message.Day = italy.Day(due.From)
	}
	return message
}

func rowMessage(row evidence.MatterRow) *apiv1.MatterRow {
	message := &apiv1.MatterRow{
		Matter: row.Matter, Word: string(row.Word), Role: string(row.Roles.Median()), Decisions: uint32(row.Roles.Cases()),
		PeersDecided: uint32(row.Peers.All), AnswersDue: answersDueMessage(row.AnswersDue),
		Progress: &apiv1.RowProgress{
			InForce: uint32(row.Progress.InForce), Done: uint32(row.Progress.Done),
			Distant: uint32(row.Progress.Distant), LastDueYear: uint32(row.Progress.LastDueYear),
		},
	}
	for _, part := range row.Parts {
		partMessage := partCounts(part)
		if part.CanBeConfirmed() {
			partMessage.Confirmed = new(uint32(part.Confirmed))
		}
		message.Parts = append(message.Parts, partMessage)
	}
	return message
}

func partCounts(part evidence.RowPart) *apiv1.RowPart {
	message := &apiv1.RowPart{Kind: string(part.Kind), Decisions: uint32(part.Decisions)}
	for _, result := range followup.Results {
		if n := part.Results[string(result)]; n > 0 {
			message.Results = append(message.Results, &apiv1.ResultCount{Code: string(result), Decisions: uint32(n)})
		}
	}
	return message
}

// addFirstPageWords completes the result of firstPageCounts for a request about one department.
func (s *selection) addFirstPageWords(
	ctx context.Context, ws *store.Workspace, page *evidence.FirstPage, message *apiv1.FirstPage,
) error {
	var quotes []*apiv1.Quote
	quote := func(q evidence.Quote) *apiv1.Quote {
		quotes = append(quotes, &apiv1.Quote{Decision: q.Decision, At: timestamppb.New(q.At)})
		return quotes[len(quotes)-1]
	}

	for i, row := range page.Rows {
		for j, part := range row.Parts {
			for _, latest := range part.Latest {
				message.Rows[i].Parts[j].Latest = append(message.Rows[i].Parts[j].Latest, quote(latest))
			}
		}
	}
	for i, wait := range page.LongestWaits {
		message.LongestWaits[i] = quote(wait)
	}
	for i, visit := range page.Visits {
		message.Visits[i].Initiative, message.Visits[i].Number = visit.Initiative, visit.Number
		if s.withDeniedDecisions {
			message.Visits[i].DeniedDecisions = visit.DeniedDecisions
		}
	}
	for i, step := range page.NextSteps {
		message.NextSteps[i].Initiative = step.Initiative
		if step.Quote.Decision != "" {
			message.NextSteps[i].Decision = quote(step.Quote)
		}
	}

	err := errors.Join(addWordings(ctx, ws, quotes), addOutcomes(ctx, ws, quotes, s.asOf))
	omitWaitingQuotes(message.Rows)
	if err == nil {
		err = signVisits(ctx, ws, message.Visits)
	}
	if err == nil {
		message.Proposals.Listed, err = listedProposals(ctx, ws, page.Proposals.Listed)
	}
	return err
}

// omitWaitingQuotes removes the decisions whose wording stays in the group until their meeting has closed.
func omitWaitingQuotes(rows []*apiv1.MatterRow) {
	for _, row := range rows {
		for _, part := range row.Parts {
			part.Latest = slices.DeleteFunc(part.Latest, func(q *apiv1.Quote) bool { return q.Wording == placeholder.Waiting })
		}
	}
}

func addWordings(ctx context.Context, ws *store.Workspace, quotes []*apiv1.Quote) error {
	var ids []string
	for _, quote := range quotes {
		ids = append(ids, quote.Decision)
	}
	decisions, err := ws.FindAll(ctx, aggregate.Decision, ids...)
	if err != nil {
		return err
	}

	return ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		wordings := map[string]string{}
		for _, d := range decisions {
			wordings[d.ID] = present.SummaryWithoutSteps(d.Decision, ws.Now(), decrypt).Wording
		}
		for _, quote := range quotes {
			quote.Wording = wordings[quote.Decision]
		}
	})
}

// addOutcomes gives each quote the outcome that it had at asOf, which is the one that its row counts.
func addOutcomes(ctx context.Context, ws *store.Workspace, quotes []*apiv1.Quote, asOf time.Time) error {
	history := ws.AsOf(asOf)
	for _, quote := range quotes {
		then, thenErr := history.Find(ctx, aggregate.Decision, quote.Decision)
		today, todayErr := ws.Current().Find(ctx, aggregate.Decision, quote.Decision)
		if err := errors.Join(thenErr, todayErr); err != nil {
			return err
		}
		if then == nil || today == nil || quote.Wording == placeholder.Waiting {
			continue
		}

		quote.Label = string(then.Decision.Summary().At(asOf).Label)
		if present.ReadableTally(ctx, ws.ID, today) != nil { // a correction also withholds the totals before it
			quote.Tally = present.ReadableTally(ctx, ws.ID, then)
		}
	}
	return nil
}

func signVisits(ctx context.Context, ws *store.Workspace, views []*apiv1.VisitView) error {
	visits := make([]*initiative.Visit, len(views))
	for i, view := range views {
		group, err := ws.Get(ctx, aggregate.Initiative, view.Initiative)
		if err != nil {
			return err
		}
		visits[i] = group.Initiative.Visit(view.Number)
	}

	return ws.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for i, visit := range visits {
			if visit != nil {
				present.SignVisit(views[i], visit, decrypt)
			}
		}
	})
}

func listedProposals(
	ctx context.Context, ws *store.Workspace, proposals []evidence.Proposal,
) (listed []*apiv1.OwnProposal, err error) {
	for _, proposal := range proposals {
		groupID, _, _ := strings.Cut(proposal.Item, ":")
		group, err := ws.Get(ctx, aggregate.Initiative, groupID)
		if err != nil {
			return nil, err
		}
		item, err := ws.Get(ctx, aggregate.Item, proposal.Item)
		if err != nil {
			return nil, err
		}
		decisions, err := ws.DecisionsOn(ctx, proposal.Item)
		if err != nil {
			return nil, err
		}

		var message *apiv1.OwnProposal
		err = ws.Decrypter().In(group.Initiative).Build(ctx, func(decrypt present.Decrypt) {
			message = present.ProposalWithoutReasons(item, decisions, ws.Now(), decrypt)
		})
		if err != nil {
			return nil, err
		}
		message.Postponements = uint32(proposal.Postponements)
		listed = append(listed, message)
	}
	return listed, nil
}
