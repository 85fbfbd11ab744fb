package roles

import (
	"context"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/outcomesummary"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// decisionWithRoles is a closed decision with the roles that people and groups had in it. Until decryptAndFilter has
// run, its texts are encrypted and people are identified only by their participant ids.
type decisionWithRoles struct {
	*apiv1.DecisionRoles
	rowID               int64
	position            position
	fullID              string // "initiative:session:decision"
	question, amendment decider.Words
	rolesAsOf           time.Time
	titles              present.OptionTitles
}

// decisionRow is a row of the "decision" table with its stored roles. Times are in unix ms.
type decisionRow struct {
	id                               int64
	sessionID, localID               string
	outcome, statedOutcome           eventv1.Outcome // statedOutcome is what imported minutes claim
	sessionKind                      eventv1.SessionKind
	closedAt, lastEventAt, overdueAt int64
	firstSeq                         int64
	listEntry                        present.StoredListing
	status                           decision.Status
	encodedRoles                     []byte
	heldLive                         bool // the vote was held in Tavolo, not imported from minutes
	classification                   initiative.Classification
	matter                           decision.MatterClaim
}

// readDecisions returns the decisions that match a request, in the order in which they closed. Their roles are those
// that applied at asOf. It waits until powerDeadline for voting power that is still being computed in the background.
func (q *Queries) readDecisions(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListRolesRequest, asOf, powerDeadline time.Time,
) ([]*decisionWithRoles, error) {
	rows, err := selectDecisionRows(ctx, ws, req, asOf, wholeList())
	if err != nil {
		return nil, err
	}
	return q.addRoles(ctx, ws, req, rows, asOf, powerDeadline)
}

// addRoles leaves out the rows on another matter than the requested one, and those without a requested role.
func (q *Queries) addRoles(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListRolesRequest, rows []decisionRow, asOf, powerDeadline time.Time,
) (decisions []*decisionWithRoles, err error) {
	history, today := ws.AsOf(asOf), ws.AsToday(asOf)
	_, isMember := bus.Member(ctx)
	wantsRoleOf := roleFilter(ctx, req)
	for i, row := range rows {
		if req.Matter != 0 && req.Matter != row.classification.MatterOf(row.matter) {
			continue
		}

		d, err := row.decode(ws.ID, asOf)
		if err != nil {
			return nil, err
		}

		dependsOnLaterEvents := row.lastEventAt > asOf.UnixMilli() || ws.ApprovalSeq() > 0
		switch {
		case dependsOnLaterEvents:
			err = q.recomputeRoles(ctx, ws, d, history, wantsRoleOf, powerDeadline)
		case isMember: // the stored roles follow from all sides
			err = q.recomputeRoles(ctx, ws, d, today, wantsRoleOf, powerDeadline)
		default:
			err = row.decodeRoles(d.DecisionRoles, wantsRoleOf, asOf)
			if err == nil {
				err = q.votingPowerWorker.addPostponedPower(ctx, ws, d.fullID, d.Roles, nil, powerDeadline)
			}
		}
		if err != nil {
			return nil, err
		}

		rows[i].encodedRoles = nil // free the memory early: a year of encoded roles is large
		if len(d.Roles) > 0 {
			decisions = append(decisions, d)
		}
	}

	return decisions, nil
}

func selectDecisionRows(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListRolesRequest, asOf time.Time, page *page,
) ([]decisionRow, error) {
	var where tables.Where
	where.Add("d.phase = ?", int(decision.Closed))
	where.Add("d.closed_at <= ?", asOf.UnixMilli())
	where.AddIf(req.Initiative != "", "d.initiative = ?", req.Initiative)
	if strings.Contains(req.Session, ":") {
		where.Add("d.session = ?", req.Session)
	} else if req.Session != "" {
		where.Add("d.session = d.initiative || ':' || ?", req.Session)
	}
	if strings.Contains(req.Decision, ":") {
		where.Add("d.aggregate = (SELECT id FROM aggregate WHERE kind = 'decision' AND key = ?)", req.Decision)
	} else if req.Decision != "" {
		where.Add("d.own = ?", req.Decision)
	}
	where.AddIf(req.From != nil, "d.closed_at >= ?", req.From.AsTime().UnixMilli())
	where.AddIf(req.To != nil, "d.closed_at < ?", req.To.AsTime().UnixMilli())
	where.AddClassification(req)
	where.AddOrigin(req.Origin)
	where.AddIf(req.Kind != 0, "d.kind = ?", int32(req.Kind))
	if page.after.workspace == ws.ID {
		where.Add("(d.closed_at, d.first_seq) > (?, ?)", page.after.closedAt, page.after.firstSeq)
	}

	joinClassification := tables.JoinClassification("d.initiative", "d.first_seq")
	// d.own is the decision's id within its session, and d.stated is the outcome that imported minutes claim. The table
	// "judged" has the precomputed roles.
	query := sqlq.On(ctx, ws.DB).Query(`SELECT d.aggregate, d.session, d.own, d.outcome, d.stated, d.kind,
			d.closed_at, d.first_seq, d.last_at, d.due_end, d.question, d.question_commit, d.titles, d.summary, j.roles,
			d.held_here, coalesce(g.scope, 0), coalesce(g.area, 0), coalesce(g.stage, 0), coalesce(g.advises, 0), d.matter,
			coalesce((SELECT state FROM listed WHERE listed.aggregate = d.aggregate), '')
		FROM decision d LEFT JOIN judged j ON j.decision = d.aggregate`+joinClassification+
		where.String()+` ORDER BY d.closed_at, d.first_seq LIMIT ?`, append(where.Args, page.rowsLeft)...)
	var r decisionRow
	return query.Select(&r, &r.id, &r.sessionID, &r.localID, &r.outcome, &r.statedOutcome,
		&r.sessionKind, &r.closedAt, &r.firstSeq, &r.lastEventAt, &r.overdueAt,
		&r.listEntry.Question, &r.listEntry.QuestionCommit, &r.listEntry.Titles, &r.listEntry.Summary, &r.encodedRoles,
		&r.heldLive, &r.classification.Scope, &r.classification.Area, &r.classification.Stage,
		&r.classification.Advises, &r.matter, &r.status)
}

// decode converts a database row to a closed decision with its outcome and its still encrypted texts. The caller adds
// the role (such as decisive) that each person and group had in the decision.
func (r decisionRow) decode(workspaceID string, asOf time.Time) (*decisionWithRoles, error) {
	listEntry, err := r.listEntry.Decode()
	initiativeID, localSessionID, _ := strings.Cut(r.sessionID, ":")

	return &decisionWithRoles{
		rowID: r.id, fullID: r.sessionID + ":" + r.localID, question: listEntry.Question, titles: listEntry.Titles,
		amendment: listEntry.Amendment, rolesAsOf: asOf, position: r.position(workspaceID),
		DecisionRoles: &apiv1.DecisionRoles{
			Workspace: workspaceID, Initiative: initiativeID, Session: localSessionID, Id: r.localID,
			Outcome: r.outcome, StatedOutcome: r.statedOutcome, SessionKind: r.sessionKind,
			ClosedAt: timestamppb.New(time.UnixMilli(r.closedAt)),
			Winners:  listEntry.Summary.Winners, Tied: listEntry.Summary.Tied, Options: listEntry.Summary.Options,
			Summary: listEntry.Summary.Summary, Origin: present.Origin(r.heldLive),
			Scope: r.classification.Scope, Area: r.classification.Area, Stage: r.classification.Stage,
			Matter: r.classification.MatterOf(r.matter), State: present.State(r.status, listEntry.Summary.Summary, asOf),
		},
	}, err
}

// recomputeRoles resets the outcome and the roles in d to what they were at history.AsOf, for the reader of the query. It
// waits until powerDeadline for voting power from the background worker. Members get no power in a list.
func (q *Queries) recomputeRoles(
	ctx context.Context, ws *store.Workspace, d *decisionWithRoles, history *store.History, isWanted func(who string) bool,
	powerDeadline time.Time,
) error {
	decisionFacts, err := history.Case(ctx, d.fullID)
	if err != nil || decisionFacts == nil { // nil if the decision was not closed at that time
		return err
	}

	vote := decisionFacts.Decision
	d.Outcome, d.StatedOutcome, d.HasDismissal = vote.Final(), vote.StatedOutcome, present.HasDismissal(vote)
	d.Winners, d.Tied, d.titles = present.Winners(vote), vote.Tied, present.SealedTitles(vote)
	d.Summary, d.amendment = outcomesummary.Of(vote), vote.TextInPlaceOfQuestion()
	d.State = present.State(vote.Summary().Status, d.Summary, d.rolesAsOf)

	if _, isMember := bus.Member(ctx); isMember {
		decisionFacts.OnlyRoles = true
		d.Roles = present.Judgements(role.JudgeWhere(decisionFacts, isWanted))
		return nil
	}

	d.Roles = present.Judgements(role.Judge(decisionFacts))
	return q.votingPowerWorker.addPostponedPower(ctx, ws, d.fullID, d.Roles, history, powerDeadline)
}

// roleFilter returns a predicate that says whether a request needs the role of the person or group with a given id. It
// returns nil if no role can be skipped. That includes a request about another person, because it may name the person by a
// short id, which can be matched only after decryption.
func roleFilter(ctx context.Context, req *apiv1.ListRolesRequest) func(id string) bool {
	switch reader, _ := bus.Member(ctx); {
	case role.IsGroup(req.Who), req.Who != "" && req.Who == reader:
		return func(id string) bool { return id == req.Who }
	case req.Who == "" && req.UsersOnly:
		return isMainRole
	}

	return nil
}

// isMainRole selects the roles of service users, and those that members read in their place.
func isMainRole(who string) bool { return evidence.IsUserGroup(who) || role.IsByStanding(who) }

// The protobuf field numbers that decodeRoles needs to skip unwanted roles without decoding them.
var (
	rolesField     = tables.FieldNumber(&apiv1.DecisionRoles{}, "roles")
	dismissalField = tables.FieldNumber(&apiv1.DecisionRoles{}, "has_dismissal")
	whoField       = tables.FieldNumber(&apiv1.Judgement{}, "who")
)

// decodeRoles skips the roles that are not wanted, which saves much time in a large group. If the decision's
// implementation is overdue at asOf, each role gets the flag not_implemented.
func (r decisionRow) decodeRoles(into *apiv1.DecisionRoles, isWanted func(who string) bool, asOf time.Time) error {
	isOverdue := r.overdueAt != 0 && r.overdueAt <= asOf.UnixMilli()
	return tables.EachField(r.encodedRoles, func(number protowire.Number, encoded []byte) error {
		if number == dismissalField { // false is not encoded
			into.HasDismissal = true
		}
		if number != rolesField {
			return nil
		}
		if isWanted != nil && !isWanted(peekWho(encoded)) {
			return nil
		}

		judgement := &apiv1.Judgement{}
		err := proto.Unmarshal(encoded, judgement)
		if isOverdue {
			judgement.Flags = append(judgement.Flags, "not_implemented")
		}
		into.Roles = append(into.Roles, judgement)
		return err
	})
}

// peekWho returns the field who of an encoded Judgement without decoding the rest. It relies on Go's encoder writing
// that field first, and returns "" otherwise.
func peekWho(encoded []byte) string {
	number, kind, tagSize := protowire.ConsumeTag(encoded)
	if tagSize < 0 || number != whoField || kind != protowire.BytesType {
		return ""
	}

	personOrGroupID, _ := protowire.ConsumeBytes(encoded[tagSize:])
	return string(personOrGroupID)
}
