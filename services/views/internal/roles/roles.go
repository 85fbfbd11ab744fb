package views

import (
	"context"
	"math/big"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Roles of people and groups. For the current state they come from the stored rows; for a past instant the events up
// to then are folded again.

func fraction(r *big.Rat) string {
	if r == nil {
		return ""
	}
	return r.RatString()
}

func unixMilli(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

// lastAt returns the latest event time that affects the roles of a decision.
func lastAt(d *decision.State, in string, i, s *aggregate.Aggregate) int64 {
	last := max(unixMilli(d.ClosedAt), unixMilli(d.OpenedAt), unixMilli(d.PosedAt))
	for _, a := range d.Acts {
		last = max(last, unixMilli(a.At))
	}

	if i.Item != nil {
		last = max(last, unixMilli(i.Item.ProposedAt))
		for _, c := range i.Item.Contributions {
			if c.Session == in || !c.At.After(d.ClosedAt) { // contributions in later sessions have no effect here
				last = max(last, unixMilli(c.At), unixMilli(c.SortedAt))
			}
		}
	}

	if s.Session != nil {
		last = max(last, unixMilli(s.Session.OpenedAt))
	}

	return last
}

// dueEnd returns when an adopted decision becomes late. It returns 0 if no date is due, or if the implementation was
// reported, explained or refused.
func dueEnd(d *decision.State) int64 {
	if d.Final() != eventv1.Outcome_OUTCOME_ADOPTED {
		return 0
	}

	due := int64(0)
	for _, a := range d.Acts {
		switch a.Kind {
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
			if end, err := decision.DueEnd(a.Due); err == nil {
				due = end.UnixMilli()
			}
		case eventv1.ActKind_ACT_KIND_IMPLEMENTED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
			return 0
		}
	}

	return due
}

const notImplemented = "not_implemented"

// line is a row of the table decision.
type line struct {
	id                             int64
	workspace, initiative, in, own string
	outcome, stated                eventv1.Outcome
	kind                           eventv1.SessionKind
	closedAt, lastAt, dueEnd       int64
	question                       []byte
	questionCommit                 string
	judged                         []byte // the stored roles of everyone
	judgements                     []*apiv1.Judgement
	winners, tied                  []string     // options of a choice among several
	titles                         optionTitles // titles of the winning and the tied options
	options                        uint32       // the number of options
}

// listRoles answers ListRoles.
func (v *Views) listRoles(ctx context.Context, q *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
	workspaces, err := v.ready(ctx, q.Workspace, q.AtLeastSequence, q.CaughtUp)
	if err != nil {
		return nil, err
	}

	asOf := v.clock().UTC()
	if q.AsOf != nil {
		asOf = q.AsOf.AsTime()
	}

	rules, err := v.rules(ctx, workspaces...)
	if err != nil {
		return nil, err
	}

	out := &apiv1.ListRolesResponse{Rules: rules, AsOf: timestamppb.New(asOf), KnownAt: v.knownAt()}
	for _, ws := range workspaces {
		lines, err := v.lines(ctx, ws, q, asOf)
		if err != nil {
			return nil, err
		}

		if wanted := wantedRoles(q); wanted != nil && !role.IsGroup(q.Who) {
			out.Decisions = append(out.Decisions, withoutWords(lines, wanted)...)
			continue
		}

		decisions, err := v.withWords(ctx, ws, lines, q.Who, q.ForResearch)
		if err != nil {
			return nil, err
		}

		out.Decisions = append(out.Decisions, decisions...)
	}

	return out, nil
}

// lines reads the decisions of one workspace with their roles, in the order in which they were closed.
func (v *Views) lines(ctx context.Context, ws string, q *apiv1.ListRolesRequest, asOf time.Time) ([]*line, error) {
	where, args := []string{"d.phase = ?", "d.closed_at <= ?"}, []any{int(decision.Closed), asOf.UnixMilli()}
	add := func(condition string, value any) { where, args = append(where, condition), append(args, value) }
	if q.Initiative != "" {
		add("d.initiative = ?", q.Initiative)
	}

	if q.Session != "" {
		if strings.Contains(q.Session, ":") {
			add("d.session = ?", q.Session)
		} else {
			add("d.session = d.initiative || ':' || ?", q.Session)
		}
	}

	if q.Decision != "" {
		add("d.session || ':' || d.own = ?", q.Decision)
	}
	if q.From != nil {
		add("d.closed_at >= ?", q.From.AsTime().UnixMilli())
	}
	if q.To != nil {
		add("d.closed_at < ?", q.To.AsTime().UnixMilli())
	}

	for column, wanted := range map[string]int32{"g.scope": int32(q.Scope), "g.area": int32(q.Area), "g.stage": int32(q.Stage), "d.kind": int32(q.Kind)} {
		if wanted != 0 {
			add(column+" = ?", wanted)
		}
	}

	rows, err := v.read(ws).QueryContext(ctx, `SELECT d.aggregate, d.initiative, d.session, d.own, d.outcome, d.stated, d.closed_at, d.last_at, d.due_end, d.kind, d.question, d.question_commit, d.titles, d.summary, j.roles
		FROM decision d LEFT JOIN judged j ON j.decision = d.aggregate LEFT JOIN facet g ON g.key = d.initiative WHERE `+strings.Join(
		where, " AND ",
	)+` ORDER BY d.closed_at, d.first_seq`, args...)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	var lines []*line
	for rows.Next() {
		l, called, kept, summary := &line{workspace: ws}, []byte(nil), []byte(nil), &apiv1.DecisionSummary{}
		if err := rows.Scan(
			&l.id, &l.initiative, &l.in, &l.own, &l.outcome, &l.stated, &l.closedAt, &l.lastAt, &l.dueEnd, &l.kind,
			&l.question, &l.questionCommit, &called, &kept, &l.judged,
		); err != nil {
			return nil, err
		}

		if err := proto.Unmarshal(kept, summary); err != nil {
			return nil, err
		}
		if l.titles, err = decodeTitles(called); err != nil {
			return nil, err
		}

		l.winners, l.tied, l.options = summary.Winners, summary.Tied, summary.Options
		lines = append(lines, l)
	}

	if err := rows.Err(); err != nil {
		return nil, err
	}

	then := v.past(ws, asOf)
	for _, l := range lines {
		if err := v.roles(ctx, l, wantedRoles(q), then); err != nil {
			return nil, err
		}
	}

	return slices.DeleteFunc(lines, func(l *line) bool { return l.judgements == nil }), nil
}

// wantedRoles returns which of the stored roles a request needs; nil for all. Persons are found by their short id,
// which is not stored with the roles.
func wantedRoles(q *apiv1.ListRolesRequest) func(who string) bool {
	switch {
	case role.IsGroup(q.Who):
		return func(who string) bool { return who == q.Who }
	case q.Who == "" && q.UsersOnly:
		return evidence.UserView
	}
	return nil
}

// decodeRoles decodes the stored roles that are wanted. The others, which are most of them in a large group, are skipped
// unread.
func decodeRoles(stored []byte, wanted func(who string) bool) ([]*apiv1.Judgement, error) {
	var all []*apiv1.Judgement
	for len(stored) > 0 {
		number, kind, n := protowire.ConsumeTag(stored)
		if n < 0 {
			return nil, protowire.ParseError(n)
		}

		if number != rolesField || kind != protowire.BytesType {
			skip := protowire.ConsumeFieldValue(number, kind, stored[n:])
			if skip < 0 {
				return nil, protowire.ParseError(skip)
			}
			stored = stored[n+skip:]
			continue
		}

		one, size := protowire.ConsumeBytes(stored[n:])
		if size < 0 {
			return nil, protowire.ParseError(size)
		}

		stored = stored[n+size:]
		if wanted != nil && !wanted(firstText(one)) {
			continue
		}

		j := &apiv1.Judgement{}
		if err := proto.Unmarshal(one, j); err != nil {
			return nil, err
		}

		all = append(all, j)
	}

	return all, nil
}

// rolesField is the number of DecisionRoles.roles.
var rolesField = (&apiv1.DecisionRoles{}).ProtoReflect().Descriptor().Fields().ByName("roles").Number()

// firstText returns field 1 of a message, which is Judgement.who, if it comes first, as it does when Go encodes it.
func firstText(message []byte) string {
	number, kind, n := protowire.ConsumeTag(message)
	if n < 0 || number != 1 || kind != protowire.BytesType {
		return ""
	}

	text, size := protowire.ConsumeBytes(message[n:])
	if size < 0 {
		return ""
	}

	return string(text)
}

// roles sets the roles of a decision at an instant. wanted restricts them; nil for all.
func (v *Views) roles(ctx context.Context, l *line, wanted func(who string) bool, then *pastRecord) error {
	if l.lastAt > then.asOf.UnixMilli() {
		c, err := then.caseOf(ctx, l.in+":"+l.own)
		if err != nil || c == nil {
			return err
		}
		l.outcome, l.stated = c.Decision.Final(), c.Decision.StatedOutcome
		l.winners, l.tied = standingWinners(c.Decision)
		l.titles = sealedTitles(c.Decision)
		l.judgements = messages(role.Judge(c))
		return v.addLatePower(ctx, l.workspace, l.in+":"+l.own, l.judgements, then)
	}

	judged, err := decodeRoles(l.judged, wanted)
	if err != nil {
		return err
	}

	l.judged = nil
	late := l.dueEnd != 0 && l.dueEnd <= then.asOf.UnixMilli()
	for _, j := range judged {
		if late {
			j.Flags = append(j.Flags, notImplemented)
		}
		l.judgements = append(l.judgements, j)
	}

	return v.addLatePower(ctx, l.workspace, l.in+":"+l.own, l.judgements, nil)
}

func messages(judgements []role.Judgement) []*apiv1.Judgement {
	all := make([]*apiv1.Judgement, len(judgements))
	var power, shapley fractionCache
	for i := range judgements {
		all[i] = message(&judgements[i], &power, &shapley)
	}
	return all
}

// fractionCache caches the last formatted fraction, because neighbours in a list mostly share theirs.
type fractionCache struct {
	figure *big.Rat
	text   string
}

func (w *fractionCache) of(r *big.Rat) string {
	if r != w.figure {
		w.figure, w.text = r, fraction(r)
	}
	return w.text
}

func message(j *role.Judgement, power, shapley *fractionCache) *apiv1.Judgement {
	return &apiv1.Judgement{
		Who: j.Who, Role: string(j.Role), Rule: uint32(j.Rule), Reason: string(j.Reason), RoleAtDecision: string(j.RoleAtDecision),
		Power: power.of(j.Power), Shapley: shapley.of(j.Shapley), Pivotal: string(j.Pivotal), Flags: j.Flags,
		Evidence: j.Evidence, CanStop: j.CanStop,
		Prevent: fraction(j.Prevent), Initiate: fraction(j.Initiate),
	}
}

// withoutWords returns the decisions with the wanted roles of groups, and without texts.
func withoutWords(lines []*line, wanted func(who string) bool) (all []*apiv1.DecisionRoles) {
	for _, l := range lines {
		d := l.message()
		for _, j := range l.judgements {
			if wanted(j.Who) {
				d.Roles = append(d.Roles, j)
			}
		}
		if len(d.Roles) > 0 {
			all = append(all, d)
		}
	}

	return all
}

func (l *line) message() *apiv1.DecisionRoles {
	_, session, _ := strings.Cut(l.in, ":")
	return &apiv1.DecisionRoles{Workspace: l.workspace, Initiative: l.initiative, Session: session, Id: l.own,
		Outcome: l.outcome, StatedOutcome: l.stated, SessionKind: l.kind,
		ClosedAt: timestamppb.New(time.UnixMilli(l.closedAt)), Winners: l.winners, Tied: l.tied, Options: l.options}
}

// withWords replaces pseudonyms by the group's short ids and decrypts the questions, with one request for all of
// them. forResearch omits people who currently refuse research, whichever past state is read.
func (v *Views) withWords(ctx context.Context, ws string, lines []*line, only string, forResearch bool) ([]*apiv1.DecisionRoles, error) {
	w := v.words(ws)
	homes := map[string]*aggregate.Aggregate{}
	questions := make([]decider.Words, len(lines))
	for n, l := range lines {
		if homes[l.initiative] == nil {
			home, err := v.today().foldOf(ctx, ws, aggregate.Key{Kind: aggregate.Initiative, ID: l.initiative}, nil)
			if err != nil {
				return nil, err
			}
			homes[l.initiative] = home
			for _, m := range home.Initiative.Members {
				w.request(m.Ref)
			}
		}

		questions[n] = decider.Words{Commit: l.questionCommit, Field: "question"}
		if l.question != nil {
			questions[n].Sealed = &eventv1.Sealed{}
			if err := proto.Unmarshal(l.question, questions[n].Sealed); err != nil {
				return nil, err
			}
		}

		w.request(questions[n])
		w.request(l.titles...)
	}

	if err := w.open(ctx); err != nil {
		return nil, err
	}

	refs, numbers := map[string]map[string]string{}, map[string]map[string]uint32{}
	for id, home := range homes {
		refs[id], numbers[id] = map[string]string{}, map[string]uint32{}
		for n, m := range home.Initiative.Members {
			refs[id][m.Participant], numbers[id][m.Participant] = w.get(m.Ref), uint32(n+1)
		}
	}

	var out []*apiv1.DecisionRoles
	for n, l := range lines {
		d := l.message()
		d.Question = w.get(questions[n])
		d.WinnerTitles, d.TiedTitles = l.titles.decrypted(len(l.winners), w.get)
		for _, j := range l.judgements {
			if !role.IsGroup(j.Who) {
				if forResearch && homes[l.initiative].Initiative.Refuses(j.Who, initiative.Research) {
					continue
				}
				j.Participant, j.Number = j.Who, numbers[l.initiative][j.Who]
				if ref := refs[l.initiative][j.Who]; ref != "" {
					j.Who = ref
				}
			}

			if only == "" || only == j.Who || only == j.Participant {
				d.Roles = append(d.Roles, j)
			}
		}

		if len(d.Roles) > 0 {
			out = append(out, d)
		}
	}

	return out, nil
}

// summariseRoles answers SummariseRoles: the median role of the users, strict and broad.
func (v *Views) summariseRoles(ctx context.Context, q *apiv1.SummariseRolesRequest) (*apiv1.SummariseRolesResponse, error) {
	ask := q.Decisions
	if ask == nil {
		ask = &apiv1.ListRolesRequest{}
	}

	list, err := v.listRoles(ctx, ask)
	if err != nil {
		return nil, err
	}

	return Summarise(list, int(q.Least)), nil
}
