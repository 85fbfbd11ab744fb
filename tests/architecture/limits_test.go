package architecture

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// sourcesByLimit has the constants or default settings behind each row of the table of limits, in the order of its figures.
var sourcesByLimit = map[string][]string{
	"a request":                        {"services/gateway/edge.BodyBytes"},
	"a request with a list of objects": {"services/gateway/edge.ListBodyBytes"},
	"a request without signing in":     {"services/gateway/edge.SmallBodyBytes"},
	"the values in a request or form":  {"services/gateway/edge.MaxBodyValues"},
	"the requests of a device":         {"services/gateway/edge.DevicePerSecond"},
	"a response":                       {"pkg/bus.MaxResponse"},
	"`ListRoles` without `pageSize`":   {"pkg/bus.MaxPayload"},
	"the sockets of a device":          {"services/gateway/live.PerDevice"},
	"the topics of a socket":           {"services/gateway/live.maxSubscriptions"},
	"a part of an id":                  {"pkg/domain/aggregate.maxPartLength"},
	"a text":                           {"pkg/text/usertext.MaxText"},
	"a name":                           {"services/people/internal/valid.maxNameCharacters"},
	"a search":                         {"services/views/internal/search.maxQueryCharacters"},
	"the texts of a request":           {"services/people/internal/valid.MaxItems"},
	"what one command records":         {"pkg/eventlog.MaxCommit"},
	"a minutes file": {
		"pkg/formats/minutesfile.MaxBytes", "pkg/formats/minutesfile.MaxValues", "pkg/formats/minutesfile.MaxEntries",
	},
	"a document to read as minutes": {
		"pkg/formats/minutesdraft.MaxBytes", "pkg/formats/minutesdraft.maxTextLength",
	},
	"a PDF or a table to read as minutes": {
		"pkg/formats/minutesdraft.maxPages", "pkg/formats/minutesdraft.maxRows", "pkg/formats/minutesdraft.maxColumns",
	},
	"the documents of a meeting": {
		"pkg/domain/session.maxDocuments", "pkg/domain/session.DocumentBytesMost",
	},
	"the notes of a meeting": {
		"pkg/domain/session.maxParagraphs", "pkg/domain/session.maxNotesBytes",
	},
	"the answers to a date poll":                        {"pkg/domain/session.maxDatesAnswers"},
	"the options of a vote":                             {"pkg/domain/multichoice.Most"},
	"the weight of a vote":                              {"pkg/domain/decision.maxWeight"},
	"the people who are counted without names":          {"pkg/domain/decision.MaxUnnamed"},
	"the ballot papers of a vote with blind signatures": {"pkg/domain/decision.MostBallotPapers"},
	"the electors in `Power`":                           {"services/views/internal/roles.maxPreviewedSeats"},
	"the steps of an outcome": {
		"pkg/domain/decision.maxSteps", "pkg/domain/decision.reservedSteps",
	},
	"the inquiries about a decision": {"pkg/domain/decision.MaxInquiries"},
	"the requests in a letter":       {"pkg/domain/aggregate.MaxLetterRequests"},
	"the open tasks of a group":      {"pkg/domain/initiative.maxOpenTasks"},
	"the draft of a joint document":  {"pkg/domain/jointdocument.maxDraftBytes"},
	"all that was written in a joint document": {
		"pkg/domain/jointdocument.maxPassages", "pkg/domain/jointdocument.maxRevisions", "pkg/domain/jointdocument.maxStoredBytes",
	},
	"the texts that one passage has had": {"pkg/domain/jointdocument.maxRevisionsOfPassage"},
	"a questionnaire": {
		"pkg/domain/questionnaire.MostQuestions", "pkg/domain/questionnaire.MostOptions",
	},
	"the recipients of a questionnaire": {"pkg/domain/questionnaire.MostRecipients"},
	"free answers without names": {
		"pkg/domain/questionnaire.MostCharacters", "pkg/domain/questionnaire.MostTextBytes",
	},
	"the tokens of a department":                        {"services/people/internal/rights.maxTokens"},
	"the passkeys of a person":                          {"services/people/internal/signin.maxPasskeys"},
	"the addresses and browsers for a person's notices": {"services/people/internal/notify.maxChannels"},
	"the subscriptions of a department":                 {"services/feeds.subscriptionsPerWorkspace"},
	"webhooks": {
		"services/feeds.webhooksPerSubscription", "services/feeds.webhooksPerWorkspace",
	},
	"the size of each list below": {"pkg/domain/aggregate.maxListBytes"},
}

var (
	limitFigure  = regexp.MustCompile(`([0-9][0-9,]*)( KiB| MiB| kB)?`)
	bytesPerUnit = map[string]int64{"": 1, " kB": 1000, " KiB": 1 << 10, " MiB": 1 << 20}
	refusalCode  = regexp.MustCompile("`([a-z]+/[a-z-]+)`")
	// listLimit matches a row of the code's table of lists, and has its limit and its first command.
	listLimit = regexp.MustCompile(`\{"\w+", ([0-9_]+), \[\]string\{"(\w+)"`)
)

type limitRow struct {
	what, refusals string
	figures        []int64
}

func documentedLimits(t *testing.T) (rows []limitRow) {
	_, section, _ := strings.Cut(readFile(t, "docs/api.md"), "\n## Limits\n")
	_, table, _ := strings.Cut(section, "|---|\n")
	table, _, _ = strings.Cut(table, "\n\n")

	for line := range strings.Lines(table) {
		cells := strings.Split(line, "|")
		row := limitRow{what: strings.TrimSpace(cells[1]), refusals: cells[3]}
		for _, match := range limitFigure.FindAllStringSubmatch(cells[2], -1) {
			number, _ := strconv.ParseInt(strings.ReplaceAll(match[1], ",", ""), 10, 64)
			row.figures = append(row.figures, number*bytesPerUnit[match[2]])
		}
		rows = append(rows, row)
	}
	return rows
}

// valueInSource reads "folder.name" from the source, because most limits are private to their packages.
func valueInSource(t *testing.T, goFiles []string, source string) int64 {
	folder, name, _ := strings.Cut(source, ".")
	var value ast.Expr
	for _, file := range goFiles {
		if path.Dir(file) != folder || strings.HasSuffix(file, "_test.go") || !strings.Contains(readFile(t, file), name) {
			continue
		}

		for node := range ast.Preorder(parseFile(t, token.NewFileSet(), file)) {
			switch node := node.(type) {
			case *ast.ValueSpec:
				i := slices.IndexFunc(node.Names, func(id *ast.Ident) bool { return id.Name == name })
				if i >= 0 && i < len(node.Values) {
					value = node.Values[i]
				}
			case *ast.KeyValueExpr:
				if _, isLiteral := node.Value.(*ast.BasicLit); isLiteral && types.ExprString(node.Key) == name {
					value = node.Value
				}
			}
		}
	}
	if value == nil {
		t.Fatalf("the code has no %s", source)
	}

	result, err := types.Eval(token.NewFileSet(), nil, token.NoPos, types.ExprString(value))
	if err != nil {
		t.Fatalf("evaluate %s: %v", source, err)
	}
	number, _ := constant.Int64Val(result.Value)
	return number
}

func TestDocumentedLimitsAreThoseOfTheCode(t *testing.T) {
	t.Parallel()
	rows, goFiles := documentedLimits(t), projectFiles(t, ".go")

	for what, sources := range sourcesByLimit {
		var want []int64
		for _, source := range sources {
			want = append(want, valueInSource(t, goFiles, source))
		}
		if !slices.ContainsFunc(rows, func(r limitRow) bool { return r.what == what && slices.Equal(r.figures, want) }) {
			t.Errorf("docs/api.md lacks the row %q with the figures %v", what, want)
		}
	}

	for _, row := range rows {
		if sourcesByLimit[row.what] == nil && !strings.HasPrefix(row.what, "the entries of ") {
			t.Errorf("the row %q of docs/api.md is not compared with the code", row.what)
		}
	}
}

func TestDocumentedLimitsHaveEveryList(t *testing.T) {
	t.Parallel()

	documented := map[string]int64{}
	for _, row := range documentedLimits(t) {
		if commands, ok := strings.CutPrefix(row.what, "the entries of "); ok {
			for command := range strings.SplitSeq(commands, ", ") {
				documented[strings.ToLower(strings.Trim(command, "`"))] = row.figures[0]
			}
		}
	}

	lists := listLimit.FindAllStringSubmatch(readFile(t, "pkg/domain/aggregate/lists.go"), -1)
	for _, list := range lists {
		want, _ := strconv.ParseInt(list[1], 0, 64)
		if got := documented[strings.ReplaceAll(list[2], "_", "")]; got != want {
			t.Errorf("docs/api.md limits the entries of %s to %d, want %d", list[2], got, want)
		}
	}
	if len(lists) == 0 || len(lists) != len(documented) {
		t.Errorf("docs/api.md has %d lists and the code %d, want the same", len(documented), len(lists))
	}
}

func TestDocumentedLimitsNameExistingRefusals(t *testing.T) {
	t.Parallel()

	var sentences strings.Builder
	for _, file := range projectFiles(t, ".json") {
		if path.Dir(file) == "pkg/text/catalogue/en" {
			sentences.WriteString(readFile(t, file))
		}
	}

	for _, row := range documentedLimits(t) {
		for _, code := range refusalCode.FindAllStringSubmatch(row.refusals, -1) {
			if !strings.Contains(sentences.String(), strconv.Quote(code[1])+":") {
				t.Errorf("docs/api.md names the refusal %s, which has no sentence", code[1])
			}
		}
	}
}
