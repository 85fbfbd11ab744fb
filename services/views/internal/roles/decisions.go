package roles

import (
	"context"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// judgedDecision is a closed decision with the roles that people and groups had in it. Until decryptAndFilter has run,
// its texts are encrypted and people are identified only by their participant ids.
type judgedDecision struct {
	*apiv1.DecisionRoles
	rowID               int64
	fullID              string // "initiative:session:decision"
	question, amendment decider.Words
	asOf                time.Time
	titles              present.OptionTitles
}

// decisionRow is a row of the "decision" table with its stored roles. Times are in unix ms.
type decisionRow struct {
	id                               int64
	sessionID, localID               string
	outcome, statedOutcome           eventv1.Outcome // statedOutcome is what imported minutes claim
	sessionKind                      eventv1.SessionKind
	closedAt, lastEventAt, overdueAt int64
	listing                          present.StoredListing
	encodedRoles                     []byte
	heldHere                         bool // the vote was held in Tavolo, not imported from minutes
	label                            initiative.Label
}

// readDecisions returns the decisions that match a request, in the order in which they closed. Their roles are those
// that applied at asOf. It waits until powerDeadline for voting power that is still being computed in the background.
func (q *Queries) readDecisions(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListRolesRequest, asOf, powerDeadline time.Time,
) (decisions []*judgedDecision, err error) {
	rows, err := selectDecisionRows(ctx, ws, req, asOf)
	if err != nil {
		return nil, err
	}

	history := ws.AsOf(asOf)
	isWanted := roleFilter(req)
	for i, row := range rows {
		d, err := row.decode(ws.ID, asOf)
		if err != nil {
			return nil, err
		}

		if row.lastEventAt > asOf.UnixMilli() { // the stored roles depend on events after asOf
			err = q.recomputeRoles(ctx, ws, d, history, powerDeadline)
		} else {
			d.Roles, err = row.decodeRoles(isWanted, asOf)
			if err == nil {
				err = q.powerWorker.addPostponedPower(ctx, ws, d.fullID, d.Roles, nil, powerDeadline)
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

// selectDecisionRows reads the decisions that had closed by asOf and pass the request's filters, in the order in which
// they closed.
func selectDecisionRows(
	ctx context.Context, ws *store.Workspace, req *apiv1.ListRolesRequest, asOf time.Time,
) ([]decisionRow, error) {
	var where tables.Where
	where.Add("d.phase = ?", int(decision.Closed))
	where.Add("d.closed_at <= ?", asOf.UnixMilli())
	where.AddIf(req.Initiative != "", "d.initiative = ?", req.Initiative)
	if strings.Contains(req.Session, ":") { // a full id, "initiative:session"
		where.Add("d.session = ?", req.Session)
	} else if req.Session != "" {
		where.Add("d.session = d.initiative || ':' || ?", req.Session)
	}
	if req.Decision != "" {
		where.Add("d.aggregate = (SELECT id FROM aggregate WHERE kind = 'decision' AND key = ?)", req.Decision)
	}
	where.AddIf(req.From != nil, "d.closed_at >= ?", req.From.AsTime().UnixMilli())
	where.AddIf(req.To != nil, "d.closed_at < ?", req.To.AsTime().UnixMilli())
	where.AddFacets(req) // scope, subject area and stage
	where.AddOrigin(req.Origin)
	where.AddIf(req.Kind != 0, "d.kind = ?", int32(req.Kind))

	joinLabel := tables.JoinLabel("d.initiative", "d.first_seq", req.LatestLabels && ws.Reader.IsPast())
	query := tables.SQL("list judged decisions", `SELECT d.aggregate, d.session, d.own, d.outcome, d.stated, d.kind,
			d.closed_at, d.last_at, d.due_end, d.question, d.question_commit, d.titles, d.summary, j.roles,
			d.held_here, coalesce(g.scope, 0), coalesce(g.area, 0), coalesce(g.stage, 0)
		FROM decision d LEFT JOIN judged j ON j.decision = d.aggregate`+joinLabel+
		where.String()+` ORDER BY d.closed_at, d.first_seq`, where.Args...)
	var r decisionRow
	return tables.Select(ctx, ws.DB, query, &r, &r.id, &r.sessionID, &r.localID, &r.outcome, &r.statedOutcome,
		&r.sessionKind, &r.closedAt, &r.lastEventAt, &r.overdueAt,
		&r.listing.Question, &r.listing.QuestionCommit, &r.listing.Titles, &r.listing.Summary, &r.encodedRoles,
		&r.heldHere, &r.label.Scope, &r.label.Area, &r.label.Stage)
}

// decode converts the row to a judgedDecision, leaving its roles empty.
func (r decisionRow) decode(workspaceID string, asOf time.Time) (*judgedDecision, error) {
	listing, err := r.listing.Decode()
	initiativeID, localSessionID, _ := strings.Cut(r.sessionID, ":")

	return &judgedDecision{
		rowID: r.id, fullID: r.sessionID + ":" + r.localID, question: listing.Question, titles: listing.Titles,
		amendment: listing.Amendment, asOf: asOf,
		DecisionRoles: &apiv1.DecisionRoles{
			Workspace: workspaceID, Initiative: initiativeID, Session: localSessionID, Id: r.localID,
			Outcome: r.outcome, StatedOutcome: r.statedOutcome, SessionKind: r.sessionKind,
			ClosedAt: timestamppb.New(time.UnixMilli(r.closedAt)),
			Winners:  listing.Summary.Winners, Tied: listing.Summary.Tied, Options: listing.Summary.Options,
			Summary: listing.Summary.Summary, Origin: present.Origin(r.heldHere),
			Scope: r.label.Scope, Area: r.label.Area, Stage: r.label.Stage,
		},
	}, err
}

// recomputeRoles overwrites the outcome and the roles in d with those at a past time, which history selects. It is
// needed if the stored roles depend on later events.
func (q *Queries) recomputeRoles(
	ctx context.Context, ws *store.Workspace, d *judgedDecision, history *store.History, powerDeadline time.Time,
) error {
	roleCase, err := history.Case(ctx, d.fullID)
	if err != nil || roleCase == nil { // nil if the decision was not closed at that time
		return err
	}

	vote := roleCase.Decision
	d.Outcome, d.StatedOutcome = vote.Final(), vote.StatedOutcome
	d.Winners, d.Tied, d.titles = present.Winners(vote), vote.Tied, present.SealedTitles(vote)
	status := vote.Summary()
	d.Summary, d.amendment = present.StoredSummary(status), status.Amendment
	d.Roles = present.Judgements(role.Judge(roleCase))

	return q.powerWorker.addPostponedPower(ctx, ws, d.fullID, d.Roles, history, powerDeadline)
}

// roleFilter returns a predicate that accepts the people or groups whose roles a request needs, or nil if it needs all.
// A request for one person needs all roles, because the person's short id can be matched only after decryption.
func roleFilter(req *apiv1.ListRolesRequest) func(who string) bool {
	switch {
	case role.IsGroup(req.Who):
		return func(who string) bool { return who == req.Who }
	case req.Who == "" && req.UsersOnly:
		return evidence.UserView // accepts "users:strict" and "users:broad"
	}

	return nil
}

// The protobuf field numbers that decodeRoles needs to skip unwanted roles without decoding them.
var (
	rolesField = tables.FieldNumber(&apiv1.DecisionRoles{}, "roles")
	whoField   = tables.FieldNumber(&apiv1.Judgement{}, "who")
)

// decodeRoles decodes the stored roles of the people and groups that isWanted accepts, or all roles if isWanted is nil.
// Skipping the others saves much time in a large group. If the decision's implementation is overdue at asOf, each role
// gets the flag not_implemented.
func (r decisionRow) decodeRoles(isWanted func(who string) bool, asOf time.Time) (roles []*apiv1.Judgement, err error) {
	isOverdue := r.overdueAt != 0 && r.overdueAt <= asOf.UnixMilli()
	err = tables.EachField(r.encodedRoles, func(number protowire.Number, encoded []byte) error {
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
		roles = append(roles, judgement)
		return err
	})

	return roles, err
}

// peekWho returns the field who of an encoded Judgement without decoding the rest. It relies on Go's encoder writing
// that field first, and returns "" otherwise.
func peekWho(encoded []byte) string {
	number, kind, tagSize := protowire.ConsumeTag(encoded)
	if tagSize < 0 || number != whoField || kind != protowire.BytesType {
		return ""
	}

	who, _ := protowire.ConsumeBytes(encoded[tagSize:])
	return string(who)
}
