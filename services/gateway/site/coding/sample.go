package coding

import (
	"cmp"
	"io"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
)

// Manual coding: an evaluator draws a sample of decisions and enters for each which role users had, and why. Only then
// do the pages show Tavolo's judgements; before that they show only the recorded facts.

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
func startPage(loc doc.Locale, workspace, name, problem string, own []OwnSample) Coding {
	page := Coding{
		Document: doc.Document{Kind: loc.Say("page/coding"), Title: doc.OwnWords(name)}, Problem: problem,
		Begin: &BeginForm{N: defaultSampleSize, Max: maxSampleSize},
	}
	page.Blocks = []doc.Block{
		loc.Paragraph("page/coding-what"), loc.Paragraph("page/coding-blind"), loc.Note("page/coding-yours"),
	}

	var lines []doc.Line
	for _, sample := range own {
		progress := loc.Say("page/coding-so-far", "done", sample.Done, "n", sample.N)
		if sample.FinishedAt != nil {
			progress = loc.Say("page/coding-finished-on", "day", loc.Date(sample.FinishedAt))
		}
		title := loc.Say("page/coding-of-day", "day", loc.Date(sample.BegunAt), "n", sample.N)
		lines = append(lines, doc.Line{
			{Text: title, Href: "/w/" + workspace + "/coding?" + sample.Query}, {Text: " – " + progress},
		})
	}

	if len(lines) > 0 {
		page.Add(loc.Section("own", "page/coding-own", doc.Bullets(lines)))
	}

	doc.SetLevels(page.Blocks, 2)
	return page
}

// describe describes how the sample was drawn, in enough detail to repeat it.
func (s Sample) describe(loc doc.Locale) []doc.Block {
	period := loc.DayRange(s.From, s.To)
	return []doc.Block{doc.Facts(
		loc.Fact("page/report-whose", loc.Users(s.Users)),
		loc.Fact("page/coding-sample", loc.Say("page/coding-drawn", "n", len(s.Decisions), "all", s.Population)),
		loc.Fact("page/report-period", period),
		loc.Fact("page/report-known-at", loc.Moment(s.KnownAt)),
		loc.Fact("page/coding-seed", s.Seed),
	), loc.Note("page/coding-again")}
}

// decisionPage builds the page for judging the decision with an index in the sample.
func decisionPage(
	loc doc.Locale, sample Sample, index int, input decisions.Input, participation Participation, sent ManualJudgement,
	problem string,
) Coding {
	decision := input.Decision
	builder := decisions.Builder{People: doc.NewGroupPeople(loc, input.Initiative.GetParticipants()), Decision: decision}
	page := Coding{
		Document: doc.Document{
			Kind:  loc.Say("page/coding-at", "n", index+1, "all", len(sample.Decisions)),
			Title: doc.OwnWords(feedv1.Wording(decision)),
		},
		Problem: problem,
	}

	if feedv1.Wording(decision) == "" {
		page.Title = loc.Plain("page/decision")
	}

	anonymousBuilder := builder
	anonymousBuilder.Anonymous = true // warnings without the texts, which are about persons
	page.Blocks = append(anonymousBuilder.DisputeWarnings(),
		builder.Overview(input),
		loc.Section("outcome", "page/outcome", builder.Outcome()...),
		loc.Section("charter", "page/charter", builder.Charter()),
		// Without the list of people, which has no sides for evaluators.
		loc.Section("electorate", "page/electorate", builder.Electorate()[0]),
		loc.Section("did", "page/coding-did", participation.facts(loc, sample.Users)...),
		loc.Section("follow-up", "page/follow-up", builder.Acts()...),
	)

	page.Judge = &JudgeForm{
		Question: loc.Say("page/coding-asks"), Decision: decision.Id, Role: sent.Role, Reason: sent.Reason,
	}
	for _, code := range doc.RoleOrder {
		page.Judge.Roles = append(page.Judge.Roles, RoleOption{
			Code: code, Name: loc.Say("role/" + code), Hint: loc.Say(roleExplanations[code]),
		})
	}

	var lines []doc.Line
	judgedCount := 0
	for _, decision := range sample.Decisions {
		address := "/w/" + sample.Workspace + "/coding?" + sample.Query + "&decision=" + decision.ID
		line := doc.Line{{Text: cmp.Or(decision.Question, decision.ID), Href: address}}
		if own := decision.Judgements[0]; own.Role != "" {
			judgedCount++
			line = line.Add(" – " + judgedRole(loc, own.Role))
		}
		lines = append(lines, line)
	}

	page.Rest = []doc.Block{{Fold: &doc.Fold{
		Title: loc.Say("page/coding-all"), Open: judgedCount == len(sample.Decisions),
		Blocks: append([]doc.Block{doc.Numbered(lines)}, sample.describe(loc)...),
	}}}
	page.Finish = judgedCount == len(sample.Decisions)
	doc.SetLevels(page.Blocks, 2)

	return page
}

// judgedRole returns the name of a chosen role.
func judgedRole(loc doc.Locale, role string) string {
	if role == notJudged {
		return loc.Say("page/coding-left-out")
	}
	return loc.Say("role/" + role)
}

// tavoloJudge is the index that stands for Tavolo among the judges. Evaluators have theirs in Judgements.
const tavoloJudge = -1

// roleBy returns the role that a judge chose.
func (decision SampledDecision) roleBy(judge int) string {
	if judge != tavoloJudge {
		return decision.Judgements[judge].Role
	}
	return decision.Tavolo.GetRole()
}

// judgedByBoth reports whether each of two judges judged the decision.
func (decision SampledDecision) judgedByBoth(first, other int) bool {
	return decision.roleBy(first) != notJudged && decision.roleBy(other) != notJudged
}

// Agreement returns the agreement between two judges of the sample. Rows and columns of the
// table are in the order of RoleOrder.
func (s Sample) Agreement(first, other int) (evidence.Agreement, [][]int) {
	table := make([][]int, len(doc.RoleOrder))
	roleIndex := map[string]int{}
	for i, code := range doc.RoleOrder {
		table[i] = make([]int, len(doc.RoleOrder))
		roleIndex[code] = i
	}

	for _, decision := range s.Decisions {
		if !decision.judgedByBoth(first, other) {
			continue
		}
		row, column := roleIndex[decision.roleBy(first)], roleIndex[decision.roleBy(other)]
		table[row][column]++
	}

	return evidence.Agree(table), table
}

// resultPage builds the page with the agreement between the evaluators and Tavolo, and every difference.
func resultPage(loc doc.Locale, sample Sample, name string) Coding {
	page := Coding{Document: doc.Document{Kind: loc.Say("page/coding-result"), Title: doc.OwnWords(name)}}
	page.Actions = doc.Line{
		loc.Link("page/coding-as-csv", "/v1/workspaces/"+sample.Workspace+"/coding.csv?"+sample.Query),
		loc.Link("page/coding-another", "/w/"+sample.Workspace+"/coding"),
	}
	page.Add(loc.Section("tavolo", "page/coding-with-tavolo", sample.compare(loc, 0, tavoloJudge)...))

	evaluators := 0
	if len(sample.Decisions) > 0 {
		evaluators = len(sample.Decisions[0].Judgements)
	}

	for judge := 1; judge < evaluators; judge++ {
		title := loc.Say("page/coding-with-other", "n", judge+1)
		page.Add(doc.NewSection("other-"+doc.Itoa(judge), doc.Plain(title), sample.compare(loc, 0, judge)...))
	}

	page.Add(
		loc.Section("sample", "page/coding-sample", sample.describe(loc)...),
		loc.Section("method", "page/report-method", loc.Paragraph("page/coding-method")),
	)
	doc.SetLevels(page.Blocks, 2)

	return page
}

// judgeName returns the name of a judge: Tavolo, the reader or another evaluator.
func judgeName(loc doc.Locale, judge int) string {
	switch judge {
	case tavoloJudge:
		return "Tavolo"
	case 0:
		return loc.Say("page/coding-you")
	}
	return loc.Say("page/coding-other", "n", judge+1)
}

// wideInterval is the width of kappa's interval above which the sample is too small to tell moderate from good
// agreement. Each level of Landis and Koch (1977) spans 0.2.
const wideInterval = 0.4

// compare shows how well two judges agree, and each decision on which they differ.
func (s Sample) compare(loc doc.Locale, first, other int) []doc.Block {
	agreement, table := s.Agreement(first, other)
	agreementText := loc.Say("page/coding-same", "same", agreement.Same, "n", agreement.Cases)
	kappa := loc.Say("page/coding-no-kappa")
	switch {
	case agreement.Cases == 0:
		return []doc.Block{loc.Empty("page/coding-none-shared")}
	case agreement.Defined:
		kappa = kappaText(loc, agreement)
		if agreement.Low <= 0 {
			kappa += " " + loc.Say("page/coding-perhaps-chance")
		} else if agreement.High-agreement.Low > wideInterval {
			kappa += " " + loc.Say("page/coding-few")
		}
	}

	blocks := []doc.Block{doc.Paragraph(doc.Strong(agreementText).Add(" " + kappa))}
	crossTable := &doc.Table{
		Caption: loc.Say("page/coding-crossed", "one", judgeName(loc, first), "other", judgeName(loc, other)),
		Columns: []string{judgeName(loc, first)},
	}
	for _, code := range doc.RoleOrder {
		crossTable.Columns = append(crossTable.Columns, judgeName(loc, other)+": "+strings.ToLower(loc.Say("role/"+code)))
	}

	for i, code := range doc.RoleOrder {
		row := []doc.Line{loc.Plain("role/" + code)}
		for j := range doc.RoleOrder {
			row = append(row, doc.Number(table[i][j]))
		}
		crossTable.Rows = append(crossTable.Rows, row)
	}

	blocks = append(blocks, doc.Block{Table: crossTable})

	differenceTable := &doc.Table{
		Caption: loc.Say("page/coding-differences"),
		Columns: []string{loc.Say("page/decision"), judgeName(loc, first), judgeName(loc, other)},
	}
	for _, decision := range s.Decisions {
		if decision.judgedByBoth(first, other) && decision.roleBy(first) != decision.roleBy(other) {
			question := doc.Line{{
				Text: cmp.Or(decision.Question, decision.ID), Href: doc.DecisionAddress(s.Workspace, decision.ID),
			}}
			differenceTable.AddRow(question, decision.judgementLine(loc, first), decision.judgementLine(loc, other))
		}
	}

	if len(differenceTable.Rows) == 0 {
		return append(blocks, loc.Empty("page/coding-no-difference"))
	}

	return append(blocks, doc.Block{Table: differenceTable})
}

// kappaText states Cohen's kappa with its interval.
func kappaText(loc doc.Locale, agreement evidence.Agreement) string {
	return loc.Say("page/coding-kappa", "kappa", loc.Hundredths(agreement.Kappa),
		"low", loc.Hundredths(agreement.Low), "high", loc.Hundredths(agreement.High))
}

// judgementLine returns a judgement with its reason.
func (decision SampledDecision) judgementLine(loc doc.Locale, judge int) doc.Line {
	line := doc.Strong(loc.Say("role/" + decision.roleBy(judge)))
	if judge != tavoloJudge {
		return line.Add(". ", doc.OwnWords(decision.Judgements[judge].Reason)...)
	}
	return line.Add(". " + loc.Say("reason/"+decision.Tavolo.GetReason()))
}

// sampleTable returns a finished sample as a table, with a row for each decision and judge. It contains the
// reasons of the evaluators, but no words of the group.
func sampleTable(sample Sample) *export.Table {
	table := export.NewTable("coding", []export.Column{
		{Name: "decision"}, {Name: "rater", Kind: export.Integer},
		{Name: "role", Kind: export.Code, Values: doc.RoleValues()}, {Name: "reason"}, {Name: "rule", Kind: export.Integer},
	})

	// Rater 0 is Tavolo; the evaluators are numbered from 1.
	for _, decision := range sample.Decisions {
		table.Rows = append(table.Rows, []any{
			decision.ID, 0, decision.Tavolo.GetRole(), decision.Tavolo.GetReason(), int(decision.Tavolo.GetRule()),
		})
		for judge, judgement := range decision.Judgements {
			var role any
			if judgement.Role != notJudged {
				role = judgement.Role
			}
			table.Rows = append(table.Rows, []any{decision.ID, judge + 1, role, judgement.Reason, nil})
		}
	}

	return table
}
