package archtest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// admittedExports gives the reason for each exported name that testdata/exports.txt lacks.
var admittedExports = map[string]string{
	"backup.Store.Leftovers":                           "the command names folders whose pattern only the store knows",
	"domain/aggregate.Aggregate.InFigures":             "the views and the evidence must count a questioned outcome alike",
	"domain/decision.Compare":                          "only package aggregate has all events of a correction, and its predecessor",
	"domain/decision.Comparison":                       "the views and the findings say what a correction changed",
	"domain/decision.Comparison.Fact":                  "a finding cites the commit, and the notebook names its author",
	"domain/decision.Comparison.LateChange":            "the views list one correction once",
	"domain/decision.Comparison.OutcomeCompared":       "the views and the findings read the event",
	"domain/decision.InFigures":                        "package aggregate cannot rebuild a decision's earlier state",
	"domain/decision.State.AfterReopeningAt":           "the views mark an outcome from the reopened part of a meeting",
	"domain/session.State.FirstClosedAt":               "the rules of outcomes and the views must know that a meeting had closed before",
	"domain/decision.State.Comparisons":                "the views and the findings say what a correction changed",
	"domain/evidence.OutcomeChanged":                   "each finding has a named code",
	"domain/decision.Room.SamePeopleAs":                "a correction must not change who voted or agreed",
	"domain/decision.Removal.Miscounted":               "the minutes say why a count of slips is gone",
	"domain/decision.State.CorrectPresence":            "one command corrects the attendance and the outcomes, which are other aggregates",
	"domain/decision.State.Correctable":                "the views tell the notebook what the rules allow",
	"domain/decision.State.CorrectedTotals":            "the views withhold totals that would reveal a ballot",
	"domain/decision.State.SendBy":                     "the start page and the findings must agree on when a request is sent late",
	"domain/decision.State.WrittenUpAt":                "an outcome that takes the place of another keeps its deadlines",
	"domain/decision.State.Passages":                   "a joint document is another aggregate, and takes its status from the outcome",
	"domain/initiative.State.FormerDescriptions":       "an import recognises an older file by its description of the group",
	"domain/workspace.State.FormerNames":               "an import recognises an older file by its name for the department",
	"domain/jointdocument.State.ID":                    "an outcome names the document of each passage that it decides",
	"domain/evidence.Reading.PartsByYear":              "a first page for each year would triple the cost of the country's page",
	"domain/evidence.ListedVote.Result":                "a list says of each decision what its cell counts",
	"domain/evidence.RowPart.Results":                  "tables and signed files say what came of the decisions",
	"domain/evidence.RequestCounts.CalledOff":          "evaluators see these requests counted beside the others",
	"domain/evidence.Visit.DeniedDecisions":            "a visit's no stands on the pages of the decisions that it covers",
	"domain/evidence.Caution.FollowedGroup":            "pages omit a caution that the API and the files keep",
	"domain/evidence.Vote.Rule":                        "several rules give one reason, and each has its own sentence",
	"domain/initiative.Member.EnrolledAt":              "approved minutes must not take a member who returns for a newcomer",
	"domain/aggregate.LastEntryAt":                     "the closing sheet must offer the time at which a meeting would end by itself",
	"domain/decision.Room.PeopleNeeded":                "the notebook must announce the number by which the ledger would refuse",
	"domain/item.State.AtClose":                        "the minutes keep an item's description, which a later meeting may change",
	"domain/session.Idleness.EarlierEnd":               "a reopened meeting that ends by itself keeps the end that it had",
	"domain/session.State.ClosedSeq":                   "a stated end can precede changes that were made before the close",
	"domain/session.State.EarlierEnd":                  "the closing sheet must not offer a correction of the next morning as the end",
	"eventlog.Log.ReadBytes":                           "checkpoints must cover a commit that this version cannot decode",
	"sqlite.IsDamaged":                                 "the views rebuild a corrupt file, and only this package knows the driver",
	"domain/item.Wording.ProposedBy":                   "an import recognises an older file by its item's title and proposer",
	"domain/session.Adoption.Edition":                  "approved minutes keep the words that the group approved",
	"domain/session.Adoption.HasFormerRoleNames":       "approved minutes keep the words that the group approved",
	"domain/session.Adoption.IsUnexplained":            "approved minutes keep the words that the group approved",
	"domain/session.AttendanceCorrection.OnlyOutcomes": "the annex must not say that a listed person was added",
	"domain/session.Seat.Untimed":                      "the table of people must not guess from times that a correction has voided",
	"domain/session.State.WrittenLater":                "the meeting's outcomes take their day and their mark from it",
	"domain/session.State.PastFrom":                    "the views store when imported minutes without an end become past",
	"domain/session.State.PhaseAt":                     "rules and views must agree on whether such a meeting is past",
	"minutes.ItemsWithOtherTitle":                      "the importer warns with the same comparison that decides the commands",
}

// Other programs may rely on every name below pkg/, so a name that is released can never be removed.
func TestNewExportsNeedAReason(t *testing.T) {
	t.Parallel()

	released, exported := releasedExports(t), map[string]bool{}
	for _, file := range projectFiles(t, ".go") {
		folder, isBelowPkg := strings.CutPrefix(path.Dir(file), "pkg/")
		if !isBelowPkg || isTest(file) || strings.Contains(file, "/internal/") {
			continue
		}
		for _, name := range exportedNames(parseFile(t, token.NewFileSet(), file)) {
			exported[folder+"."+name] = true
		}
	}

	for _, name := range slices.Sorted(maps.Keys(exported)) {
		if !released[name] && admittedExports[name] == "" {
			t.Errorf("%s is a new export: move it below an internal folder, or give its reason in admittedExports", name)
		}
	}
	for name := range admittedExports {
		if !exported[name] {
			t.Errorf("admittedExports has %s, which is not exported", name)
		}
	}
}

func TestExportedNames_IncludeFieldsAndMethods(t *testing.T) {
	t.Parallel()

	file, err := parser.ParseFile(token.NewFileSet(), "", `package p
		const A, b = 1, 2
		type List[T any] struct { *sync.Mutex; Items, spare []T }
		type Reader interface { Read(Size int) }
		type hidden struct { Field int }
		func (*List[T]) Add() { var Local int }
		func (hidden) String() {}
		func New() {}`, 0)
	if err != nil {
		t.Fatal(err)
	}

	want := []string{"A", "List", "List.Mutex", "List.Items", "Reader", "Reader.Read", "List.Add", "New"}
	if d := cmp.Diff(want, exportedNames(file)); d != "" {
		t.Errorf("exportedNames (-want +got):\n%s", d)
	}
}

func releasedExports(t *testing.T) map[string]bool {
	released := map[string]bool{}
	for line := range strings.Lines(readFile(t, "pkg/archtest/testdata/exports.txt")) {
		owner, names, _ := strings.Cut(line, ": ")
		for _, name := range strings.Fields(names) {
			released[owner+"."+name] = true
		}
	}
	return released
}

// exportedNames reads only the syntax, so it misses the members that a type gets from an unexported or internal one.
func exportedNames(file *ast.File) (names []string) {
	add := func(parts ...string) {
		if ast.IsExported(parts[0]) && ast.IsExported(parts[len(parts)-1]) {
			names = append(names, strings.Join(parts, "."))
		}
	}

	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.File, *ast.GenDecl:
			return true
		case *ast.FuncDecl:
			if node.Recv == nil {
				add(node.Name.Name)
			} else {
				add(bareTypeName(node.Recv.List[0].Type), node.Name.Name)
			}
		case *ast.ValueSpec:
			for _, name := range node.Names {
				add(name.Name)
			}
		case *ast.TypeSpec:
			add(node.Name.Name)
			for _, member := range memberNames(node.Type) {
				add(node.Name.Name, member)
			}
		}
		return false
	})
	return names
}

func memberNames(definition ast.Expr) (names []string) {
	var members []*ast.Field
	switch definition := definition.(type) {
	case *ast.StructType:
		members = definition.Fields.List
	case *ast.InterfaceType:
		members = definition.Methods.List
	}

	for _, member := range members {
		if len(member.Names) == 0 {
			names = append(names, bareTypeName(member.Type))
		}
		for _, name := range member.Names {
			names = append(names, name.Name)
		}
	}
	return names
}

// bareTypeName turns *list.List[T] into List.
func bareTypeName(expr ast.Expr) string {
	name, _, _ := strings.Cut(types.ExprString(expr), "[")
	return name[strings.LastIndexAny(name, "*.")+1:]
}
