package pages

import (
	"strconv"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Judging by hand: an evaluator draws a sample of decisions and enters for each which role users had, and why.
// Only then do the pages show Tavolo's judgements; before that they show only what the record contains.

// MaxSampleSize is the maximum size of a sample. DefaultSampleSize is the default, about a day's work.
const (
	MaxSampleSize     = 200
	DefaultSampleSize = 20
)

// NotJudged marks a decision that the evaluator does not judge. Comparisons exclude it.
const NotJudged = "left_out"

// Coding is a page of a sample.
type Coding struct {
	Doc
	// Problem is why the last form was refused, or "".
	Problem string
	// Begin draws a sample, Judge judges a decision, and Finish ends the
	// sample. Each is set only if it is possible.
	Begin  *CodingBegin
	Judge  *CodingJudge
	Finish bool
	// Rest appears below the form.
	Rest []Block
}

// CodingBegin is the form that draws a sample.
type CodingBegin struct{ N, Most int }

// CodingJudge is the form for one decision.
type CodingJudge struct {
	Asks, Decision, Role, Reason string
	Roles                        []CodingRole
}

// CodingRole is a role to choose, with its explanation.
type CodingRole struct{ Code, Name, Means string }

// Sample is a sample of decisions to judge.
type Sample struct {
	Workspace string
	// Query is the query string of the sample's address.
	Query string
	Who   string
	Seed  string
	// From and To are the first and the last day as yyyy-mm-dd; "" if the period is open.
	From, To string
	KnownAt  *timestamppb.Timestamp
	// Of is the number of decisions from which the sample was drawn.
	Of int
	// Decisions are the drawn decisions in their order.
	Decisions []SampledDecision
}

// SampledDecision is a decision in a sample.
type SampledDecision struct {
	ID, Question string
	// Judgements are the evaluators' judgements, the reader's first. An empty role means not judged yet.
	Judgements []ManualJudgement
	// Tavolo is the judgement of Tavolo; nil until the sample is finished.
	Tavolo *apiv1.Judgement
}

// ManualJudgement is an evaluator's judgement of a decision.
type ManualJudgement struct{ Role, Reason string }

// CodingOwn is an entry in the list of the reader's samples.
type CodingOwn struct {
	Query      string
	N, Done    int
	BegunAt    *timestamppb.Timestamp
	FinishedAt *timestamppb.Timestamp
}

// roleExplanations maps a role to the key of its explanation.
var roleExplanations = map[string]string{
	"decisive": "page/coding-means-decisive", "consultative": "page/coding-means-consultative",
	"none": "page/coding-means-none", "other": "page/coding-means-other",
}

// CodingStart builds the page that draws a sample and lists the reader's earlier ones.
func CodingStart(lang, workspace, name, problem string, own []CodingOwn) Coding {
	l := locale(lang)
	c := Coding{
		Doc: Doc{Kind: l.say("page/coding"), Title: ownWords(name)}, Problem: problem,
		Begin: &CodingBegin{DefaultSampleSize, MaxSampleSize},
	}
	c.Blocks = []Block{para(plain(l.say("page/coding-what"))), para(plain(l.say("page/coding-blind"))), note(l.say("page/coding-yours"))}
	var lines []Line

	for _, o := range own {
		says := l.say("page/coding-so-far", "done", strconv.Itoa(o.Done), "n", strconv.Itoa(o.N))
		if o.FinishedAt != nil {
			says = l.say("page/coding-finished-on", "day", l.date(o.FinishedAt))
		}
		lines = append(lines, Line{{Text: l.say("page/coding-of-day", "day", l.date(o.BegunAt), "n", strconv.Itoa(o.N)), Href: "/w/" + workspace + "/coding?" + o.Query}, {Text: " – " + says}})
	}

	if len(lines) > 0 {
		c.Blocks = append(c.Blocks, section("own", plain(l.say("page/coding-own")), bullets(lines)))
	}

	level(c.Blocks, 2)
	return c
}

// describe describes how the sample was drawn, in enough detail to repeat it.
func (s Sample) describe(l locale) []Block {
	period := report{l, ReportInput{From: s.From, To: s.To}}.period()
	whose := l.say("page/users-strict")
	if s.Who == usersBroad {
		whose = l.say("page/users-broad")
	}

	return []Block{facts(
		fact(l.say("page/report-whose"), whose),
		fact(l.say("page/coding-sample"), l.say("page/coding-drawn", "n", strconv.Itoa(len(s.Decisions)), "all", strconv.Itoa(s.Of))),
		fact(l.say("page/report-period"), period),
		fact(l.say("page/report-known-at"), l.moment(s.KnownAt)),
		fact(l.say("page/coding-seed"), s.Seed),
	), note(l.say("page/coding-again"))}
}

// Participation counts what the judged group did in a decision.
type Participation struct {
	// WithVote counts those with a vote that counts, Voted those who used it.
	WithVote, Voted int
	// VotedUnknown reports that the record does not show who voted.
	VotedUnknown bool
	// Asked counts those asked for advice, Advised those who gave it, Informed those to be informed, Present those
	// in the session, and Spoke those who spoke on the item before the vote closed, SpokeWithoutVote of them those
	// without a vote.
	Asked, Advised, Informed, Present, Spoke, SpokeWithoutVote int
	// Recused counts those who took no part because of a conflict of interest.
	Recused int
	// Weight is the weight of their votes, AllWeight that of all votes.
	Weight, AllWeight uint64
	// ByProxy counts votes given to a proxy, ProxyOutside those given without instructions to another constituency.
	ByProxy, ProxyOutside int
	// Undeclared counts all people in the decision who did not state their constituency.
	Undeclared int
	// ConsensusClaimed reports that the minutes claim a consensus, but record neither assent nor objections.
	ConsensusClaimed bool
}

// CodingDecision builds the page for judging a decision. at is its index in the sample.
func CodingDecision(
	lang string, s Sample, at int, in DecisionInput, did Participation, sent ManualJudgement, problem string,
) Coding {
	l, d := locale(lang), in.Decision
	p := newGroupPeople(l, in.Initiative.GetParticipants())
	x := decisionPage{people: p, d: d}
	c := Coding{
		Doc: Doc{
			Kind:  l.say("page/coding-at", "n", strconv.Itoa(at+1), "all", strconv.Itoa(len(s.Decisions))),
			Title: ownWords(d.Question),
		},
		Problem: problem,
	}

	if d.Question == "" {
		c.Title = plain(l.say("page/decision"))
	}

	electorate, unnamed := x.electorate(), x
	unnamed.anonymous = true // warnings without the texts, which are about persons
	c.Blocks = append(unnamed.warnings(),
		facts(
			Fact{l.say("page/initiative"), orNone(ownWords(in.Initiative.GetInitiative().GetTitle()))},
			Fact{l.say("page/session"), orNone(sessionLine(l, d.Id, in))}, fact(l.say("page/state"), x.state()),
		),
		section("outcome", plain(l.say("page/outcome")), x.outcome()...),
		section("charter", plain(l.say("page/charter")), x.charter()),
		// Without the list of people, which has no sides for evaluators.
		section("electorate", plain(l.say("page/electorate")), electorate[0]),
		section("did", plain(l.say("page/coding-did")), did.facts(l, s.Who)...),
		section("follow-up", plain(l.say("page/follow-up")), x.acts()...),
	)

	j := &CodingJudge{Asks: l.say("page/coding-asks"), Decision: d.Id, Role: sent.Role, Reason: sent.Reason}
	for _, code := range roleOrder {
		j.Roles = append(j.Roles, CodingRole{code, l.say("role/" + code), l.say(roleExplanations[code])})
	}

	c.Judge = j
	var lines []Line
	done := 0
	for _, one := range s.Decisions {
		line := Line{{Text: questionOrID(one), Href: "/w/" + s.Workspace + "/coding?" + s.Query + "&decision=" + one.ID}}
		if own := one.Judgements[0]; own.Role != "" {
			done++
			line = append(line, Piece{Text: " – " + l.judgedRole(own.Role)})
		}
		lines = append(lines, line)
	}

	c.Rest = []Block{{Fold: &Fold{
		Title: l.say("page/coding-all"), Open: done == len(s.Decisions),
		Blocks: append([]Block{numbered(lines)}, s.describe(l)...),
	}}}
	c.Finish = done == len(s.Decisions)
	level(c.Blocks, 2)

	return c
}

// judgedRole returns the name of a chosen role.
func (l locale) judgedRole(role string) string {
	if role == NotJudged {
		return l.say("page/coding-left-out")
	}
	return l.say("role/" + role)
}

func questionOrID(d SampledDecision) string {
	if d.Question == "" {
		return d.ID
	}
	return d.Question
}

func (p Participation) facts(l locale, who string) []Block {
	whose := "page/users-strict"
	if who == usersBroad {
		whose = "page/users-broad"
	}

	voted := strconv.Itoa(p.Voted)
	if p.VotedUnknown {
		voted = l.say("page/coding-voted-unknown")
	}

	all := []Fact{
		fact(l.say("page/coding-with-vote"), strconv.Itoa(p.WithVote)),
		fact(l.say("page/coding-weight"), l.say("page/coding-weight-of", "n", n(p.Weight), "all", n(p.AllWeight))),
		fact(l.say("page/coding-voted"), voted),
		fact(l.say("page/coding-proxy"), strconv.Itoa(p.ByProxy)),
		fact(l.say("page/coding-proxy-outside"), strconv.Itoa(p.ProxyOutside)),
		fact(l.say("page/coding-recused"), strconv.Itoa(p.Recused)),
		fact(l.say("page/coding-present"), strconv.Itoa(p.Present)),
		fact(l.say("page/coding-asked"), strconv.Itoa(p.Asked)),
		fact(l.say("page/coding-advised"), strconv.Itoa(p.Advised)),
		fact(l.say("page/coding-informed"), strconv.Itoa(p.Informed)),
		fact(l.say("page/coding-spoke"), strconv.Itoa(p.Spoke)),
		fact(l.say("page/coding-spoke-without-vote"), strconv.Itoa(p.SpokeWithoutVote)),
		fact(l.say("page/coding-undeclared"), strconv.Itoa(p.Undeclared)),
	}

	blocks := []Block{note(l.say(whose) + "."), facts(all...)}
	if p.ConsensusClaimed {
		blocks = append(blocks, note(l.say("page/coding-consensus-claimed")))
	}

	return blocks
}

// roleBy returns the role from the judgement with index of in Hands, or from Tavolo for -1.
func (d SampledDecision) roleBy(of int) string {
	if of >= 0 {
		return d.Judgements[of].Role
	}
	return d.Tavolo.GetRole()
}

// judgedByBoth reports whether each of two judges judged the decision.
func (d SampledDecision) judgedByBoth(one, other int) bool {
	return d.roleBy(one) != NotJudged && d.roleBy(other) != NotJudged
}

// Agreement returns the agreement between two judges of the sample; -1 stands for Tavolo. Rows and columns of the
// table are in the order of roleOrder.
func (s Sample) Agreement(one, other int) (evidence.Agreement, [][]int) {
	table := make([][]int, len(roleOrder))
	place := map[string]int{}
	for i, code := range roleOrder {
		table[i], place[code] = make([]int, len(roleOrder)), i
	}

	for _, d := range s.Decisions {
		if !d.judgedByBoth(one, other) {
			continue
		}
		table[place[d.roleBy(one)]][place[d.roleBy(other)]]++
	}

	return evidence.Agree(table), table
}

// CodingResult builds the page with the agreement between the evaluators and Tavolo, and every difference.
func CodingResult(lang string, s Sample, name string) Coding {
	l := locale(lang)
	c := Coding{Doc: Doc{Kind: l.say("page/coding-result"), Title: ownWords(name)}}
	query := s.Query
	c.Actions = Line{{Text: l.say("page/coding-as-csv"), Href: "/v1/workspaces/" + s.Workspace + "/coding.csv?" + query}, {Text: l.say("page/coding-another"), Href: "/w/" + s.Workspace + "/coding"}}
	c.Blocks = append(c.Blocks, section("tavolo", plain(l.say("page/coding-with-tavolo")), s.compare(l, 0, -1)...))
	hands := 0

	if len(s.Decisions) > 0 {
		hands = len(s.Decisions[0].Judgements)
	}

	for k := 1; k < hands; k++ {
		title := l.say("page/coding-with-other", "n", strconv.Itoa(k+1))
		c.Blocks = append(c.Blocks, section("other-"+strconv.Itoa(k), plain(title), s.compare(l, 0, k)...))
	}

	c.Blocks = append(
		c.Blocks, section("sample", plain(l.say("page/coding-sample")), s.describe(l)...),
		section("method", plain(l.say("page/report-method")), para(plain(l.say("page/coding-method")))),
	)
	level(c.Blocks, 2)

	return c
}

// judge returns the name of a judge: -1 for Tavolo, 0 for the reader.
func (l locale) judge(k int) string {
	switch k {
	case -1:
		return "Tavolo"
	case 0:
		return l.say("page/coding-you")
	}
	return l.say("page/coding-other", "n", strconv.Itoa(k+1))
}

// wideInterval is the width of kappa's interval above which the sample is too small to tell moderate from good
// agreement. Each level of Landis and Koch (1977) spans 0.2.
const wideInterval = 0.4

func (s Sample) compare(l locale, one, other int) []Block {
	a, table := s.Agreement(one, other)
	same := l.say("page/coding-same", "same", strconv.Itoa(a.Same), "n", strconv.Itoa(a.Cases))
	kappa := l.say("page/coding-no-kappa")
	switch {
	case a.Cases == 0:
		return []Block{emptyNote(l.say("page/coding-none-shared"))}
	case a.Defined:
		two := func(v float64) string { return l.decimals(strconv.FormatFloat(v, 'f', 2, 64)) }
		kappa = l.say("page/coding-kappa", "kappa", two(a.Kappa), "low", two(a.Low), "high", two(a.High))
		if a.Low <= 0 {
			kappa += " " + l.say("page/coding-perhaps-chance")
		} else if a.High-a.Low > wideInterval {
			kappa += " " + l.say("page/coding-few")
		}
	}

	blocks := []Block{para(append(strong(same), Piece{Text: " " + kappa}))}
	t := &Table{Caption: l.say("page/coding-crossed", "one", l.judge(one), "other", l.judge(other)), Columns: []string{l.judge(one)}}
	for _, code := range roleOrder {
		t.Columns = append(t.Columns, l.judge(other)+": "+strings.ToLower(l.say("role/"+code)))
	}

	for i, code := range roleOrder {
		row := []Line{plain(l.say("role/" + code))}
		for j := range roleOrder {
			row = append(row, plain(strconv.Itoa(table[i][j])))
		}
		t.Rows = append(t.Rows, row)
	}

	blocks = append(blocks, Block{Table: t})
	different := &Table{Caption: l.say("page/coding-differences"), Columns: []string{l.say("page/decision"), l.judge(one), l.judge(other)}}
	for _, d := range s.Decisions {
		if d.judgedByBoth(one, other) && d.roleBy(one) != d.roleBy(other) {
			different.Rows = append(different.Rows, []Line{
				{{Text: questionOrID(d), Href: "/w/" + s.Workspace + "/d/" + d.ID + "/page"}}, d.judgementLine(l, one),
				d.judgementLine(l, other),
			})
		}
	}

	if len(different.Rows) == 0 {
		return append(blocks, emptyNote(l.say("page/coding-no-difference")))
	}

	return append(blocks, Block{Table: different})
}

// judgementLine returns a judgement with its reason.
func (d SampledDecision) judgementLine(l locale, of int) Line {
	line := strong(l.say("role/" + d.roleBy(of)))
	if of >= 0 {
		return append(append(line, Piece{Text: ". "}), ownWords(d.Judgements[of].Reason)...)
	}
	return append(line, Piece{Text: ". " + l.say("reason/"+d.Tavolo.GetReason())})
}

// CodingTable returns a finished sample as a table, with a row for each decision and judge. It contains the
// reasons of the evaluators, but no words of the group.
func CodingTable(s Sample) *export.Table {
	var roles []export.Value
	for _, code := range roleOrder {
		roles = append(roles, export.Value{Code: code, Labels: export.LabelsFor("role/" + code)})
	}

	t := export.NewTable("coding", []export.Column{
		{Name: "decision"},
		{Name: "rater", Kind: export.Integer},
		{Name: "role", Kind: export.Code, Values: roles},
		{Name: "reason"},
		{Name: "rule", Kind: export.Integer},
	})

	for _, d := range s.Decisions {
		t.Rows = append(t.Rows, []any{d.ID, 0, d.Tavolo.GetRole(), d.Tavolo.GetReason(), int(d.Tavolo.GetRule())})
		for k, h := range d.Judgements {
			var role any
			if h.Role != NotJudged {
				role = h.Role
			}
			t.Rows = append(t.Rows, []any{d.ID, k + 1, role, h.Reason, nil})
		}
	}

	return t
}
