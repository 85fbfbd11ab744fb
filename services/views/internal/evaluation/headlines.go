package evaluation

import (
	"context"
	"errors"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// maxIDsPerCaution limits the list of decisions in a caution.
const maxIDsPerCaution = 200

// departmentResult holds one department's headline, with the data behind it.
type departmentResult struct {
	apiResult *apiv1.Headline
	// votesAndProposals holds the votes and proposals from which the result was computed.
	votesAndProposals evidence.PeriodData
}

func (q *Queries) listHeadlines(
	ctx context.Context, reader *store.Reader, req *apiv1.ListHeadlinesRequest,
) (*apiv1.ListHeadlinesResponse, error) {
	if (req.WithRows || req.Matter != 0 || req.NamedCases > 0) && req.Workspace == "" {
		return nil, decider.Refuse("evidence/workspace-missing")
	}

	s, err := q.selectForUsers(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}
	return s.headlines(ctx, req)
}

// headlines reads only the options of req, and adds the departments on other servers to the selection.
func (s *selection) headlines(ctx context.Context, req *apiv1.ListHeadlinesRequest) (*apiv1.ListHeadlinesResponse, error) {
	s.onlyPublic, s.matter, s.withAttendance = req.OnlyPublic, req.Matter, req.WithAttendance
	s.withSmallCounts, s.withDeniedDecisions = req.WithSmallCounts, req.WithDeniedDecisions
	s.skipOtherYears()
	if req.FirstPageOnly {
		s.skipUnchanged()
	}
	leftOut, err := s.addReceived(needs{year: true, decisions: req.OnlyPublic})
	if err != nil {
		return nil, err
	}

	departmentResults, err := mapDepartments(ctx, s, s.mainResult)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListHeadlinesResponse{
		Rules: role.Version, AsOf: timestamppb.New(s.asOf), KnownAt: s.reader.KnownAt(), Who: s.stakeholders,
		ReceivedLeftOut: leftOut, LeftOut: s.leftOutMessages(),
	}
	for i, result := range departmentResults {
		if req.FirstPageOnly {
			result.apiResult = onlyFirstPage(result.apiResult)
		} else if req.WithRows {
			addVotesAndProposals(result.apiResult, result.votesAndProposals)
		}
		if err := s.limitHeadline(ctx, s.departments[i], result.apiResult); err != nil {
			return nil, err
		}
		if err := s.nameAllCases(ctx, s.departments[i].Workspace, result.apiResult.Cautions, req.NamedCases); err != nil {
			return nil, err
		}
		resp.Headlines = append(resp.Headlines, result.apiResult)
	}

	resp.Basis = sumBases(resp.Headlines)
	resp.Years, err = s.countYears(ctx, req.Years)
	return resp, err
}

// mainResult computes one department's counts by matter, with their basis and cautions. If the request is for this
// department alone, it adds the basis of each group and the department's replies to the cautions.
func (s *selection) mainResult(ctx context.Context, d department) (departmentResult, error) {
	if d.signed != nil {
		return d.signed.result(), nil
	}

	facts, err := s.departmentFacts(ctx, d)
	if err != nil {
		return departmentResult{}, err
	}

	periodData := s.periodData(facts)
	apiResult := &apiv1.Headline{
		Workspace: d.ID, Basis: sampleSizeMessage(periodData.Basis()),
		Ballots: ballotStatisticMessages(periodData.Ballots), BallotsWithheld: periodData.BallotsWithheld,
	}

	firstPage := s.firstPage(facts, periodData)
	apiResult.Path = pathMessage(&periodData.Path)
	apiResult.FirstPage = s.firstPageCounts(&firstPage, apiResult.Path)

	requestsOneDepartment := s.Workspace != ""
	for _, caution := range evidence.Cautions(periodData) {
		apiResult.Cautions = append(apiResult.Cautions, cautionMessage(caution, requestsOneDepartment))
	}

	if requestsOneDepartment && s.withAttendance {
		if apiResult.Attendance, err = attendance(ctx, d, periodData); err != nil {
			return departmentResult{}, err
		}
	}
	if requestsOneDepartment {
		apiResult.Groups = map[string]*apiv1.Basis{}
		for id, groupSampleSize := range periodData.BasisByGroup() {
			apiResult.Groups[id] = sampleSizeMessage(groupSampleSize)
			apiResult.Groups[id].Vouching = nil // no page shows it, and it would narrow down who answered
		}
		err = errors.Join(s.addRepliesToCautions(ctx, d, apiResult.Cautions),
			s.addFirstPageWords(ctx, d.Workspace, &firstPage, apiResult.FirstPage))
	} else {
		err = s.presentAmongOthers(ctx, d.Workspace, apiResult, periodData.Votes)
		if s.withWaits {
			tellWaits(&firstPage, apiResult.FirstPage)
		}
	}

	return departmentResult{apiResult: apiResult, votesAndProposals: periodData}, err
}

func (s *selection) periodData(facts *evidence.Reading) evidence.PeriodData {
	return s.redactForCaller(facts).PeriodData(s.stakeholders, s.from, s.to, s.asOf)
}

func (s *selection) firstPage(facts *evidence.Reading, ofAllMatters evidence.PeriodData) evidence.FirstPage {
	if s.matter == 0 {
		return ofAllMatters.FirstPage(s.asOf)
	}

	page := facts.OnMatter(s.matter).PeriodData(s.stakeholders, s.from, s.to, s.asOf).FirstPage(s.asOf)
	page.Rows = slices.DeleteFunc(page.Rows, func(row evidence.MatterRow) bool { return row.Matter != s.matter })
	return page
}

func onlyFirstPage(headline *apiv1.Headline) *apiv1.Headline {
	return &apiv1.Headline{
		Workspace: headline.Workspace, FirstPage: headline.FirstPage, Basis: headline.Basis, Attendance: headline.Attendance,
		Cautions: slices.DeleteFunc(slices.Clone(headline.Cautions), func(caution *apiv1.Caution) bool {
			return caution.Code != string(evidence.UsersAbsent)
		}),
	}
}

func sampleSizeMessage(size evidence.Basis) *apiv1.Basis {
	return &apiv1.Basis{
		Decisions: uint32(size.Decisions), Meetings: uint32(size.Meetings), LeftOut: uint32(size.LeftOut),
		Users: new(uint32(size.Users)), UsersIncomplete: size.UsersIncomplete, Groups: uint32(size.Groups),
		HeldHere: uint32(size.HeldLive), WrittenLater: uint32(size.Decisions - size.HeldLive),
		Vouching: vouchingMessage(size.Vouching), People: new(uint32(size.People)),
	}
}

func vouchingMessage(v evidence.Vouching) *apiv1.Vouching {
	if v == (evidence.Vouching{}) {
		return nil
	}
	return &apiv1.Vouching{
		ConfirmedByUsers: uint32(v.ConfirmedByUsers), InApprovedMinutes: uint32(v.InApprovedMinutes),
		OnNoteTakersWord: uint32(v.OnNoteTakersWord), AnswersWithheld: v.AnswersWithheld,
	}
}

func cautionMessage(caution evidence.Caution, withIDs bool) *apiv1.Caution {
	message := &apiv1.Caution{
		Code: string(caution.Code), Share: optionalShare(caution.Share), FollowedGroup: caution.FollowedGroup,
	}
	if withIDs {
		message.Decisions = paginate(caution.Decisions, 0, maxIDsPerCaution)
	}
	return message
}

func optionalShare(share evidence.Share) *apiv1.TableShare {
	if share.Whole == 0 {
		return nil
	}
	return shareMessage(share)
}

func ballotStatisticMessages(spans []evidence.BallotSpan) (messages []*apiv1.BallotSpan) {
	for _, span := range spans {
		messages = append(messages, &apiv1.BallotSpan{
			Measure: string(span.Measure), From: present.Time(span.From), To: present.Time(span.To),
			Band: string(span.Band), Share: optionalShare(span.Share),
		})
	}
	return messages
}

func addVotesAndProposals(result *apiv1.Headline, data evidence.PeriodData) {
	for _, vote := range data.Votes {
		row := &apiv1.VoteRow{
			Decision: vote.Decision, Item: vote.Item, ClosedAt: timestamppb.New(vote.ClosedAt),
			Role: string(vote.Role), Reason: string(vote.Reason), Origin: present.Origin(vote.HeldLive),
			Effect: string(vote.Effect), Traits: vote.Traits.Codes(), DoneOn: present.Time(vote.DoneOn),
			Matter: vote.Row(), MatterAssumed: vote.MatterAssumed, Questioned: vote.Questioned,
		}
		if vote.Power >= 0 { // negative if the voting power is undefined
			row.Power = new(vote.Power)
		}
		for _, code := range vote.Findings {
			row.Findings = append(row.Findings, string(code))
		}
		result.Votes = append(result.Votes, row)
	}

	for _, p := range data.Proposals {
		row := &apiv1.ProposalRow{Item: p.Item, ByUser: p.ByUser, Result: string(p.Result)}
		result.Proposals = append(result.Proposals, row)
	}
}
