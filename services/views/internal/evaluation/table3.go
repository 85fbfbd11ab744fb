package evaluation

import (
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// getTable3 recomputes Table 3 of the national survey on user involvement from the recorded decisions. A row is one
// answer to one survey question. It has three shares of departments with that answer: according to the event logs, as
// published in the survey, and as reported by directors.
func (q *Queries) getTable3(
	ctx context.Context, reader *store.Reader, req *apiv1.GetTable3Request,
) (*apiv1.GetTable3Response, error) {
	filter := &apiv1.ListRoleLedgerRequest{Workspace: req.Workspace, Period: req.Period}
	s, err := q.selectForUsers(ctx, reader, filter)
	if err != nil {
		return nil, err
	}

	isRegional := req.Regional || len(req.Period.GetRegions()) > 0
	directorsAnswers, err := s.selfReportedShares(ctx, isRegional)
	if err != nil {
		return nil, err
	}

	leftOut, err := s.addReceived(needs{acceptsSummary: req.Least == 0 || req.Least == role.LeastIncluded})
	if err != nil {
		return nil, err
	}

	departments, err := mapDepartments(ctx, s, s.table3Answers)
	if err != nil {
		return nil, err
	}
	for _, d := range s.summaries {
		answers := d.Figures[s.stakeholders].Table3
		departments = append(departments, evidence.Department{
			Workspace: d.ID, Answers: &answers, PlansWord: evidence.WordNotConfirmed,
		})
	}

	population := int(req.Population)
	if population == 0 && !isRegional {
		population = evidence.Departments
	}

	surveyTable, err := evidence.Table3(departments, population, int(req.Least))
	if err != nil {
		return nil, err
	}

	surveyTable.Declare(directorsAnswers)

	resp := &apiv1.GetTable3Response{
		Rules: role.Version, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Who: s.stakeholders,
		Departments: uint32(len(departments)), Population: uint32(population),
		TooFew: uint32(surveyTable.TooFew), Silent: uint32(surveyTable.Silent),
		Received: s.receivedInTable3(surveyTable), ReceivedLeftOut: leftOut,
	}
	for _, row := range surveyTable.Rows {
		row.Departments = slices.DeleteFunc(row.Departments, func(id string) bool {
			return slices.ContainsFunc(s.summaries, func(d *regioninbox.Department) bool { return d.ID == id })
		})
		resp.Rows = append(resp.Rows, surveyRowMessage(&row))
	}

	return resp, nil
}

func (s *selection) table3Answers(ctx context.Context, d department) (evidence.Department, error) {
	answers, err := s.surveyAnswers(ctx, d)
	if err == nil {
		answers.Planning, answers.PlansWord, err = s.plansAnswer(ctx, d)
	}
	return answers, err
}

// surveyAnswers answers every question but that on the role.
func (s *selection) surveyAnswers(ctx context.Context, d department) (answers evidence.Department, err error) {
	answers = evidence.Department{Workspace: d.ID}
	if d.signed != nil {
		d.signed.addSurveyFacts(&answers)
		return answers, nil
	}

	firstMilli, lastMilli := int64(1), s.asOf.UnixMilli() // Unix milliseconds, both inclusive; 1 skips rows without a time
	if !s.from.IsZero() {
		firstMilli = s.from.UnixMilli()
	}
	if !s.to.IsZero() {
		lastMilli = min(lastMilli, s.to.UnixMilli()-1)
	}

	attendedColumn := "f.strict_attended"
	if s.stakeholders == evidence.Broad {
		attendedColumn = "f.broad_attended"
	}

	// The table "facet" has one row per meeting.
	meetingKindsQuery := sqlq.On(ctx, d.DB).Query(`SELECT DISTINCT f.kind, `+attendedColumn+`,
			coalesce(g.scope, 0), coalesce(g.area, 0) FROM facet f`+
		tables.JoinClassification("f.initiative", "f.aggregate")+`
		WHERE f.opened_at > 0 AND f.opened_at BETWEEN ? AND ?`, firstMilli, lastMilli)
	var kind eventv1.SessionKind
	var scope eventv1.Scope
	var area eventv1.Area
	var usersAttended string
	err = meetingKindsQuery.EachInto([]any{&kind, &usersAttended, &scope, &area}, func() error {
		answers.Met = true
		if kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP {
			answers.Tools = true
		}
		switch usersAttended {
		case "yes":
			answers.Engages, answers.AreaUnknown = true, answers.AreaUnknown || evidence.IsAreaUnknown(scope, area)
		case "":
			answers.Unsaid = true
		}
		if usersAttended == "yes" && area != 0 && !slices.Contains(answers.Areas, area) {
			answers.Areas = append(answers.Areas, area)
		}
		return nil
	})
	slices.Sort(answers.Areas)
	if err != nil || answers.Tools {
		return answers, err
	}

	// A questionnaire for service users before a decision also counts as a tool for involving them. The column "asked"
	// says which kind of users it reached; a higher value is a narrower definition of service users.
	minRespondentKind := evidence.AskedStrict
	if s.stakeholders == evidence.Broad {
		minRespondentKind = evidence.AskedBroad
	}
	query := `SELECT EXISTS (SELECT 1 FROM decision WHERE closed_at BETWEEN ? AND ? AND asked >= ?)`
	err = sqlq.On(ctx, d.DB).Query(query, firstMilli, lastMilli, minRespondentKind).Scan(&answers.Tools)

	return answers, err
}

func surveyRowMessage(row *evidence.Row) *apiv1.Table3Row {
	message := &apiv1.Table3Row{
		Item: row.Item, Option: row.Option, Departments: row.Departments, Answerable: row.Answerable(),
		NotConfirmed: uint32(row.NotConfirmed), Questioned: uint32(row.Questioned),
	}
	if row.Evidenced != nil {
		message.Evidenced = shareMessage(*row.Evidenced)
	}
	if row.Possible != nil {
		message.Sampled = intervalMessage(row.Sampled)
		message.Missing, message.Possible = uint32(row.Missing), boundsMessage(*row.Possible)
	}
	if row.Declared != nil {
		message.Declared = shareMessage(*row.Declared)
	}
	if row.Published != nil {
		message.Published, message.Printed = shareMessage(row.Published.Share), row.Published.Printed
	}
	if difference := row.FromSurvey; difference != nil {
		message.Difference = differenceMessage(*difference, *row.Evidenced, row.Published.Share)
	}
	if row.Finite != nil {
		message.Finite = intervalMessage(*row.Finite)
	}
	if row.Worst != nil {
		message.WorstCase = boundsMessage(*row.Worst)
	}

	return message
}

// selfReportedShares returns how department directors answered a questionnaire on user involvement: the share who chose
// each answer. It uses the questionnaire with the most answers among those that closed during the period. It returns
// nil for a request about a single department. isRegional limits the respondents to the selected regions.
func (s *selection) selfReportedShares(
	ctx context.Context, isRegional bool,
) (bestShares map[evidence.DeclaredKey]evidence.Share, err error) {
	if s.Workspace != "" {
		return nil, nil
	}

	// Search all workspaces, because the team that ran the questionnaire may be in another region than its respondents.
	workspaces, err := s.reader.Workspaces(ctx, "", store.Freshness{})
	if err != nil {
		return nil, err
	}

	isSelected := s.recipientFilter(isRegional, len(workspaces))
	mostAnswers := 0
	for _, ws := range workspaces {
		questionnaires, err := ws.ListAll(ctx, aggregate.Questionnaire)
		if err != nil {
			return nil, err
		}

		for _, agg := range questionnaires {
			closesAt := agg.Questionnaire.ClosesAt
			isTooLate := closesAt.After(s.asOf) || (!s.to.IsZero() && !closesAt.Before(s.to))
			if closesAt.Before(s.from) || isTooLate || !agg.Questionnaire.HasEnded(s.asOf) {
				continue
			}

			shareByAnswer := evidence.Declared(agg.Questionnaire, isSelected)
			for _, share := range shareByAnswer {
				if answerCount := share.Whole; answerCount > mostAnswers {
					bestShares, mostAnswers = shareByAnswer, answerCount
				}
			}
		}
	}

	return bestShares, nil
}

// recipientFilter returns a predicate that selects the organisations to which a questionnaire was sent. Normally it
// accepts the selected departments. If isRegional is true, it accepts every organisation in the selected regions,
// including those that do not use Tavolo. A nil predicate accepts all recipients.
func (s *selection) recipientFilter(isRegional bool, totalDepartments int) func(questionnaire.Recipient) bool {
	switch {
	case isRegional:
		regions := slices.Clone(s.Period.GetRegions())
		for _, d := range s.departments {
			regions = append(regions, d.region)
		}
		return func(r questionnaire.Recipient) bool { return len(regions) > 0 && isInRegions(r.Region, regions) }
	case len(s.departments) == totalDepartments:
		return nil
	default:
		return func(r questionnaire.Recipient) bool {
			return slices.ContainsFunc(s.departments, func(d department) bool { return d.ID == r.Department })
		}
	}
}
