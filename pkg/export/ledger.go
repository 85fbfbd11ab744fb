package export

import (
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The tables of an evaluation, made from the API's responses: roles by decision, departments, Table 3, findings.
//
// They contain only the two views of the users. Another group may consist of one person, so its role is visible
// only to people who may read the record. Questions are omitted, because people write names into them.

// Evaluation is the source data of an export.
type Evaluation struct {
	// Roles contains the decisions with the roles of both views of the users. Roles of other groups are ignored.
	Roles *apiv1.ListRolesResponse
	// Workspaces provides names, regions, scopes, areas and stages.
	Workspaces *apiv1.ListWorkspacesResponse
	// Departments contains the rows of the role ledger by workspace, for one view.
	Departments *apiv1.ListRoleLedgerResponse
	Table3      *apiv1.GetTable3Response
	Findings    *apiv1.ListFindingsResponse
	// Chosen describes the filter within the period, or "" if all decisions are included.
	Chosen string
	// From and To limit the period; zero means no limit.
	From, To time.Time
	// Events contains the events of items and decisions, by department.
	Events []Events
	// KnownAt selects an earlier state of knowledge of the record, nil the current one.
	KnownAt *timestamppb.Timestamp
	// Regional means that regions were selected, so small numbers of departments must be hidden (HideSmall).
	Regional    bool
	strengths   []departmentFigures
	trendSeries []*apiv1.ListTrendsResponse
	// initiatives finds the department and the initiative of a decision.
	initiatives map[[2]string]placed
	// people holds the counts that Release has approved, by index of their finding; hidden holds the options that
	// HideSmall has removed.
	people map[int]int
	hidden map[string]bool
}

// Document returns the document of an export.
func (e *Evaluation) Document() *Document { return e.DocumentOf("") }

// DocumentOf returns the document with one table, or with all for "". Making a table takes as long as writing it.
func (e *Evaluation) DocumentOf(table string) *Document {
	d := &Document{
		Name: "tavolo_evidence", Title: LabelsFor("document/evidence"), At: e.Roles.AsOf.AsTime(), Method: e.method(),
	}
	roles := sync.OnceValue(e.roles)
	decisions := func() Table { return decisionsOf(roles()) }

	for _, t := range []struct {
		name string
		make func() Table
	}{
		{"roles", roles}, {"departments", e.departments}, {"table3", e.table3}, {"findings", e.findings},
		{"decisions", decisions}, {"events", e.events}, {"strength", e.strength}, {"trends", e.trends},
	} {
		if table == "" || table == t.name {
			d.Tables = append(d.Tables, t.make())
		}
	}

	return d
}

// The values below read the catalogue, so they are created on first use instead of at each start of the program.
var roleValues = sync.OnceValue(func() []Value {
	return coded("role/", string(role.None), string(role.Consultative), string(role.Decisive), string(role.Other))
})

// reasonValues returns all reasons that the rules can give, in the order of the rules.
func reasonValues() []Value {
	var codes []string
	for _, r := range role.Rules {
		for _, g := range r.Gives {
			if !slices.Contains(codes, string(g.Reason)) {
				codes = append(codes, string(g.Reason))
			}
		}
	}

	return coded("reason/", codes...)
}

func whoValues() []Value {
	return []Value{{evidence.Strict, LabelsFor("view/strict")}, {evidence.Broad, LabelsFor("view/broad")}}
}

// flagWords returns the labels of all flags.
var flagWords = sync.OnceValue(func() (all []Value) {
	for _, code := range catalogue.Codes(catalogue.Italian) {
		if flag, is := strings.CutPrefix(code, "flag/"); is {
			all = append(all, Value{flag, LabelsFor(code)})
		}
	}
	return all
})

// itemWords and optionWords contain the questions and answers of the survey's Table 3.
var (
	itemWords = sync.OnceValue(func() []Value {
		return coded("table3/", "role", "tools", "engages", "areas", "extent")
	})
	optionWords = sync.OnceValue(func() []Value {
		return slices.Concat(
			roleValues(),
			coded("area/", "rehabilitation", "care_pathways", "new_services", "staff_training"),
			coded("option/", "no", "yes", "do_not_know", "not_at_all", "a_little", "moderately", "a_lot", "very_much"),
		)
	})
)

// column returns a column without labels, which NewTable adds.
func column(name string, kind Kind, values ...Value) Column {
	return Column{Name: name, Kind: kind, Values: values, Longest: longestOf[name]}
}

// longestOf has the limits of columns with ids and regions, in bytes. Columns with full ids, which consist of up to
// three, have none.
var longestOf = map[string]int{
	"workspace": 64, "region": 64, "initiative": 64, "session": 64, "decision": 64, "option": 64, "quarter": 8,
}

func (e *Evaluation) roles() Table {
	t := *NewTable("roles", []Column{
		column("workspace", Text),
		column("region", Text),
		column("initiative", Text),
		column("session", Text),
		column("decision", Text),
		column("scope", Code, coded("scope/", "strategic_planning", "area")...),
		column("area", Code, coded("area/", "rehabilitation", "care_pathways", "new_services", "staff_training", "other")...),
		column("stage", Code, coded("stage/", "commission", "design", "deliver", "assess")...),
		column("closed_on", Day),
		column("outcome", Code, coded("outcome/", "adopted", "rejected", "no_decision")...),
		column("who", Code, whoValues()...),
		column("role", Code, roleValues()...),
		column("role_at_decision", Code, roleValues()...),
		column("rule", Integer),
		column("reason", Code, reasonValues()...),
		column("power", Decimal),
		column("flags", Text),
		column("counted", Code, noOrYes()...),
		column("can_prevent", Code, noOrYes()...),
		column("can_decide", Code, noOrYes()...),
		column("prevent", Decimal),
		column("initiate", Decimal),
		column("session_kind", Code, coded(
			"session_kind/", "meeting", "plenary", "working_group", "focus_group", "reflective_meeting", "assembly", "public_event",
		)...),
	})

	t.Columns[16].Words = flagWords()
	t.Columns[13].About = LabelsFor("about/rule-number", "version", role.Version)

	for _, d := range e.Roles.Decisions {
		w, i := e.workspaceAndInitiative(d.Workspace, d.Initiative)
		for _, j := range d.Roles {
			if !evidence.UserView(j.Who) {
				continue
			}
			t.Rows = append(t.Rows, []any{d.Workspace, w.GetRegion(), d.Initiative, d.Session, d.Id, enumCode(i.GetScope()),
				enumCode(i.GetArea()), enumCode(i.GetStage()), d.ClosedAt.AsTime(), enumCode(d.Outcome),
				j.Who, j.Role, j.RoleAtDecision, int(j.Rule), j.Reason, decimal(j.Power),
				strings.Join(role.Observations(j.Flags, j.CanStop), " "), countedCode(j),
				always(j.Prevent), always(j.Initiate), decimal(j.Prevent), decimal(j.Initiate), enumCode(d.SessionKind)})
		}
	}

	return t
}

func noOrYes() []Value { return coded("option/", "no", "yes") }

// countedCode reports whether a decision is included in the figures of a group.
func countedCode(j *apiv1.Judgement) string {
	if role.Reason(j.Reason).Excludes() {
		return "no"
	}
	return "yes"
}

// always reports whether an index is 1, or nil if it is not defined.
func always(index string) any {
	switch index {
	case "":
		return nil
	case "1":
		return "yes"
	}
	return "no"
}

// decisionsOf returns the table decisions. It contains the same data as roles, but with one row per decision and both
// views of the users side by side.
func decisionsOf(long Table) Table {
	t := Table{
		Name: "decisions", Labels: LabelsFor("table/decisions"),
		Columns: slices.Clone(long.Columns[:decisionColumns]),
	}
	last := len(long.Columns) - 1 // session_kind describes the decision too

	for _, view := range []string{"strict", "broad"} {
		sense := LabelsFor("view/" + view + "-short")
		for _, c := range long.Columns[decisionColumns+1 : last] {
			c.Name, c.Labels = view+"_"+c.Name, Labels{c.It + ", " + sense.It, c.En + ", " + sense.En}
			t.Columns = append(t.Columns, c)
		}
	}

	t.Columns = append(t.Columns, long.Columns[last])
	each := last - decisionColumns - 1
	at := map[[4]any]int{}
	for _, row := range long.Rows {
		id := [4]any{row[0], row[2], row[3], row[4]}
		n, known := at[id]
		if !known {
			n = len(t.Rows)
			at[id] = n
			t.Rows = append(t.Rows, append(append(slices.Clone(row[:decisionColumns]), make([]any, 2*each)...), row[last]))
		}

		place := decisionColumns
		if row[decisionColumns] == evidence.Broad {
			place += each
		}

		copy(t.Rows[n][place:], row[decisionColumns+1:last])
	}

	return t
}

// decisionColumns is the number of columns in roles that describe the decision. The column that names the group
// follows. The last column, which came later, describes the decision too.
const decisionColumns = 10

// placed is a department with one of its initiatives, nil for none.
type placed struct {
	workspace  *apiv1.WorkspaceView
	initiative *apiv1.InitiativeSummary
}

func (e *Evaluation) workspaceAndInitiative(
	workspace, initiative string,
) (*apiv1.WorkspaceView, *apiv1.InitiativeSummary) {
	if e.initiatives == nil {
		e.initiatives = map[[2]string]placed{}
		for _, w := range e.Workspaces.GetWorkspaces() {
			e.initiatives[[2]string{w.Id, ""}] = placed{w, nil}
			for _, i := range w.Initiatives {
				e.initiatives[[2]string{w.Id, i.Id}] = placed{w, i}
			}
		}
	}

	if p, known := e.initiatives[[2]string{workspace, initiative}]; known {
		return p.workspace, p.initiative
	}

	return e.initiatives[[2]string{workspace, ""}].workspace, nil
}

// enumCode returns the code of an enumeration value: SCOPE_AREA becomes area, an unspecified value nil.
func enumCode(value fmt.Stringer) any {
	prefixes := []string{"SCOPE_", "AREA_", "STAGE_", "OUTCOME_", "SESSION_KIND_"}
	text := value.String()
	for _, p := range prefixes {
		if rest, ok := strings.CutPrefix(text, p); ok {
			text = rest
			break
		}
	}

	if text == "UNSPECIFIED" {
		return nil
	}

	return strings.ToLower(text)
}

// decimal converts an exact fraction into a float64, or nil if there is none.
func decimal(fraction string) any {
	r, ok := new(big.Rat).SetString(fraction)
	if !ok {
		return nil
	}
	f, _ := r.Float64()
	return f
}

func (e *Evaluation) departments() Table {
	t := *NewTable("departments", []Column{
		column("workspace", Text),
		column("name", Text),
		column("region", Text),
		column("role", Code, roleValues()...),
		column("best", Code, roleValues()...),
		column("worst", Code, roleValues()...),
		column("included", Integer),
		column("n_none", Integer),
		column("n_consultative", Integer),
		column("n_decisive", Integer),
		column("n_other", Integer),
		column("excluded", Integer),
		column("too_few", Code, noOrYes()...),
		column("frequent", Code, roleValues()...),
		column("missing", Integer),
		column("lowest", Code, roleValues()...),
		column("highest", Code, roleValues()...),
		column("distinct_name", Text),
	})

	for _, r := range e.Departments.GetRows() {
		w, _ := e.workspaceAndInitiative(r.Key, "")
		excluded := 0
		for _, n := range r.Excluded {
			excluded += int(n)
		}

		few := "no"
		if r.TooFew {
			few = "yes"
		}

		n := func(r2 role.Role) any { return int(r.Distribution[string(r2)]) }
		t.Rows = append(t.Rows, []any{r.Key, w.GetName(), w.GetRegion(), r.Role, nilIfEmpty(r.Best), nilIfEmpty(r.Worst),
			int(r.Included), n(role.None), n(role.Consultative), n(role.Decisive), n(role.Other), excluded, few,
			nilIfEmpty(strings.Join(r.Frequent[:min(1, len(r.Frequent))], "")), int(r.Missing), nilIfEmpty(r.Lowest),
			nilIfEmpty(r.Highest), DepartmentName(w)})
	}

	return t
}

func nilIfEmpty(code string) any {
	if code == "" {
		return nil
	}
	return code
}

func (e *Evaluation) table3() Table {
	t := *NewTable("table3", []Column{
		column("item", Text),
		column("option", Text),
		column("n", Integer),
		column("base", Integer),
		column("percent", Decimal),
		column("low", Decimal),
		column("high", Decimal),
		column("finite_low", Decimal),
		column("finite_high", Decimal),
		column("worst_low", Decimal),
		column("worst_high", Decimal),
		column("published_n", Integer),
		column("published_base", Integer),
		column("published_percent", Decimal),
		column("printed", Decimal),
		column("missing", Integer),
		column("possible_low", Decimal),
		column("possible_high", Decimal),
		column("declared_n", Integer),
		column("declared_base", Integer),
		column("declared_percent", Decimal),
	})

	t.Columns[0].Words, t.Columns[1].Words = itemWords(), optionWords()
	for _, r := range e.Table3.GetRows() {
		row := []any{r.Item, r.Option}
		if e.hidden[r.Item+"/"+r.Option] {
			row = append(row, Suppressed{}, Suppressed{}, Suppressed{})
		} else {
			row = append(row, share(r.Evidenced)...)
		}

		for _, i := range []*apiv1.TableInterval{r.Sampled, r.Finite, r.WorstCase} {
			row = append(row, decimal(i.GetLow()), decimal(i.GetHigh()))
		}

		row = append(row, share(r.Published)...)
		var missing any
		if r.Evidenced != nil {
			missing = int(r.Missing)
		}

		row = append(row, decimal(r.Printed), missing, decimal(r.Possible.GetLow()), decimal(r.Possible.GetHigh()))
		t.Rows = append(t.Rows, append(row, share(r.Declared)...))
	}

	return t
}

func share(s *apiv1.TableShare) []any {
	if s == nil {
		return []any{nil, nil, nil}
	}
	return []any{int(s.N), int(s.Of), decimal(s.Percent)}
}

func (e *Evaluation) findings() Table {
	var codes []string
	for _, c := range evidence.Codes {
		codes = append(codes, string(c))
	}

	t := *NewTable("findings", []Column{
		column("workspace", Text),
		column("finding", Code, coded("finding/", codes...)...),
		column("happened_on", Day),
		column("decisions", Text),
		column("item", Text),
		column("people", Integer),
		column("correction_reason", Code, coded("correction_reason/", "not_given", "given")...),
	})

	for i, f := range e.Findings.GetFindings() {
		var people any = Suppressed{}
		if n, ok := e.people[i]; ok || f.People == 0 {
			people = n
		}
		t.Rows = append(t.Rows, []any{
			f.Workspace, f.Code, f.At.AsTime(), strings.Join(f.Decisions, " "), f.Item, people, reasonGiven(f.Replacement),
		})
	}

	return t
}

// reasonGiven reports whether a correction states its reason, or nil without a correction.
func reasonGiven(r *apiv1.Replacement) any {
	switch {
	case r == nil:
		return nil
	case r.WithoutReason:
		return "not_given"
	}
	return "given"
}

// DepartmentName returns the name of a department, with what tells it from others of the same name.
func DepartmentName(w *apiv1.WorkspaceView) string {
	if w.GetName() == "" {
		return w.GetId()
	}
	if w.Apart != "" {
		return w.Name + " (" + w.Apart + ")"
	}
	return w.Name
}

func (e *Evaluation) method() []Labels {
	period := func(open string) string {
		from, to := open, open
		if !e.From.IsZero() {
			from = e.From.UTC().Format(time.DateOnly)
		}
		if !e.To.IsZero() {
			to = e.To.UTC().Add(-time.Second).Format(time.DateOnly)
		}
		return from + " – " + to
	}

	at := e.Roles.AsOf.AsTime().UTC().Format(time.RFC3339)
	known := e.Departments.GetKnownAt()
	if known == nil {
		known = e.Roles.KnownAt
	}

	knew := known.AsTime().UTC().Format(time.RFC3339)
	source := LabelsFor("codebook/read", "at", at, "known", knew, "period", period("…"), "rules", e.Roles.Rules)
	if e.Chosen != "" {
		filter := LabelsFor("codebook/filter", "filter", e.Chosen)
		source = Labels{source.It + " " + filter.It, source.En + " " + filter.En}
	}

	number, unseen := LabelsFor("number/"+strconv.Itoa(e.smallCells())), "codebook/unseen"
	all := []Labels{
		source, LabelsFor("codebook/role"), LabelsFor("codebook/excluded"), LabelsFor("codebook/views"),
		LabelsFor("codebook/percentages"),
		{LabelsFor(unseen, "number", number.It).It, LabelsFor(unseen, "number", number.En).En},
	}

	if received := e.Table3.GetReceived(); len(received) > 0 {
		var names []string
		for _, d := range received {
			names = append(names, d.Name+" ("+d.AsOf.AsTime().Format(time.DateOnly)+")")
		}
		all = append(all, LabelsFor("codebook/received", "list", strings.Join(names, ", ")))
	}

	return all
}

// Table3Words returns the question and the answer of a row of the survey's Table 3 in a language.
func Table3Words(item, option, lang string) (question, answer string) {
	in := func(words []Value, code string) string {
		if i := slices.IndexFunc(words, func(v Value) bool { return v.Code == code }); i >= 0 {
			return words[i].Labels.In(lang)
		}
		return code
	}
	return in(itemWords(), item), in(optionWords(), option)
}
