package evaluation

import (
	"context"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/workspace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// maxIDsPerCaution limits each list of ids (decisions, agenda items) in a caution, which is a warning about a
// department's result.
const maxIDsPerCaution = 200

// departmentHeadline holds one department's main result, the median role of service users, with the data behind it.
type departmentHeadline struct {
	message *apiv1.Headline
	// data holds the votes and proposals from which the result was computed.
	data evidence.PeriodData
	// basis is the amount of evidence behind the result: its decisions, meetings and people.
	basis evidence.Basis
}

// listHeadlines returns each selected department's main result (its headline): the median role of service users, the
// amount of data behind it, and warnings about it.
func (q *Queries) listHeadlines(
	ctx context.Context, reader *store.Reader, req *apiv1.ListHeadlinesRequest,
) (*apiv1.ListHeadlinesResponse, error) {
	if req.WithRows && req.Workspace == "" {
		return nil, decider.Refuse("evidence/workspace-missing")
	}

	s, err := q.selectForUsers(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}

	headlines, err := mapDepartments(ctx, s, s.headline)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListHeadlinesResponse{
		Rules: s.rulesVersion, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Who: s.who,
	}
	var totalBasis evidence.Basis // numbers of decisions, meetings and people
	var allData []evidence.PeriodData
	for _, headline := range headlines {
		if req.WithRows {
			addVotesAndProposals(headline.message, headline.data)
		}
		resp.Headlines = append(resp.Headlines, headline.message)
		totalBasis = totalBasis.Plus(headline.basis)
		allData = append(allData, headline.data)
	}

	trend := evidence.DirectionOf(allData...)
	resp.Basis, resp.Direction = basisMessage(totalBasis), directionMessage(trend)
	return resp, nil
}

// headline computes the main result of one department: the median role of service users, with robustness checks and
// warnings (cautions). If the request is for this department alone, it adds details per group and the department's
// replies to the warnings.
func (s *selection) headline(ctx context.Context, d department) (departmentHeadline, error) {
	facts, err := s.reading(ctx, d)
	if err != nil {
		return departmentHeadline{}, err
	}

	const wholeQuarters = true // the response has no monthly figures
	data := s.redactForCaller(facts, wholeQuarters).PeriodData(s.who, s.from, s.to, s.asOf)
	basis := data.Basis() // numbers of decisions, meetings and people
	sensitivityChecks := data.Checks()
	headline := &apiv1.Headline{
		Workspace: d.ID, Roles: roleCountMessage(data.Roles()), Basis: basisMessage(basis),
		Direction: directionMessage(evidence.DirectionOf(data)), NewUsers: shareMessage(data.AllNewUsersShare),
		Ballots: spanMessages(data.Ballots), BallotsWithheld: data.BallotsWithheld,
	}
	for _, check := range sensitivityChecks {
		headline.Checks = append(headline.Checks, checkMessage(check))
	}

	isOnlyDepartment := s.Workspace != ""
	for _, caution := range evidence.Cautions(data, sensitivityChecks) {
		headline.Cautions = append(headline.Cautions, cautionMessage(caution, isOnlyDepartment))
	}

	if isOnlyDepartment {
		headline.Groups = map[string]*apiv1.Basis{}
		for id, groupBasis := range data.BasisByGroup() {
			headline.Groups[id] = basisMessage(groupBasis)
		}
		err = s.addRepliesToCautions(ctx, d, headline.Cautions)
	}

	return departmentHeadline{message: headline, data: data, basis: basis}, err
}

// addRepliesToCautions adds the department's written reply, if any, to each caution (a warning about its result). It
// ignores s.asOf, because a reply is always written after the period that it is about.
func (s *selection) addRepliesToCautions(ctx context.Context, d department, cautions []*apiv1.Caution) error {
	agg, err := d.Find(ctx, aggregate.Workspace, d.ID)
	if err != nil || agg == nil {
		return err
	}

	replies := map[*apiv1.Caution]workspace.Answer{}
	for _, caution := range cautions {
		if reply, found := agg.Workspace.CommentOn(caution.Code, caution.Subject, s.from, s.to); found {
			replies[caution] = reply
		}
	}

	return d.Decrypter().Build(ctx, func(decrypt present.Decrypt) {
		for caution, reply := range replies {
			caution.Answer, caution.AnsweredAt = decrypt(reply.Text), timestamppb.New(reply.At)
		}
	})
}

// roleCountMessage converts a count of decisions by role, with its median role, to an API message.
func roleCountMessage(count evidence.RoleCount) *apiv1.RoleCount {
	message := &apiv1.RoleCount{
		Role: string(count.Median()), Cases: uint32(count.Cases()), Distribution: map[string]uint32{},
	}
	for _, tally := range count.Tallies() {
		message.Distribution[string(tally.Role)] = uint32(tally.N)
	}
	return message
}

// basisMessage converts the amount of evidence behind a result (its decisions, meetings and people) to an API message.
func basisMessage(basis evidence.Basis) *apiv1.Basis {
	return &apiv1.Basis{
		Decisions: uint32(basis.Decisions), Meetings: uint32(basis.Meetings), LeftOut: uint32(basis.LeftOut),
		Users: proto.Uint32(uint32(basis.Users)), UsersIncomplete: basis.UsersIncomplete, Groups: uint32(basis.Groups),
		HeldHere: uint32(basis.HeldLive), WrittenLater: uint32(basis.Decisions - basis.HeldLive),
	}
}

// checkMessage converts a sensitivity check, which recomputes a result under other assumptions, to an API message. It
// omits the roles if they are withheld for privacy.
func checkMessage(check evidence.Check) *apiv1.RoleCheck {
	message := &apiv1.RoleCheck{Code: string(check.Code), Initiative: check.Initiative}
	if !check.Withheld {
		message.Roles = roleCountMessage(check.Roles)
	}
	return message
}

// cautionMessage converts a caution (a warning about a department's result) to an API message. If withIDs is set, the
// message lists the decisions and agenda items concerned.
func cautionMessage(caution evidence.Caution, withIDs bool) *apiv1.Caution {
	message := &apiv1.Caution{
		Code: string(caution.Code), Subject: caution.Subject, Role: string(caution.Role), Initiative: caution.Initiative,
		Share: optionalShare(caution.Share), Others: optionalShare(caution.NonUserShare),
	}
	if withIDs {
		message.Decisions = paginate(caution.Decisions, 0, maxIDsPerCaution)
		message.Items = paginate(caution.Items, 0, maxIDsPerCaution)
	}
	return message
}

// optionalShare is like shareMessage, but returns nil if the share's denominator is 0.
func optionalShare(share evidence.Share) *apiv1.TableShare {
	if share.Whole == 0 {
		return nil
	}
	return shareMessage(share)
}

// spanMessages converts ballot-based figures, each of which covers a span of time, to API messages.
func spanMessages(spans []evidence.BallotSpan) (messages []*apiv1.BallotSpan) {
	for _, span := range spans {
		messages = append(messages, &apiv1.BallotSpan{
			Measure: string(span.Measure), From: present.Time(span.From), To: present.Time(span.To),
			Band: string(span.Band), Share: optionalShare(span.Share),
		})
	}
	return messages
}

// directionMessage converts the trend between the earlier and the later part of a period to an API message.
func directionMessage(direction evidence.Direction) *apiv1.Direction {
	message := &apiv1.Direction{
		Code: direction.Code, Role: string(direction.Role), Split: present.Time(direction.LaterHalfStart),
	}
	if direction.Later.Whole > 0 { // the later part has decisions to compare
		const isDefined = true
		message.Difference = differenceMessage(direction.Difference, direction.Later, direction.Earlier, isDefined)
	}
	return message
}

// addVotesAndProposals adds the individual votes and proposals to a department's result, for exports.
func addVotesAndProposals(headline *apiv1.Headline, data evidence.PeriodData) {
	for _, vote := range data.Votes {
		row := &apiv1.VoteRow{
			Decision: vote.Decision, Item: vote.Item, ClosedAt: timestamppb.New(vote.ClosedAt),
			Role: string(vote.Role), Reason: string(vote.Reason), Origin: present.Origin(vote.HeldLive),
			Effect: string(vote.Effect), Traits: vote.Traits.Codes(),
		}
		if vote.Power >= 0 { // negative if the voting power is undefined
			row.Power = proto.Float64(vote.Power)
		}
		for _, code := range vote.Findings {
			row.Findings = append(row.Findings, string(code))
		}
		headline.Votes = append(headline.Votes, row)
	}

	for _, p := range data.Proposals {
		row := &apiv1.ProposalRow{Item: p.Item, ByUser: p.ByUser, Result: string(p.Result)}
		headline.Proposals = append(headline.Proposals, row)
	}
}

// getOwnMark returns whether a participant has marked an agenda item as important. The gateway has checked that the
// caller is that participant.
func getOwnMark(
	ctx context.Context, ws *store.Workspace, req *apiv1.GetOwnMarkRequest,
) (*apiv1.GetOwnMarkResponse, error) {
	agendaItem, err := ws.Find(ctx, aggregate.Item, req.Item)
	if err != nil {
		return nil, err
	}
	if agendaItem == nil {
		return nil, decider.Refuse("item/unknown", "item", req.Item)
	}

	return &apiv1.GetOwnMarkResponse{Important: agendaItem.Item.MarkedBy(req.Participant)}, nil
}
