package export

import (
	"fmt"
	"math/big"
	"slices"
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
		Name: "tavolo_evidence", Title: Labels{"Ruoli dei partecipanti, dal registro", "Roles of participants, from the record"}, At: e.Roles.AsOf.AsTime(), Method: e.method(),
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

func catalogueLabels(code string) Labels {
	return Labels{catalogue.Sentence(code, catalogue.Italian, nil), catalogue.Sentence(code, catalogue.English, nil)}
}

// coded returns codes with their labels from the catalogue.
func coded(prefix string, codes ...string) []Value {
	var all []Value
	for _, c := range codes {
		all = append(all, Value{c, catalogueLabels(prefix + c)})
	}
	return all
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

var whoValues = []Value{
	{evidence.Strict, Labels{"Utenti, in senso stretto", "Users, in the strict sense"}},
	{evidence.Broad, Labels{"Utenti, familiari ed esperti, in senso largo", "Users, family and peer workers, in the broad sense"}},
}

// flagWords returns the labels of all flags.
var flagWords = sync.OnceValue(func() (all []Value) {
	for _, code := range catalogue.Codes(catalogue.Italian) {
		if flag, is := strings.CutPrefix(code, "flag/"); is {
			all = append(all, Value{flag, catalogueLabels(code)})
		}
	}
	return all
})

// itemWords and optionWords contain the questions and answers of the survey's Table 3.
var (
	itemWords = []Value{
		{"role", Labels{"Che ruolo hanno gli utenti nella programmazione?", "What role do users have in strategic planning?"}},
		{"tools", Labels{"Si usano strumenti, come focus group e questionari?", "Are structured tools used, such as focus groups and questionnaires?"}},
		{"engages", Labels{"Ci sono iniziative di co-produzione con gli utenti?", "Are there co-production initiatives with users?"}},
		{"areas", Labels{"In quali aree?", "In which areas?"}}, {"extent", Labels{"Quanto partecipano gli utenti?", "To what extent do users take part?"}},
	}
	optionWords = sync.OnceValue(func() []Value {
		return slices.Concat(roleValues(), coded(
			"area/", "rehabilitation", "care_pathways", "new_services", "staff_training",
		), []Value{
			{"no", Labels{"No", "No"}}, {"yes", Labels{"Sì", "Yes"}}, {"do_not_know", Labels{"Non so", "Do not know"}},
			{"not_at_all", Labels{"Per niente", "Not at all"}}, {"a_little", Labels{"Poco", "A little"}},
			{"moderately", Labels{"Abbastanza", "Moderately"}},
			{"a_lot", Labels{"Molto", "A lot"}}, {"very_much", Labels{"Moltissimo", "Very much"}},
		})
	})
)

func column(name, it, en string, kind Kind, values ...Value) Column {
	return Column{Name: name, Labels: Labels{it, en}, Kind: kind, Values: values, Longest: longestOf[name]}
}

// longestOf has the limits of columns with ids and regions, in bytes. Columns with full ids, which consist of up to
// three, have none.
var longestOf = map[string]int{
	"workspace": 64, "region": 64, "initiative": 64, "session": 64, "decision": 64, "option": 64, "quarter": 8,
}

func (e *Evaluation) roles() Table {
	t := Table{Name: "roles", Labels: Labels{"Ruoli per decisione", "Roles by decision"}, Columns: []Column{
		column("workspace", "Dipartimento (codice)", "Department (code)", Text), column("region", "Regione", "Region", Text),
		column("initiative", "Iniziativa", "Initiative", Text), column("session", "Incontro", "Session", Text), column("decision", "Decisione", "Decision", Text),
		column("scope", "Ambito", "Scope", Code, coded("scope/", "strategic_planning", "area")...),
		column("area", "Area", "Area", Code, coded("area/", "rehabilitation", "care_pathways", "new_services", "staff_training", "other")...),
		column("stage", "Fase", "Stage", Code, coded("stage/", "commission", "design", "deliver", "assess")...),
		column("closed_on", "Giorno della decisione", "Day of the decision", Day),
		column("outcome", "Esito", "Outcome", Code, coded("outcome/", "adopted", "rejected", "no_decision")...),
		column("who", "Chi", "Who", Code, whoValues...),
		column("role", "Ruolo", "Role", Code, roleValues()...),
		column("role_at_decision", "Ruolo al momento della decisione", "Role at the decision", Code, roleValues()...),
		column("rule", "Regola", "Rule", Integer), column("reason", "Motivo", "Reason", Code, reasonValues()...),
		column("power", "Potere", "Power", Decimal), column("flags", "Segnalazioni", "Flags", Text),
		column("counted", "Contata nelle quote e nelle mediane", "Counted in shares and medians", Code, countedValues...),
		column("can_prevent", "Nulla passa contro questo gruppo", "Nothing passes against this group", Code, countedValues...), column("can_decide", "Questo gruppo può decidere da solo", "This group can decide alone", Code, countedValues...),
		column("prevent", "Potere di impedire", "Power to prevent", Decimal),
		column("initiate", "Potere di decidere", "Power to initiate", Decimal),
		column("session_kind", "Tipo di incontro", "Kind of meeting", Code, coded(
			"session_kind/", "meeting", "plenary", "working_group", "focus_group", "reflective_meeting", "assembly", "public_event",
		)...),
	}}

	t.Columns[20].About = Labels{
		"Indice di Coleman: quante volte un no di questo gruppo ferma ciò che passerebbe. Con 1 lo ferma sempre.",
		"Coleman's index: how often a no of this group stops what would pass. With 1 it always does.",
	}
	t.Columns[21].About = Labels{
		"Indice di Coleman: quante volte un sì di questo gruppo fa passare ciò che non passerebbe. Con 1 basta da solo.",
		"Coleman's index: how often a yes of this group passes what would fail. With 1 it is enough alone.",
	}
	t.Columns[16].Words = flagWords()
	t.Columns[13].About = Labels{"Numero della regola in " + role.Version + ".", "Number of the rule in " + role.Version + "."}
	t.Columns[15].About = Labels{"Indice assoluto di Banzhaf: quanto spesso quei voti cambiano il risultato.", "Absolute Banzhaf index: how often these votes change the result."}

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

var countedValues = []Value{{"no", Labels{"No", "No"}}, {"yes", Labels{"Sì", "Yes"}}}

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
		Name: "decisions", Labels: Labels{"Una riga per decisione", "One line a decision"},
		Columns: slices.Clone(long.Columns[:decisionColumns]),
	}
	last := len(long.Columns) - 1 // session_kind describes the decision too

	for _, view := range []struct {
		name string
		Labels
	}{{"strict", Labels{"in senso stretto", "strict sense"}}, {"broad", Labels{"in senso largo", "broad sense"}}} {
		for _, c := range long.Columns[decisionColumns+1 : last] {
			c.Name, c.Labels = view.name+"_"+c.Name, Labels{c.It + ", " + view.It, c.En + ", " + view.En}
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
	t := Table{Name: "departments", Labels: Labels{"Ruolo per dipartimento", "Role by department"}, Columns: []Column{
		column("workspace", "Dipartimento (codice)", "Department (code)", Text), column("name", "Dipartimento", "Department", Text), column("region", "Regione", "Region", Text),
		column("role", "Ruolo mediano", "Median role", Code, roleValues()...),
		column("best", "Ruolo nella decisione migliore", "Role in the best decision", Code, roleValues()...),
		column("worst", "Ruolo nella decisione peggiore", "Role in the worst decision", Code, roleValues()...),
		column("included", "Decisioni contate", "Decisions counted", Integer), column("n_none", "Di cui: nessuno", "Of these: none", Integer), column("n_consultative", "Di cui: consultivo", "Of these: consultative", Integer),
		column("n_decisive", "Di cui: decisionale", "Of these: decisive", Integer), column("n_other", "Di cui: altro", "Of these: other", Integer), column("excluded", "Decisioni escluse", "Decisions left out", Integer),
		column("too_few", "Troppo poche decisioni", "Too few decisions", Code, Value{"no", Labels{"No", "No"}}, Value{"yes", Labels{"Sì", "Yes"}}),
		column("frequent", "Ruolo più frequente (se sono pari, il più alto)", "Most frequent role (of equal ones the highest)", Code, roleValues()...), column(
			"missing", "Decisioni mancanti: non si sa chi c'era", "Missing decisions: nobody knows who was there", Integer,
		),
		column("lowest", "Ruolo mediano, se in quelle mancanti non ce ne fosse nessuno", "Median role, if there was none in the missing ones", Code, roleValues()...), column("highest", "Ruolo mediano, se quelle mancanti fossero tutte decisionali", "Median role, if all missing ones were decisive", Code, roleValues()...),
		column("distinct_name", "Dipartimento, distinto da altri con lo stesso nome", "Department, told from others of the same name", Text),
	}}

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
	t := Table{Name: "table3", Labels: Labels{"Tavola 3 dell'indagine, dal registro e come pubblicata", "The survey's Table 3, from the record and as published"}, Columns: []Column{
		column("item", "Domanda", "Item", Text), column("option", "Risposta", "Option", Text),
		column("n", "Dal registro: n", "From the record: n", Integer), column("base", "Dal registro: su", "From the record: of", Integer), column("percent", "Dal registro: %", "From the record: %", Decimal),
		column("low", "Intervallo, da (%)", "Interval, from (%)", Decimal), column("high", "Intervallo, a (%)", "Interval, to (%)", Decimal),
		column("finite_low", "Intervallo per popolazione finita, da (%)", "Interval for a finite population, from (%)", Decimal), column("finite_high", "Intervallo per popolazione finita, a (%)", "Interval for a finite population, to (%)", Decimal),
		column("worst_low", "Se nessuno degli altri (%)", "If none of the others (%)", Decimal), column("worst_high", "Se tutti gli altri (%)", "If all of the others (%)", Decimal),
		column("published_n", "Pubblicata: n", "Published: n", Integer), column("published_base", "Pubblicata: su", "Published: of", Integer), column("published_percent", "Pubblicata: %, dai conteggi", "Published: %, from its counts", Decimal), column("printed", "Pubblicata: % stampata", "Published: % as printed", Decimal),
		column("missing", "Dipartimenti mancanti: il registro non lo dice", "Missing departments: the record does not say", Integer),
		column("possible_low", "Con quelli mancanti, da (%)", "With the missing ones, from (%)", Decimal), column("possible_high", "Con quelli mancanti, a (%)", "With the missing ones, to (%)", Decimal),
		column("declared_n", "Dichiarato in un'indagine: n", "Declared in a survey: n", Integer),
		column("declared_base", "Dichiarato in un'indagine: su", "Declared in a survey: of", Integer),
		column("declared_percent", "Dichiarato in un'indagine: %", "Declared in a survey: %", Decimal),
	}}

	t.Columns[0].Words, t.Columns[1].Words = itemWords, optionWords()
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

	t := Table{Name: "findings", Labels: Labels{"Punti da guardare", "Findings"}, Columns: []Column{
		column("workspace", "Dipartimento (codice)", "Department (code)", Text), column("finding", "Che cosa", "What", Code, coded("finding/", codes...)...), column("happened_on", "Giorno", "Day", Day),
		column("decisions", "Decisioni", "Decisions", Text), column("item", "Punto", "Item", Text), column("people", "Persone", "People", Integer),
		column("correction_reason", "Motivo della correzione", "Reason for the correction", Code, reasonGivenValues...),
	}}
	t.Columns[len(t.Columns)-1].About = Labels{
		"Solo se dopo il voto sono stati sostituiti la regola o i voti. Il motivo si legge nella pagina della decisione.",
		"Only if the rule or votes were replaced after the vote. The page of the decision has the reason.",
	}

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

var reasonGivenValues = []Value{
	{"not_given", Labels{"Nessun motivo indicato", "No reason was given"}},
	{"given", Labels{"Indicato", "Given"}},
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

// smallNumbers are the words for the thresholds for small counts.
var smallNumbers = map[int]Labels{
	3: {"tre", "three"}, 4: {"quattro", "four"}, 5: {"cinque", "five"}, 6: {"sei", "six"}, 7: {"sette", "seven"},
	8: {"otto", "eight"},
	9: {"nove", "nine"}, 10: {"dieci", "ten"},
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
	only, below := Labels{}, smallNumbers[e.smallCells()]
	if e.Chosen != "" {
		only = Labels{" Solo: " + e.Chosen + ". La tabella 3 chiede di tutto il dipartimento: qui è vuota.", " Only: " + e.Chosen + ". Table 3 asks of the whole department and is empty here."}
	}

	all := []Labels{
		{"Registro letto com'era il " + at + ", come era noto il " + knew + ". Periodo: " + period("…") + ". Regole: " + e.Roles.Rules + "." + only.It, "Record read as it stood at " + at + ", as it was known at " + knew + ". Period: " + period("…") + ". Rules: " + e.Roles.Rules + "." + only.En},
		{"Il ruolo è ricavato dal registro con regole fisse, mai dichiarato. Il ruolo di un dipartimento è il più alto avuto in almeno metà delle decisioni contate; con meno di tre decisioni è «altro». Nella tabella 3 il ruolo di un dipartimento guarda solo le decisioni sulla pianificazione strategica; nella tabella «departments» tutte. Un dipartimento che non ha registrato nulla manca: non è un «no», e le colonne «missing» e «possible» dicono quanto potrebbe cambiare.",
			"A role is derived from the record by fixed rules, never declared. A department's role is the highest one held in at least half of the decisions counted; with fewer than three decisions it is «other». In table 3 the role of a department looks only at decisions on strategic planning; in the table «departments» at all of them. A department that recorded nothing is missing: it is no «no», and the columns «missing» and «possible» say what it could change."},
		{"Restano fuori dai denominatori le decisioni senza regola scritta prima del voto, quelle in cui non si è deciso nulla, quelle di persone i cui dati sono stati cancellati e quelle in cui non si sa se la componente c'era, perché qualcuno non ha detto per chi siede (capacity_undeclared): il loro numero è nella colonna «excluded».",
			"Decisions without a rule written before the vote, those in which nothing was decided, those of people whose data were erased, and those in which nobody knows whether the group was there, because somebody did not say for whom they sit (capacity_undeclared), are left out of the denominators: the column «excluded» counts them."},
		{"Utenti in senso stretto: utenti che non lavorano per il dipartimento. In senso largo: anche familiari ed esperti in supporto tra pari.", "Users in the strict sense: users who do not work for the department. In the broad sense: family members and peer support workers too."},
		{"Percentuali arrotondate per eccesso da mezzo decimale, sui conteggi. Un registro completo è un censimento delle sue decisioni; gli intervalli (Wilson, 95%) valgono se questi dipartimenti rappresentano gli altri. Chi usa Tavolo non è un campione: non estendere queste cifre al resto d'Italia.",
			"Percentages are rounded half up to one decimal, from counts. A complete record is a census of its decisions; the intervals (Wilson, 95%) hold if these departments stand for the others. Those who use Tavolo are no sample: do not extend these figures to the rest of the country."},
		{
			"Che cosa non si vede: ciò che nessuno ha registrato. I numeri di persone sotto " + below.It + " non sono mostrati, né quelli che, insieme a un file precedente, indicherebbero poche persone; se si scelgono regioni, nemmeno i numeri di dipartimenti sotto tre.",
			"What is not seen: whatever nobody recorded. Numbers of people below " + below.En + " are not shown, nor those that would point to a few people together with an earlier file; where regions are chosen, nor numbers of departments below three.",
		},
	}

	if received := e.Table3.GetReceived(); len(received) > 0 {
		var names []string
		for _, d := range received {
			names = append(names, d.Name+" ("+d.AsOf.AsTime().Format(time.DateOnly)+")")
		}
		list := strings.Join(names, ", ")
		all = append(all, Labels{
			"Solo la tabella 3 conta anche questi dipartimenti di altre macchine, con i dati del giorno indicato: " + list + ".",
			"Only table 3 also counts these departments of other machines, with their figures of the day shown: " + list + ".",
		})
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
	return in(itemWords, item), in(optionWords(), option)
}
