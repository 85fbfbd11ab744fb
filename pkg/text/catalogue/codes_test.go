package catalogue_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/text/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// These tests parse the program's own source to find all refusals with their arguments, and all texts that are
// requested by code.

// module is the import prefix of this module, root the path of its folder.
const module, root = "tavolo/", "../../.."

// skippedPackage is a package with its own sentences, which the tests skip.
const skippedPackage = "pkg/formats/minutesfile"

// refusalSite is a place in the source that creates a refusal.
type refusalSite struct {
	position string
	code     string
	// args are the names of the refusal's arguments.
	args []string
}

// folder is a parsed package.
type folder struct {
	files  []*ast.File
	consts map[string]string
}

// source is the parsed content of pkg and services.
type source struct {
	t       *testing.T
	set     *token.FileSet
	folders map[string]*folder // by path relative to the root
	sites   []refusalSite
	// codeLiterals contains all string literals in the form of a code.
	codeLiterals map[string]bool
	// requested contains the literals passed to functions named sentence or Sentence.
	requested map[string]bool
	// flags are set by package role, proposals are the rules that it proposes.
	flags, proposals map[string]bool
}

var codeForm = regexp.MustCompile(`^[a-z_]+/[a-z0-9_-]+$`)

// parsed holds the source for all tests, which only read it.
var parsed struct {
	sync.Mutex
	source *source
}

// readSource parses the source once. The first test that calls it reports the refusals that cannot be read.
func readSource(t *testing.T) *source {
	t.Helper()
	parsed.Lock()
	defer parsed.Unlock()
	if parsed.source == nil {
		parsed.source = parseSource(t)
	}
	return parsed.source
}

func parseSource(t *testing.T) *source {
	t.Helper()

	s := &source{t: t, set: token.NewFileSet(), folders: map[string]*folder{}, codeLiterals: map[string]bool{}, requested: map[string]bool{}, flags: map[string]bool{}, proposals: map[string]bool{}}
	for _, top := range []string{"cmd", "web", "services", "pkg"} {
		err := filepath.WalkDir(filepath.Join(root, top), func(path string, d fs.DirEntry, err error) error {
			if err != nil {
				return err
			}

			relative, err := filepath.Rel(root, path)
			if err != nil {
				return err
			}

			switch {
			case d.IsDir() && (relative == skippedPackage || d.Name() == "testdata" || d.Name() == "node_modules"):
				return filepath.SkipDir
			case d.IsDir() && strings.HasSuffix(d.Name(), "test"): // helpers of tests, such as gatewaytest
				return filepath.SkipDir
			case d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
				return nil
			}

			return s.parse(path, filepath.ToSlash(filepath.Dir(relative)))
		})
		if err != nil {
			t.Fatal(err)
		}
	}

	for path, f := range s.folders {
		for _, file := range f.files {
			s.scanFile(path, file)
		}
	}

	if len(s.sites) < 100 {
		t.Fatalf("found %d refusals in the source, want at least 100", len(s.sites))
	}

	return s
}

func (s *source) parse(path, dir string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}

	file, err := parser.ParseFile(s.set, path, data, parser.SkipObjectResolution)
	if err != nil {
		return err
	}

	f := s.folders[dir]
	if f == nil {
		f = &folder{consts: map[string]string{}}
		s.folders[dir] = f
	}

	f.files = append(f.files, file)
	for _, d := range file.Decls {
		if g, ok := d.(*ast.GenDecl); ok && g.Tok == token.CONST {
			for _, spec := range g.Specs {
				v := spec.(*ast.ValueSpec)
				for i, name := range v.Names {
					if i < len(v.Values) {
						if text, ok := literal(v.Values[i]); ok {
							f.consts[name.Name] = text
						}
					}
				}
			}
		}
	}

	return nil
}

func literal(e ast.Expr) (string, bool) {
	if l, ok := e.(*ast.BasicLit); ok && l.Kind == token.STRING {
		text, err := strconv.Unquote(l.Value)
		return text, err == nil
	}
	return "", false
}

func (s *source) scanFile(dir string, file *ast.File) {
	for _, d := range file.Decls {
		ast.Inspect(d, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.BasicLit:
				if text, ok := literal(n); ok && codeForm.MatchString(text) {
					s.codeLiterals[text] = true
				}
			case *ast.CallExpr:
				s.scanCall(dir, file, d, n)
			case *ast.CompositeLit:
				s.scanComposite(dir, file, d, n)
			}

			return true
		})
	}
}

func (s *source) scanCall(dir string, file *ast.File, declaration ast.Decl, c *ast.CallExpr) {
	called := types.ExprString(c.Fun)
	name := called[strings.LastIndex(called, ".")+1:]
	switch {
	case (called == "decider.Refuse" || called == "denyWithCode") && len(c.Args) > 0:
		if strings.HasSuffix(types.ExprString(c.Args[0]), ".Unreadable") {
			return // the code is in the declaration of a call.Service
		}

		codes := s.codes(dir, file, declaration, c.Args[0])
		if len(codes) == 0 {
			s.t.Errorf("%s: the code of this refusal cannot be read from the source; write it as a literal or a constant", s.set.Position(c.Pos()))
		}
		for _, code := range codes {
			s.sites = append(s.sites, refusalSite{s.set.Position(c.Pos()).String(), code, argumentNames(c, code)})
		}
	case len(c.Args) > 0 && (name == "sentence" || name == "Sentence"):
		if text, ok := literal(c.Args[0]); ok {
			s.requested[text] = true
		}
	case dir == "pkg/domain/role" && len(c.Args) == 1 && (name == "withFlag" || name == "addFlag"):
		if text, ok := literal(c.Args[0]); ok {
			s.flags[text] = true
		}
	}
}

// scanComposite finds refusals that are created without Refuse, except copies of another refusal, and the rules that
// package role proposes.
func (s *source) scanComposite(dir string, file *ast.File, declaration ast.Decl, c *ast.CompositeLit) {
	for _, e := range c.Elts {
		kv, ok := e.(*ast.KeyValueExpr)
		if !ok {
			continue
		}

		switch key := types.ExprString(kv.Key); {
		case key == "Code" && c.Type != nil && types.ExprString(c.Type) == "decider.Refusal",
			key == "Unreadable" && c.Type != nil && types.ExprString(c.Type) == "call.Service":
			for _, code := range s.codes(dir, file, declaration, kv.Value) {
				s.sites = append(s.sites, refusalSite{s.set.Position(c.Pos()).String(), code, nil})
			}
		case key == "Kind" && dir == "pkg/domain/role":
			if kind, ok := literal(kv.Value); ok {
				s.proposals[kind] = true
			}
		}
	}
}

// argumentNames returns the argument names of a refusal, which are every second argument of the call. If a name is the
// variable for the aggregate's kind, it uses the kind in the code.
func argumentNames(c *ast.CallExpr, code string) []string {
	var given []string
	for i := 1; i < len(c.Args); i += 2 {
		if name, ok := literal(c.Args[i]); ok {
			given = append(given, name)
		} else if b, ok := c.Args[0].(*ast.BinaryExpr); ok && types.ExprString(b.X) == types.ExprString(c.Args[i]) {
			given = append(given, codePrefix(code))
		}
	}

	return given
}

// codes returns the possible values of an expression: a literal, a constant, a variable that is set to one of
// these, the field code of a table, the default in cmp.Or, or the kind of an aggregate followed by a literal.
func (s *source) codes(dir string, file *ast.File, declaration ast.Decl, e ast.Expr) []string {
	if text, ok := literal(e); ok {
		return []string{text}
	}

	switch e := e.(type) {
	case *ast.Ident:
		if text, ok := s.folders[dir].consts[e.Name]; ok {
			return []string{text}
		}
		return s.assignedCodes(dir, file, declaration, e.Name)
	case *ast.SelectorExpr:
		if e.Sel.Name == "code" {
			return tableCodes(declaration)
		}

		for _, i := range file.Imports {
			path, _ := literal(i.Path)
			relative, inModule := strings.CutPrefix(path, module)
			if !inModule || s.folders[relative] == nil || types.ExprString(e.X) != filepath.Base(path) && (i.Name == nil || i.Name.Name != types.ExprString(e.X)) {
				continue
			}
			if text, ok := s.folders[relative].consts[e.Sel.Name]; ok {
				return []string{text}
			}
		}
	case *ast.CallExpr:
		if types.ExprString(e.Fun) == "cmp.Or" { // the others come from the gateway's denyWithCode
			return s.codes(dir, file, declaration, e.Args[len(e.Args)-1])
		}
	case *ast.BinaryExpr:
		if suffix, ok := literal(e.Y); ok && e.Op == token.ADD && strings.HasPrefix(suffix, "/") {
			var codes []string
			for _, kind := range []aggregate.Kind{aggregate.Workspace, aggregate.Initiative, aggregate.Session, aggregate.Item, aggregate.Decision} {
				codes = append(codes, string(kind)+suffix)
			}
			return codes
		}
	}

	return nil
}

func tableCodes(declaration ast.Decl) (codes []string) {
	for n := range ast.Preorder(declaration) {
		if row, ok := n.(*ast.CompositeLit); ok {
			for _, cell := range row.Elts {
				if text, ok := literal(cell); ok && codeForm.MatchString(text) {
					codes = append(codes, text)
				}
			}
		}
	}

	return codes
}

func (s *source) assignedCodes(dir string, file *ast.File, declaration ast.Decl, name string) []string {
	var codes []string
	ast.Inspect(declaration, func(n ast.Node) bool {
		if a, ok := n.(*ast.AssignStmt); ok && len(a.Lhs) == len(a.Rhs) {
			for i, l := range a.Lhs {
				if id, ok := l.(*ast.Ident); ok && id.Name == name {
					codes = append(codes, s.codes(dir, file, declaration, a.Rhs[i])...)
				}
			}
		}
		return true
	})

	return codes
}

func TestEveryRefusalHasASentence(t *testing.T) {
	t.Parallel()
	for _, lang := range []string{"it", "en"} {
		codes := catalogue.Codes(lang)
		for _, site := range readSource(t).sites {
			if !slices.Contains(codes, site.code) {
				t.Errorf("%s: the refusal %s has no sentence in %s", site.position, site.code, lang)
			}
		}
	}
}

// Every place that creates a refusal must provide all arguments of its sentence.
func TestSentencesUseOnlyProvidedArguments(t *testing.T) {
	t.Parallel()
	it := readBook(t, "codes", "it")
	for _, site := range readSource(t).sites {
		for _, name := range arguments(it[site.code].Other) {
			if !slices.Contains(site.args, name) {
				t.Errorf("%s: %s names {{.%s}}, and this refusal gives %v", site.position, site.code, name, site.args)
			}
		}
	}
}

func TestEverySentenceBelongsToARefusal(t *testing.T) {
	t.Parallel()
	s := readSource(t)
	areas := map[string]bool{}
	for _, site := range s.sites {
		areas[codePrefix(site.code)] = true
	}

	labelCodes := recordCodes(s)
	for _, code := range catalogue.Codes("en") {
		if areas[codePrefix(code)] && !s.codeLiterals[code] && !slices.Contains(labelCodes, code) {
			t.Errorf("%s has a sentence, but the source does not use it", code)
		}
	}
}

// A refusal needs at least two sentences: what happened, and what to do next.
func TestRefusalsExplainReasonAndNextStep(t *testing.T) {
	t.Parallel()
	s := readSource(t)
	for _, lang := range []string{"it", "en"} {
		texts := readBook(t, "codes", lang)
		for _, site := range s.sites {
			for _, form := range texts[site.code].forms() {
				if n := measure(withSampleArguments(form)).sentences; n < 2 || !strings.HasSuffix(form, ".") {
					t.Errorf("%s in %s = %q, want two sentences or more", site.code, lang, form)
				}
			}
		}
	}
}

// limitWords matches the Italian and English words with which a sentence describes a limit.
var limitWords = regexp.MustCompile(`(?i)al massimo|il massimo|tropp[oaie] (grand|lung|alt|pesant)|più lung[oa] di|at most|is the most|too (large|long|high|big)|longer than`)

// countLimits lists limits on a number of things. Each refuses the first one beyond the limit, so the sentence need not
// also state the number reached.
var countLimits = []string{"feeds/subscriptions-too-many", "feeds/too-many-streams", "feeds/webhooks-too-many", "feeds/webhooks-too-many-here", "gateway/too-many-sockets", "gateway/too-many-subscriptions",
	"initiative/task-too-many", "session/dates-too-many", "session/documents-too-many", "citation/too-many",
	"decision/steps-too-many", "jointdocument/passage-full"}

// Without the limit and the actual size, people could only guess how much to remove.
func TestLimitRefusalsNameLimitAndActualSize(t *testing.T) {
	t.Parallel()

	sizeArguments := []string{"found", "size", "count", "bytes", "over", "there_are"}
	limitArguments := []string{"most", "limit", "needs"}
	seen := map[string]bool{}

	namesAny := func(form string, candidates []string) bool {
		return slices.ContainsFunc(arguments(form), func(name string) bool { return slices.Contains(candidates, name) })
	}

	for _, lang := range []string{"it", "en", "it-x-facile"} {
		texts := readBook(t, "codes", lang)
		for _, site := range readSource(t).sites {
			for _, form := range texts[site.code].forms() {
				isFull := slices.Contains(countLimits, site.code)

				// easy Italian has no such text, or the refusal is about an id, whose length is rarely the problem
				if form == "" || site.code == "id/malformed" {
					continue
				}
				if !isFull && !limitWords.MatchString(form) && !namesAny(form, limitArguments) && !slices.Contains(site.args, "most") {
					continue
				}

				seen[site.code] = true
				namesLimit := namesAny(form, limitArguments) || regexp.MustCompile(`[0-9]`).MatchString(form)
				switch {
				case namesAny(form, []string{"over"}): // the excess implies both numbers
				case !namesLimit:
					t.Errorf("%s in %s does not name the limit: %q", site.code, lang, form)
				case !isFull && !namesAny(form, sizeArguments):
					t.Errorf("%s in %s does not name the actual size: %q", site.code, lang, form)
				}
			}
		}
	}

	if len(seen) < 25 {
		t.Errorf("found %d refusals for a limit, want at least 25", len(seen))
	}
}

func TestRequestedTextsExist(t *testing.T) {
	t.Parallel()
	s := readSource(t)
	if len(s.requested) == 0 {
		t.Fatal("found no call of Sentence with a literal in the source, want some")
	}

	for code := range s.requested {
		if codeForm.MatchString(code) && !slices.Contains(catalogue.Codes("en"), code) {
			t.Errorf("the source requests the text %s, which does not exist", code)
		}
	}
}

func TestEveryRecordCodeHasAText(t *testing.T) {
	t.Parallel()
	labelCodes := recordCodes(readSource(t))
	for _, lang := range []string{"it", "en"} {
		codes := catalogue.Codes(lang)
		for _, w := range labelCodes {
			if !slices.Contains(codes, w) {
				t.Errorf("%s has no text in %s", w, lang)
			}
		}
	}
}

// recordCodes returns the codes that are not refusals: those of the events and their enumerations, the role rules,
// and the lists below.
func recordCodes(s *source) []string {
	labelCodes := []string{"catalogue/missing"}
	add := func(area string, codes ...string) {
		for _, c := range codes {
			labelCodes = append(labelCodes, area+"/"+c)
		}
	}

	protoregistry.GlobalFiles.RangeFilesByPackage(eventv1.File_tavolo_event_v1_decision_proto.Package(), func(f protoreflect.FileDescriptor) bool {
		for i := range f.Enums().Len() {
			e := f.Enums().Get(i)
			for j := 1; j < e.Values().Len(); j++ { // 0 means unspecified
				name := strings.ToLower(string(e.Values().Get(j).Name()))
				add(enumPrefix(e), strings.TrimPrefix(name, snakeCase(string(e.Name()))+"_"))
			}
		}
		return true
	})

	for _, r := range role.Rules {
		for _, g := range r.Gives {
			add("role", string(g.Role))
			add("reason", string(g.Reason))
		}
	}

	for _, status := range decision.Statuses() {
		add("outcome", string(status))
	}

	for flag := range s.flags {
		add("flag", flag)
	}

	for kind := range s.proposals {
		add("power", "proposal-"+kind)
	}

	add("flag", "abstained", "recused", "dual_capacity", "weak", "outvoted", "agenda_others", "consensus_unverified", "zero_power", "power_by_participation",
		"entitled_absent", "mandate_broken", "superseded_by_electorate", "overridden",
		"implementation_refused", "quorum_critical", "not_implemented", "rule_rewritten", "can_stop")
	add("remedy", "being_present", "rule_recorded", "decision_reached", "binding_vote", "taking_part", "voters_recorded", "assent_recorded", "proxy_instructed", "another_rule",
		"no_ratification_on_merits", "objection_judged_by_group", "not_reversed", "not_refused", "minutes_settled")
	add("why", "at-decision", "power", "in-the-way", "otherwise-decisive", "proof")
	add("power", "explained", "no-charter", "users", "among-blocs", "proposals", "proposal-double_majority", "proposal-users_veto", "proposal-consent",
		"proposal-two_thirds", "proposal-simple_majority", "proposal-unanimity")
	add("constituency", "user", "family", "psw", "professional", "director", "researcher", "citizen", "association", "institution", "undeclared", "all_others")
	add("rules", "intro")
	add("cli", "no-decisions", "stated-otherwise", "known-at")
	add("evidence", "citation")

	events := (*eventv1.Event)(nil).ProtoReflect().Descriptor().Oneofs().ByName("fact").Fields()
	for i := range events.Len() {
		add("event", string(events.Get(i).Name()))
	}

	slices.Sort(labelCodes)

	return slices.Compact(labelCodes)
}

// enumPrefix returns the code prefix for an enumeration: its name, except for two with a shorter prefix.
func enumPrefix(e protoreflect.EnumDescriptor) string {
	switch e.Name() {
	case "ActKind":
		return "act"
	case "ContributionKind":
		return "kind"
	}
	return snakeCase(string(e.Name()))
}

var capital = regexp.MustCompile(`([a-z])([A-Z])`)

func snakeCase(name string) string {
	return strings.ToLower(capital.ReplaceAllString(name, "${1}_${2}"))
}
