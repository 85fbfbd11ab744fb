package export

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file builds the main tables of an evaluation from the API's responses: roles by decision, departments, Table 3
// of the survey, and findings.
//
// The tables have roles only for service users, in the strict and in the broad definition of that group. Any other
// group may consist of a single person, so its role is shown only to people who may read the full record. The questions
// of decisions are omitted, because they can contain names.

// Evaluation is the raw data of an export about the participation of service users. It holds the API responses from
// which the exported tables are built.
type Evaluation struct {
	// Roles has the role that service users played in each decision, such as consultative or decisive. The roles of
	// other groups are ignored.
	Roles *apiv1.ListRolesResponse
	// Workspaces provides the names and regions of the departments.
	Workspaces *apiv1.ListWorkspacesResponse
	// Departments has one row for each department. A row counts the decisions in which service users had each role,
	// such as consultative or decisive. The API calls this list the role ledger.
	Departments *apiv1.ListRoleLedgerResponse
	// Table3 compares the recorded decisions with the results of the national survey of mental health departments. It
	// is named after the table in which that survey published its results on the participation of service users.
	Table3 *apiv1.GetTable3Response
	// Findings are the procedural irregularities that were detected in the decisions.
	Findings *apiv1.ListFindingsResponse
	// DepartmentSummaries has each department's counts by matter, with their basis and cautions.
	DepartmentSummaries []*apiv1.Headline
	// HideUserCounts hides each department's number of service users, even if it is large enough to be published.
	HideUserCounts bool
	// Chosen is a text that says how the exported decisions were chosen, for example "scope = area". It is "" if no
	// filter was applied, so that all decisions of the period are included.
	Chosen string
	// From and To limit the period; zero means no limit.
	From, To time.Time
	// Events contains the events of items and decisions, by department.
	Events []Events
	// KnownAt limits the data to the events that had been recorded by that time. Nil means all events.
	KnownAt      *timestamppb.Timestamp
	peopleTables []*apiv1.PeopleTable
	// workspacesByID is an index of Workspaces, built on first use.
	workspacesByID map[string]*apiv1.WorkspaceView
	// releasedPeople has the number of people affected by each finding, keyed by the finding's index. It has only the
	// numbers that Release approved for publication.
	releasedPeople map[int]int
}

// Document builds all the tables of the export.
func (e *Evaluation) Document() *Document { return e.DocumentOf("") }

// DocumentOf builds a document with only the named table, or with all tables if tableName is "". Building a table takes
// about as long as writing it, so ask only for what is needed.
func (e *Evaluation) DocumentOf(tableName string) *Document {
	document := e.newDocument(evaluationName, "document/evidence")
	roles := sync.OnceValue(func() Table { return e.rolesTable(evidence.IsUserGroup) }) // two tables need it
	decisions := func() Table { return decisionsTable(roles()) }

	builders := []struct {
		name  string
		build func() Table
	}{
		{"roles", roles}, {"departments", e.departmentsTable}, {"table3", e.surveyComparisonTable},
		{"findings", e.findingsTable}, {"decisions", decisions}, {"events", e.eventsTable},
		{"cautions", e.cautionsTable}, {"votes", e.votesTable}, {"ballots", e.ballotsTable},
		{"matters", e.mattersTable}, {"requests", e.requestsTable}, {"visits", e.visitsTable},
	}
	for _, builder := range builders {
		if tableName == "" || tableName == builder.name {
			document.Tables = append(document.Tables, builder.build())
		}
	}

	if tableName == marksName || tableName == "" && e.peopleTables != nil {
		marks := *MarksTable(e.peopleTables)
		if e.HideUserCounts {
			marks.Rows = nil
		}
		document.Tables = append(document.Tables, marks)
	}
	if tableName == "" && len(e.Departments.GetReceived()) > 0 {
		document.Tables = append(document.Tables, e.receivedTable())
	}

	for i := range document.Tables {
		e.addDepartmentNames(&document.Tables[i])
	}
	return document
}

// addDepartmentNames ends the four main tables with the department's name.
func (e *Evaluation) addDepartmentNames(table *Table) {
	if !slices.Contains([]string{"decisions", marksName, "matters", "visits"}, table.Name) {
		return
	}

	idColumn := table.columnIndex("workspace")
	table.Columns = append(slices.Clip(table.Columns), NewTable(table.Name, columns(Text, "name")).Columns...)
	for i, row := range table.Rows {
		var name any
		if id, isText := row[idColumn].(string); isText && e.workspace(id) != nil {
			name = DepartmentName(e.workspace(id))
		}
		table.Rows[i] = append(slices.Clip(row), name)
	}
}

func (e *Evaluation) newDocument(name, titleKey string, tables ...Table) *Document {
	return &Document{
		Name: name, Title: LabelsFor(titleKey), At: e.Roles.AsOf.AsTime(), Method: e.methodParagraphs(), Tables: tables,
	}
}

// roleValues returns the roles that service users can play in a decision, with their labels. The list is built on first
// use, because reading the message catalogue would slow down every start of the program.
var roleValues = sync.OnceValue(func() []Value {
	return labelledValues("role/", role.None, role.Consultative, role.Decisive, role.Other)
})

func reasonValues() []Value {
	var codes []string
	for _, rule := range role.Rules {
		for _, result := range rule.Gives {
			if !slices.Contains(codes, string(result.Reason)) {
				codes = append(codes, string(result.Reason))
			}
		}
	}

	return labelledValues("reason/", codes...)
}

// flagValues returns the flags that add detail to a role, such as "outvoted", with their labels.
var flagValues = sync.OnceValue(func() []Value { return labelledValues("flag/", codesWithPrefix("flag/")...) })

var (
	// surveyQuestions returns the codes and labels of the questions in Table 3 of the published national survey.
	surveyQuestions = sync.OnceValue(func() []Value {
		return labelledValues("table3/", "role", "tools", "engages", "areas", "extent")
	})
	// surveyAnswers returns the codes and labels of the possible answers in Table 3 of the published national survey.
	surveyAnswers = sync.OnceValue(func() []Value {
		return slices.Concat(
			roleValues(),
			labelledValues("area/", "rehabilitation", "care_pathways", "new_services", "staff_training"),
			labelledValues("option/", "no", "yes", "do_not_know", "not_at_all", "a_little", "moderately", "a_lot", "very_much"),
		)
	})
)

func columns(kind Kind, names ...string) (list []Column) {
	for _, name := range names {
		list = append(list, Column{Name: name, Kind: kind, Longest: maxColumnBytes[name]})
	}
	return list
}

func codeColumns(values []Value, names ...string) []Column {
	newColumns := columns(Code, names...)
	for i := range newColumns {
		newColumns[i].Values = values
	}
	return newColumns
}

// maxColumnBytes has the maximum width in bytes of short text columns, by column name. Columns with full ids, which
// have up to three parts, are not limited.
var maxColumnBytes = map[string]int{
	"workspace": 64, "region": 64, "initiative": 64, "session": 64, "decision": 64, "option": 64, "quarter": 8,
}

func (e *Evaluation) rolesTable(includes func(who string) bool) Table {
	table := newRolesTable()
	for _, decision := range e.Roles.Decisions {
		region := e.workspace(decision.Workspace).GetRegion()
		for _, judgement := range decision.Roles {
			if includes(judgement.Who) {
				table.Rows = append(table.Rows, roleRow(decision, region, judgement))
			}
		}
	}

	return table
}

// newRolesTable returns the table "roles" without rows. roleRow must list its cells in the order of these columns.
//
// "who" says which definition of service users (strict or broad) a row uses. "prevent" and "initiate" are their power
// to block and to pass a proposal. "until" is the deadline of the decision's next step.
func newRolesTable() Table {
	scopes := labelledValues("scope/", "strategic_planning", "area")
	areas := labelledValues("area/", "rehabilitation", "care_pathways", "new_services", "staff_training", "other")
	stages := labelledValues("stage/", "commission", "design", "deliver", "assess")
	outcomes := stateValues(decision.StatusAdopted, decision.StatusRejected, decision.StatusNoDecision)
	strictAndBroad := []Value{{evidence.Strict, LabelsFor("view/strict")}, {evidence.Broad, LabelsFor("view/broad")}}
	sessionKinds := labelledValues("session_kind/",
		"meeting", "plenary", "working_group", "focus_group", "reflective_meeting", "assembly", "public_event")

	table := *NewTable("roles", slices.Concat(
		columns(Text, "workspace", "region", "initiative", "session", "decision"),
		codeColumns(scopes, "scope"), codeColumns(areas, "area"), codeColumns(stages, "stage"),
		columns(Day, "closed_on"), codeColumns(outcomes, "outcome"),
		codeColumns(strictAndBroad, "who"), codeColumns(roleValues(), "role", "role_at_decision"),
		columns(Integer, "rule"), codeColumns(reasonValues(), "reason"), columns(Decimal, "power"), columns(Text, "flags"),
		codeColumns(yesNoValues(), "counted", "can_prevent", "can_decide"), columns(Decimal, "prevent", "initiate"),
		codeColumns(sessionKinds, "session_kind"), codeColumns(stateValues(decision.Statuses()...), "state"),
		columns(Day, "until"), codeColumns(originValues(), "origin"), outcomeColumns(), matterColumns(),
	))
	table.column("flags").Words = flagValues()

	table.column("rule").About = LabelsFor("about/rule-number", "version", role.Version)

	return table
}

func standingValues() (values []Value) {
	for _, who := range []string{role.Present, role.WholeGroup, role.Voters, role.Advisers, role.ShownUsers} {
		values = append(values, Value{who, inBothLanguages(func(lang string) string { return roletext.Subject(lang, who) })})
	}
	return values
}

func roleRow(decision *apiv1.DecisionRoles, region string, userRole *apiv1.Judgement) []any {
	flags := strings.Join(role.Observations(userRole.Flags, userRole.CanStop), " ")
	countsInStatistics := !role.Reason(userRole.Reason).Excludes()
	// Coleman's voting power indexes. Prevent is the probability that service users can block a proposal, and Initiate
	// the probability that they can pass it.
	powerToBlock, powerToPass := userRole.Prevent, userRole.Initiate
	canAlwaysBlock, canPassAlone := isCertainCell(powerToBlock), isCertainCell(powerToPass)

	stateCell, deadlineCell := nilIfEmpty(decision.State), nextDeadlineCell(decision.Summary)

	cells := []any{
		decision.Workspace, region, decision.Initiative, decision.Session, decision.Id,
		enumCell(decision.Scope), enumCell(decision.Area), enumCell(decision.Stage),
		decision.ClosedAt.AsTime().In(italy.Zone), enumCell(decision.Outcome),

		userRole.Who, userRole.Role, userRole.RoleAtDecision,
		int(userRole.Rule), userRole.Reason, decimalCell(userRole.Power), flags,
		yesOrNo(countsInStatistics), canAlwaysBlock, canPassAlone, decimalCell(powerToBlock), decimalCell(powerToPass),

		enumCell(decision.SessionKind), stateCell, deadlineCell, enumCell(decision.Origin),
	}
	isMatterAssumed := decision.Summary.GetMatter() == eventv1.Matter_MATTER_UNSPECIFIED
	return slices.Concat(cells, outcomeCells(decision.Summary), matterCells(decision.Matter, isMatterAssumed))
}

func yesNoValues() []Value { return labelledValues("option/", "no", "yes") }

func yesOrNo(yes bool) string {
	if yes {
		return "yes"
	}
	return "no"
}

// isCertainCell returns the cell "yes" if a probability, given as a fraction such as "2/3", is exactly 1, and "no" if
// it is less. It returns nil if the probability is undefined.
func isCertainCell(probability string) any {
	if probability == "" {
		return nil
	}
	return yesOrNo(probability == "1")
}

// decisionsTable pivots the table "roles" to one row for each decision. The columns for the strict and the broad
// definition of service users are placed side by side, with the prefixes "strict_" and "broad_".
func decisionsTable(roles Table) Table {
	definitionColumn := roles.columnIndex("who")
	// A decision has two input rows, which differ only in "who" and in the columns from roleStart to before roleEnd.
	roleStart, roleEnd := definitionColumn+1, roles.columnIndex("session_kind")

	pivoted := *NewTable("decisions", slices.Clone(roles.Columns[:definitionColumn]))
	for _, strictOrBroad := range []string{"strict", "broad"} {
		headingSuffix := LabelsFor("view/" + strictOrBroad + "-short")
		for _, column := range roles.Columns[roleStart:roleEnd] {
			column.Name = strictOrBroad + "_" + column.Name
			column.Labels = joinLabels(column.Labels, ", ", headingSuffix)
			pivoted.Columns = append(pivoted.Columns, column)
		}
	}
	pivoted.Columns = append(pivoted.Columns, roles.Columns[roleEnd:]...)

	roleColumnCount := roleEnd - roleStart
	rowIndexByID := map[[4]any]int{}
	for _, row := range roles.Rows {
		id := [4]any{row[0], row[2], row[3], row[4]} // workspace, initiative, session, decision
		rowIndex, ok := rowIndexByID[id]
		if !ok {
			rowIndex = len(pivoted.Rows)
			rowIndexByID[id] = rowIndex
			emptyRoleCells := make([]any, 2*roleColumnCount)
			pivoted.Rows = append(pivoted.Rows, slices.Concat(row[:definitionColumn], emptyRoleCells, row[roleEnd:]))
		}

		// The output has two blocks of role columns: first for the strict definition of service users, then the broad.
		blockStart := definitionColumn
		if row[definitionColumn] == evidence.Broad {
			blockStart += roleColumnCount
		}
		copy(pivoted.Rows[rowIndex][blockStart:], row[roleStart:roleEnd])
	}

	return pivoted
}

func (e *Evaluation) workspace(id string) *apiv1.WorkspaceView {
	if e.workspacesByID == nil {
		e.workspacesByID = map[string]*apiv1.WorkspaceView{}
		for _, workspace := range e.Workspaces.GetWorkspaces() {
			e.workspacesByID[workspace.Id] = workspace
		}
	}
	return e.workspacesByID[id]
}

// enumCode returns a protobuf enum value in lowercase without its prefix, for example "area" for SCOPE_AREA. It returns
// "" for the unspecified value.
func enumCode(value fmt.Stringer) string {
	name := strings.TrimPrefix(value.String(), "SESSION_") // the prefix SESSION_KIND_ has two words
	_, code, _ := strings.Cut(name, "_")
	if code == "UNSPECIFIED" {
		return ""
	}
	return strings.ToLower(code)
}

func enumCell(value fmt.Stringer) any {
	enumName := value.String()
	// A value from a newer version of Tavolo prints as a number. Return that number, so that Table.Check rejects it.
	if isUnknown := !strings.Contains(enumName, "_"); isUnknown {
		return enumName
	}
	return nilIfEmpty(enumCode(value))
}

func decimalCell(fraction string) any {
	r, ok := new(big.Rat).SetString(fraction)
	if !ok {
		return nil
	}
	f, _ := r.Float64()
	return f
}

// departmentsTable says how much each department's record holds. It gives no department a role, because many decisions
// on a group's own activities would hide that service users had no say in any plan: the table "matters" has the roles.
func (e *Evaluation) departmentsTable() Table {
	table := *NewTable("departments", slices.Concat(
		columns(Text, "workspace", "name", "region"),
		columns(Integer, "included", "n_none", "n_consultative", "n_decisive", "n_other", "excluded", "missing"),
		columns(Text, "distinct_name"), sampleSizeColumns(),
	))

	for _, department := range e.Departments.GetRows() {
		workspace := e.workspace(department.Key)
		excluded := 0
		for _, n := range department.Excluded {
			excluded += int(n)
		}

		count := func(r role.Role) any { return int(department.Distribution[string(r)]) }
		row := []any{
			department.Key, workspace.GetName(), workspace.GetRegion(),
			int(department.Included), count(role.None), count(role.Consultative), count(role.Decisive), count(role.Other),
			excluded, int(department.Missing), DepartmentName(workspace),
		}
		table.Rows = append(table.Rows, append(row, e.sampleSizeCells(department.Key)...))
	}

	return table
}

func nilIfEmpty(code string) any {
	if code == "" {
		return nil
	}
	return code
}

// surveyComparisonTable builds the table "table3", with a row for each answer in Table 3 of a published national
// survey. A row gives the share of departments with that answer according to three sources: Evidenced is computed from
// the recorded decisions, Published is the survey's result, and Declared comes from the departments' own replies.
func (e *Evaluation) surveyComparisonTable() Table {
	table := *NewTable("table3", slices.Concat(
		columns(Text, "item", "option"), columns(Integer, "n", "base"),
		columns(Decimal, "percent", "low", "high", "finite_low", "finite_high", "worst_low", "worst_high"),
		columns(Integer, "published_n", "published_base"), columns(Decimal, "published_percent", "printed"),
		columns(Integer, "missing"), columns(Decimal, "possible_low", "possible_high"),
		columns(Integer, "declared_n", "declared_base"), columns(Decimal, "declared_percent"),
		columns(Integer, "not_confirmed", "questioned"),
	))
	table.column("item").Words = surveyQuestions()
	table.column("option").Words = surveyAnswers()

	for _, option := range e.Table3.GetRows() {
		if !option.Answerable { // the page says "not recorded", and unknown is not zero
			option = &apiv1.Table3Row{
				Item: option.Item, Option: option.Option, Published: option.Published, Printed: option.Printed, Declared: option.Declared,
			}
		}

		row := append([]any{option.Item, option.Option}, shareCells(option.Evidenced)...)

		// Add three uncertainty intervals for the computed share: for an unlimited population of departments, for a
		// finite population, and for the worst case.
		for _, interval := range []*apiv1.TableInterval{option.Sampled, option.Finite, option.WorstCase} {
			row = append(row, decimalCell(interval.GetLow()), decimalCell(interval.GetHigh()))
		}

		row = append(row, shareCells(option.Published)...)
		row = append(row, decimalCell(option.Printed))

		var missingCountCell any
		if option.Evidenced != nil {
			missingCountCell = int(option.Missing)
		}
		row = append(row, missingCountCell)
		row = append(row, decimalCell(option.Possible.GetLow()), decimalCell(option.Possible.GetHigh()))
		table.Rows = append(table.Rows, slices.Concat(row, shareCells(option.Declared), doubtCells(option)))
	}

	return table
}

func doubtCells(option *apiv1.Table3Row) []any {
	if option.Item != "role" || option.Evidenced == nil {
		return []any{nil, nil}
	}
	return []any{int(option.NotConfirmed), int(option.Questioned)}
}

func shareCells(share *apiv1.TableShare) []any {
	if share == nil {
		return []any{nil, nil, nil}
	}
	return []any{int(share.N), int(share.Of), decimalCell(share.Percent)}
}

// findingsTable shows the number of people affected only if it has passed the privacy check in Evaluation.Release.
func (e *Evaluation) findingsTable() Table {
	table := *NewTable("findings", slices.Concat(
		columns(Text, "workspace"), codeColumns(labelledValues("finding/", evidence.Codes...), "finding"),
		columns(Day, "happened_on"), columns(Text, "decisions", "item"), columns(Integer, "people"),
		codeColumns(labelledValues("correction_reason/", "not_given", "given"), "correction_reason"),
	))

	for i, finding := range e.Findings.GetFindings() {
		var peopleCell any = Suppressed{}
		if count, isApproved := e.releasedPeople[i]; isApproved && count > 0 {
			peopleCell = count
		} else if finding.People == 0 { // the finding concerns no person, or the API withheld the number
			peopleCell = nil
		}
		table.Rows = append(table.Rows, []any{
			finding.Workspace, finding.Code, finding.At.AsTime().In(italy.Zone), strings.Join(finding.Decisions, " "), finding.Item,
			peopleCell, correctionReasonCode(finding.Replacement),
		})
	}

	return table
}

func correctionReasonCode(correction *apiv1.Replacement) any {
	switch {
	case correction == nil:
		return nil
	case correction.WithoutReason:
		return "not_given"
	}
	return "given"
}

// DepartmentName returns a department's name for display, or its id if it has no name. If other departments have the
// same name, a distinguishing suffix is added in parentheses.
func DepartmentName(w *apiv1.WorkspaceView) string {
	if w.GetName() == "" {
		return w.GetId()
	}
	if suffix := w.Apart; suffix != "" {
		return w.Name + " (" + suffix + ")"
	}
	return w.Name
}

func (e *Evaluation) methodParagraphs() []Labels {
	from, to := "…", "…"
	if !e.From.IsZero() {
		from = e.From.In(italy.Zone).Format(time.DateOnly)
	}
	if !e.To.IsZero() {
		to = italy.Day(e.To.Add(-time.Second)) // To is exclusive, so show the last included day
	}

	knownAt := cmp.Or(e.Departments.GetKnownAt(), e.Roles.KnownAt)
	provenance := LabelsFor("codebook/read", "at", formatUTC(e.Roles.AsOf.AsTime()), "known", formatUTC(knownAt.AsTime()),
		"period", from+" – "+to, "rules", e.Roles.Rules)
	if filter := e.Chosen; filter != "" {
		provenance = joinLabels(provenance, " ", LabelsFor("codebook/filter", "filter", filter))
	}

	// The threshold is spelled out in words, so each language needs its own argument.
	threshold := LabelsFor("number/" + strconv.Itoa(e.smallCellThreshold()))
	suppression := Labels{
		It: LabelsFor("codebook/unseen", "number", threshold.It).It,
		En: LabelsFor("codebook/unseen", "number", threshold.En).En,
	}
	paragraphs := []Labels{
		provenance, LabelsFor("codebook/role"), LabelsFor("codebook/matters"), LabelsFor("codebook/confirmed"),
		LabelsFor("codebook/excluded"), LabelsFor("codebook/views"), LabelsFor("codebook/percentages"),
		LabelsFor("codebook/areas"), suppression,
	}

	if n := int(e.Departments.GetReceivedLeftOut()); n > 0 {
		paragraphs = append(paragraphs, LabelsFor("codebook/received-left-out", "count", strconv.Itoa(n)))
	}
	if received := e.Departments.GetReceived(); len(received) > 0 {
		var names []string
		for _, department := range received {
			names = append(names, department.Name+" ("+department.AsOf.AsTime().In(italy.Zone).Format(time.DateOnly)+")")
		}
		paragraphs = append(paragraphs, LabelsFor("codebook/received", "list", strings.Join(names, ", ")))
	}

	return paragraphs
}
