package coding

import (
	"io"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
)

// Judging by hand: an evaluator draws a sample of decisions and enters for each which role users had, and why.
// Only then do the pages show Tavolo's judgements; before that they show only what the record contains.

// maxSampleSize is the maximum size of a sample. defaultSampleSize is the default, about a day's work.
const (
	maxSampleSize     = 200
	defaultSampleSize = 20
)

// notJudged marks a decision that the evaluator does not judge. Comparisons exclude it.
const notJudged = "left_out"

// Coding is a page of a sample.
type Coding struct {
	doc.Document
	// Problem is why the last form was refused, or "".
	Problem string
	// Begin draws a sample, Judge judges a decision, and Finish ends the
	// sample. Each is set only if it is possible.
	Begin  *BeginForm
	Judge  *JudgeForm
	Finish bool
	// Rest appears below the form.
	Rest []doc.Block
}

var pageTemplate = doc.NewTemplate(templates, "sample.html")

// Render writes the page.
func (c Coding) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, pageTemplate, doc.Head{Title: c.Kind + ": " + doc.PlainText(c.Title)}, c)
}

// BeginForm is the form that draws a sample.
type BeginForm struct{ N, Max int }

// JudgeForm is the form for one decision.
type JudgeForm struct {
	Question, Decision, Role, Reason string
	Roles                            []RoleOption
}

// RoleOption is a role to choose, with its explanation.
type RoleOption struct{ Code, Name, Hint string }

// Sample is a sample of decisions to judge.
type Sample struct {
	Workspace string
	// Query is the query string of the sample's address.
	Query string
	Users string
	Seed  string
	// From and To are the first and the last day as yyyy-mm-dd; "" if the period is open.
	From, To string
	KnownAt  *timestamppb.Timestamp
	// Population is the number of decisions from which the sample was drawn.
	Population int
	// Decisions are the drawn decisions in their order.
	Decisions []SampledDecision
	// Finished reports that the reader has ended their work on the sample.
	Finished bool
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

// OwnSample is an entry in the list of the reader's samples.
type OwnSample struct {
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

// startPage builds the page that draws a sample and lists the reader's earlier ones.
func startPage(l doc.Locale, workspace, name, problem string, own []OwnSample) Coding {
	c := Coding{
		Document: doc.Document{Kind: l.Say("page/coding"), Title: doc.OwnWords(name)}, Problem: problem,
		Begin: &BeginForm{defaultSampleSize, maxSampleSize},
	}
	c.Blocks = []doc.Block{l.Paragraph("page/coding-what"), l.Paragraph("page/coding-blind"), l.Note("page/coding-yours")}

	var lines []doc.Line
	for _, o := range own {
		says := l.Say("page/coding-so-far", "done", doc.Itoa(o.Done), "n", doc.Itoa(o.N))
		if o.FinishedAt != nil {
			says = l.Say("page/coding-finished-on", "day", l.Date(o.FinishedAt))
		}
		title := l.Say("page/coding-of-day", "day", l.Date(o.BegunAt), "n", doc.Itoa(o.N))
		lines = append(lines, doc.Line{{Text: title, Href: "/w/" + workspace + "/coding?" + o.Query}, {Text: " – " + says}})
	}

	if len(lines) > 0 {
		c.Blocks = append(c.Blocks, l.Section("own", "page/coding-own", doc.Bullets(lines)))
	}

	doc.SetLevels(c.Blocks, 2)
	return c
}

// describe describes how the sample was drawn, in enough detail to repeat it.
func (s Sample) describe(l doc.Locale) []doc.Block {
	period := l.DayRange(s.From, s.To)
	return []doc.Block{doc.Facts(
		l.Fact("page/report-whose", l.Users(s.Users)),
		l.Fact(
			"page/coding-sample", l.Say("page/coding-drawn", "n", doc.Itoa(len(s.Decisions)), "all", doc.Itoa(s.Population)),
		),
		l.Fact("page/report-period", period),
		l.Fact("page/report-known-at", l.Moment(s.KnownAt)),
		l.Fact("page/coding-seed", s.Seed),
	), l.Note("page/coding-again")}
}

// decisionPage builds the page for judging a decision. at is its index in the sample.
func decisionPage(
	l doc.Locale, s Sample, at int, in decisions.Input, did Participation, sent ManualJudgement, problem string,
) Coding {
	d := in.Decision
	p := doc.NewGroupPeople(l, in.Initiative.GetParticipants())
	x := decisions.Builder{People: p, Decision: d}
	c := Coding{
		Document: doc.Document{
			Kind:  l.Say("page/coding-at", "n", doc.Itoa(at+1), "all", doc.Itoa(len(s.Decisions))),
			Title: doc.OwnWords(d.Question),
		},
		Problem: problem,
	}

	if d.Question == "" {
		c.Title = l.Plain("page/decision")
	}

	unnamed := x
	unnamed.Anonymous = true // warnings without the texts, which are about persons
	c.Blocks = append(unnamed.DisputeWarnings(),
		doc.Facts(
			l.FactLines("page/initiative", doc.OptionalLine(doc.OwnWords(in.Initiative.GetInitiative().GetTitle()))),
			l.FactLines("page/session", doc.OptionalLine(decisions.SessionLine(l, d.Id, in))), l.Fact("page/state", x.State()),
		),
		l.Section("outcome", "page/outcome", x.Outcome()...),
		l.Section("charter", "page/charter", x.Charter()),
		// Without the list of people, which has no sides for evaluators.
		l.Section("electorate", "page/electorate", x.Electorate()[0]),
		l.Section("did", "page/coding-did", did.facts(l, s.Users)...),
		l.Section("follow-up", "page/follow-up", x.Acts()...),
	)

	j := &JudgeForm{Question: l.Say("page/coding-asks"), Decision: d.Id, Role: sent.Role, Reason: sent.Reason}
	for _, code := range doc.RoleOrder {
		j.Roles = append(j.Roles, RoleOption{code, l.Say("role/" + code), l.Say(roleExplanations[code])})
	}

	c.Judge = j

	var lines []doc.Line
	done := 0
	for _, one := range s.Decisions {
		line := doc.Line{{Text: questionOrID(one), Href: "/w/" + s.Workspace + "/coding?" + s.Query + "&decision=" + one.ID}}
		if own := one.Judgements[0]; own.Role != "" {
			done++
			line = line.Add(" – " + judgedRole(l, own.Role))
		}
		lines = append(lines, line)
	}

	c.Rest = []doc.Block{{Fold: &doc.Fold{
		Title: l.Say("page/coding-all"), Open: done == len(s.Decisions),
		Blocks: append([]doc.Block{doc.Numbered(lines)}, s.describe(l)...),
	}}}
	c.Finish = done == len(s.Decisions)
	doc.SetLevels(c.Blocks, 2)

	return c
}

// judgedRole returns the name of a chosen role.
func judgedRole(l doc.Locale, role string) string {
	if role == notJudged {
		return l.Say("page/coding-left-out")
	}
	return l.Say("role/" + role)
}

func questionOrID(d SampledDecision) string {
	if d.Question == "" {
		return d.ID
	}
	return d.Question
}

// tavoloJudge is the index that stands for Tavolo among the judges. Evaluators have theirs in Judgements.
const tavoloJudge = -1

// roleBy returns the role that a judge chose.
func (d SampledDecision) roleBy(of int) string {
	if of != tavoloJudge {
		return d.Judgements[of].Role
	}
	return d.Tavolo.GetRole()
}

// judgedByBoth reports whether each of two judges judged the decision.
func (d SampledDecision) judgedByBoth(one, other int) bool {
	return d.roleBy(one) != notJudged && d.roleBy(other) != notJudged
}

// Agreement returns the agreement between two judges of the sample. Rows and columns of the
// table are in the order of RoleOrder.
func (s Sample) Agreement(one, other int) (evidence.Agreement, [][]int) {
	table := make([][]int, len(doc.RoleOrder))
	place := map[string]int{}
	for i, code := range doc.RoleOrder {
		table[i] = make([]int, len(doc.RoleOrder))
		place[code] = i
	}

	for _, d := range s.Decisions {
		if !d.judgedByBoth(one, other) {
			continue
		}
		table[place[d.roleBy(one)]][place[d.roleBy(other)]]++
	}

	return evidence.Agree(table), table
}

// resultPage builds the page with the agreement between the evaluators and Tavolo, and every difference.
func resultPage(l doc.Locale, s Sample, name string) Coding {
	c := Coding{Document: doc.Document{Kind: l.Say("page/coding-result"), Title: doc.OwnWords(name)}}
	c.Actions = doc.Line{
		l.Link("page/coding-as-csv", "/v1/workspaces/"+s.Workspace+"/coding.csv?"+s.Query),
		l.Link("page/coding-another", "/w/"+s.Workspace+"/coding"),
	}
	c.Blocks = append(c.Blocks, l.Section("tavolo", "page/coding-with-tavolo", s.compare(l, 0, tavoloJudge)...))

	hands := 0
	if len(s.Decisions) > 0 {
		hands = len(s.Decisions[0].Judgements)
	}

	for k := 1; k < hands; k++ {
		title := l.Say("page/coding-with-other", "n", doc.Itoa(k+1))
		c.Blocks = append(c.Blocks, doc.NewSection("other-"+doc.Itoa(k), doc.Plain(title), s.compare(l, 0, k)...))
	}

	c.Blocks = append(
		c.Blocks, l.Section("sample", "page/coding-sample", s.describe(l)...),
		l.Section("method", "page/report-method", l.Paragraph("page/coding-method")),
	)
	doc.SetLevels(c.Blocks, 2)

	return c
}

// judgeName returns the name of a judge: Tavolo, the reader or another evaluator.
func judgeName(l doc.Locale, k int) string {
	switch k {
	case tavoloJudge:
		return "Tavolo"
	case 0:
		return l.Say("page/coding-you")
	}
	return l.Say("page/coding-other", "n", doc.Itoa(k+1))
}

// wideInterval is the width of kappa's interval above which the sample is too small to tell moderate from good
// agreement. Each level of Landis and Koch (1977) spans 0.2.
const wideInterval = 0.4

// compare shows how well two judges agree, and each decision on which they differ.
func (s Sample) compare(l doc.Locale, one, other int) []doc.Block {
	a, table := s.Agreement(one, other)
	same := l.Say("page/coding-same", "same", doc.Itoa(a.Same), "n", doc.Itoa(a.Cases))
	kappa := l.Say("page/coding-no-kappa")
	switch {
	case a.Cases == 0:
		return []doc.Block{l.Empty("page/coding-none-shared")}
	case a.Defined:
		kappa = l.Say(
			"page/coding-kappa", "kappa", l.Hundredths(a.Kappa), "low", l.Hundredths(a.Low), "high", l.Hundredths(a.High),
		)
		if a.Low <= 0 {
			kappa += " " + l.Say("page/coding-perhaps-chance")
		} else if a.High-a.Low > wideInterval {
			kappa += " " + l.Say("page/coding-few")
		}
	}

	blocks := []doc.Block{doc.Paragraph(doc.Strong(same).Add(" " + kappa))}
	t := &doc.Table{
		Caption: l.Say("page/coding-crossed", "one", judgeName(l, one), "other", judgeName(l, other)),
		Columns: []string{judgeName(l, one)},
	}
	for _, code := range doc.RoleOrder {
		t.Columns = append(t.Columns, judgeName(l, other)+": "+strings.ToLower(l.Say("role/"+code)))
	}

	for i, code := range doc.RoleOrder {
		row := []doc.Line{l.Plain("role/" + code)}
		for j := range doc.RoleOrder {
			row = append(row, doc.Plain(doc.Itoa(table[i][j])))
		}
		t.Rows = append(t.Rows, row)
	}

	blocks = append(blocks, doc.Block{Table: t})

	different := &doc.Table{
		Caption: l.Say("page/coding-differences"),
		Columns: []string{l.Say("page/decision"), judgeName(l, one), judgeName(l, other)},
	}
	for _, d := range s.Decisions {
		if d.judgedByBoth(one, other) && d.roleBy(one) != d.roleBy(other) {
			different.Rows = append(different.Rows, []doc.Line{
				{{Text: questionOrID(d), Href: "/w/" + s.Workspace + "/d/" + d.ID + "/page"}}, d.judgementLine(l, one),
				d.judgementLine(l, other),
			})
		}
	}

	if len(different.Rows) == 0 {
		return append(blocks, l.Empty("page/coding-no-difference"))
	}

	return append(blocks, doc.Block{Table: different})
}

// judgementLine returns a judgement with its reason.
func (d SampledDecision) judgementLine(l doc.Locale, of int) doc.Line {
	line := doc.Strong(l.Say("role/" + d.roleBy(of)))
	if of != tavoloJudge {
		return line.Add(". ", doc.OwnWords(d.Judgements[of].Reason)...)
	}
	return line.Add(". " + l.Say("reason/"+d.Tavolo.GetReason()))
}

// sampleTable returns a finished sample as a table, with a row for each decision and judge. It contains the
// reasons of the evaluators, but no words of the group.
func sampleTable(s Sample) *export.Table {

	t := export.NewTable("coding", []export.Column{
		{Name: "decision"},
		{Name: "rater", Kind: export.Integer},
		{Name: "role", Kind: export.Code, Values: doc.RoleValues()},
		{Name: "reason"},
		{Name: "rule", Kind: export.Integer},
	})

	for _, d := range s.Decisions {
		t.Rows = append(t.Rows, []any{d.ID, 0, d.Tavolo.GetRole(), d.Tavolo.GetReason(), int(d.Tavolo.GetRule())})
		for k, h := range d.Judgements {
			var role any
			if h.Role != notJudged {
				role = h.Role
			}
			t.Rows = append(t.Rows, []any{d.ID, k + 1, role, h.Reason, nil})
		}
	}

	return t
}
