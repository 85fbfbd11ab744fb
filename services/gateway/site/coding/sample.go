package coding

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/doc"
)

// This file builds the pages on which an evaluator draws a random sample of decisions and judges, for each decision,
// which role service users had and why. Tavolo's own judgements stay hidden until the evaluator has finished, so that
// they cannot bias the evaluator.

// maxSampleSize is the maximum size of a sample. defaultSampleSize is the default, about a day's work.
const (
	maxSampleSize     = 200
	defaultSampleSize = 20
)

// notJudged is stored in place of a role when the evaluator skips a decision. Skipped decisions are excluded from
// comparisons.
const notJudged = "left_out"

// Coding is the template data for the pages on which an evaluator judges a sample of decisions.
type Coding struct {
	doc.Document
	// Problem is the error message for the submitted form, or "".
	Problem string
	// Begin is the form that draws a sample, and Judge is the form that judges one decision. Each may be nil.
	Begin *BeginForm
	Judge *JudgeForm
	// Finish shows the button that submits the evaluator's judgements for the whole sample.
	Finish bool
	// BelowForm contains the blocks that appear below the form.
	BelowForm []doc.Block
}

var pageTemplate = doc.NewTemplate(templates, "sample.html")

// Render writes the page.
func (c Coding) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, pageTemplate, doc.Head{Title: c.Kind + ": " + doc.PlainText(c.Title)}, c)
}

// BeginForm is the form that draws a sample of decisions.
type BeginForm struct{ DefaultSize, MaxSize int }

// JudgeForm is the form in which an evaluator enters the role of service users in one decision, with a reason.
type JudgeForm struct {
	Question, Decision, Role, Reason string
	Roles                            []RoleOption
}

// RoleOption is one choice in a JudgeForm: a role's code, translated name and explanation.
type RoleOption struct{ Code, Name, Hint string }

// Sample is a random sample of decisions that an evaluator judges by hand.
type Sample struct {
	Workspace string
	// Query is the canonical URL query string that defines the sample. It also serves as the sample's id.
	Query string
	// UserDefinition says who counts as a service user: evidence.Strict, or evidence.Broad to include families and peer
	// support workers.
	UserDefinition string
	Seed           string
	// From and To are the first and the last day as yyyy-mm-dd; "" if the period is open.
	From, To string
	// KnownAt is the time as of which the event log is read, so that the sample never changes.
	KnownAt *timestamppb.Timestamp
	// Population is the number of decisions from which the sample was drawn.
	Population int
	// Decisions lists the decisions in the sample, in the order in which they are judged.
	Decisions []SampledDecision
	// Finished is true once the current evaluator has submitted all judgements for the sample.
	Finished bool
}

// SampledDecision is a decision in a sample.
type SampledDecision struct {
	ID, Question string
	// Judgements contains one judgement per evaluator, starting with the current user's. An empty Role means that the
	// evaluator has not judged the decision yet.
	Judgements []ManualJudgement
	// Computed is the role that Tavolo's rules computed. It is nil until the evaluator has finished the sample.
	Computed *apiv1.Judgement
}

// ManualJudgement is an evaluator's judgement of a decision.
type ManualJudgement struct{ Role, Reason string }

// StartedSample is an entry in the list of the samples that the current evaluator has started.
type StartedSample struct {
	// Query is the URL query string that defines the sample.
	Query string
	// Size is the number of decisions in the sample, and JudgedCount is how many of them the evaluator has judged.
	Size, JudgedCount int
	BegunAt           *timestamppb.Timestamp
	FinishedAt        *timestamppb.Timestamp
}

// roleExplanations maps each role code to the catalogue key of its explanation.
var roleExplanations = map[string]string{
	"decisive": "page/coding-means-decisive", "consultative": "page/coding-means-consultative",
	"none": "page/coding-means-none", "other": "page/coding-means-other",
}

// startPage builds the page with the form that draws a new sample, and the list of the evaluator's earlier samples.
func startPage(loc doc.Locale, workspace, departmentName, problem string, ownSamples []StartedSample) Coding {
	page := Coding{
		Document: doc.Document{Kind: loc.Say("page/coding"), Title: doc.OwnWords(departmentName)}, Problem: problem,
		Begin: &BeginForm{DefaultSize: defaultSampleSize, MaxSize: maxSampleSize},
	}
	page.Blocks = []doc.Block{
		loc.Paragraph("page/coding-what"), loc.Paragraph("page/coding-blind"), loc.Note("page/coding-yours"),
	}

	var lines []doc.Line
	for _, sample := range ownSamples {
		progress := loc.Say("page/coding-so-far", "done", sample.JudgedCount, "n", sample.Size)
		if sample.FinishedAt != nil {
			progress = loc.Say("page/coding-finished-on", "day", loc.Date(sample.FinishedAt))
		}
		title := loc.Say("page/coding-of-day", "day", loc.Date(sample.BegunAt), "n", sample.Size)
		address := "/w/" + workspace + "/coding?" + sample.Query
		lines = append(lines, doc.Line{{Text: title, Href: address}, {Text: " – " + progress}})
	}

	if len(lines) > 0 {
		page.Add(loc.Section("own", "page/coding-own", doc.Bullets(lines)))
	}

	doc.SetLevels(page.Blocks, 2)
	return page
}

// describe renders the parameters with which the sample was drawn, so that another evaluator can reproduce it.
func (s Sample) describe(loc doc.Locale) []doc.Block {
	period := loc.DayRange(s.From, s.To)
	return []doc.Block{doc.Facts(
		loc.Fact("page/report-whose", loc.Users(s.UserDefinition)),
		loc.Fact("page/coding-sample", loc.Say("page/coding-drawn", "n", len(s.Decisions), "all", s.Population)),
		loc.Fact("page/report-period", period),
		loc.Fact("page/report-known-at", loc.Moment(s.KnownAt)),
		loc.Fact("page/coding-seed", s.Seed),
	), loc.Note("page/coding-again")}
}

// decisionPage builds the page on which an evaluator judges the sample's decision at index. It shows the recorded
// facts, but not the role that Tavolo computed. prefilled is the judgement to show in the form, and problem is an error
// message or "".
func decisionPage(
	loc doc.Locale, sample Sample, index int, input decisions.Input, participation Participation,
	prefilled ManualJudgement, problem string,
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
	anonymousBuilder.Anonymous = true // omit the texts of disputes, which are about individuals
	// Skip the list of voters. It is useless to evaluators, who cannot see the voters' stakeholder groups.
	electorateSummary := builder.Electorate()[0]
	page.Blocks = append(anonymousBuilder.DisputeWarnings(),
		builder.Overview(input),
		loc.Section("outcome", "page/outcome", builder.Outcome()...),
		loc.Section("charter", "page/charter", builder.Charter()), // the voting rules
		loc.Section("electorate", "page/electorate", electorateSummary),
		loc.Section("did", "page/coding-did", participation.facts(loc, sample.UserDefinition)...),
		loc.Section("follow-up", "page/follow-up", builder.Acts()...),
	)

	page.Judge = &JudgeForm{
		Question: loc.Say("page/coding-asks"), Decision: decision.Id, Role: prefilled.Role, Reason: prefilled.Reason,
	}
	for _, code := range doc.RoleOrder {
		page.Judge.Roles = append(page.Judge.Roles, RoleOption{
			Code: code, Name: loc.Say("role/" + code), Hint: loc.Say(roleExplanations[code]),
		})
	}

	allJudged := sample.firstUnjudged() < 0
	page.BelowForm = []doc.Block{{Fold: &doc.Fold{
		Title: loc.Say("page/coding-all"), Open: allJudged,
		Blocks: append([]doc.Block{sample.decisionLinks(loc)}, sample.describe(loc)...),
	}}}
	page.Finish = allJudged
	doc.SetLevels(page.Blocks, 2)

	return page
}

// decisionLinks renders a link to each decision of the sample, followed by the current evaluator's judgement, if any.
func (s Sample) decisionLinks(loc doc.Locale) doc.Block {
	var lines []doc.Line
	for _, decision := range s.Decisions {
		address := "/w/" + s.Workspace + "/coding?" + s.Query + "&decision=" + decision.ID
		line := doc.Line{{Text: cmp.Or(decision.Question, decision.ID), Href: address}}
		if role := decision.Judgements[currentEvaluator].Role; role != "" {
			line = line.Add(" – " + judgedRole(loc, role))
		}
		lines = append(lines, line)
	}
	return doc.Numbered(lines)
}

// judgedRole returns the translated name of the role that an evaluator chose, or a label for a skipped decision.
func judgedRole(loc doc.Locale, role string) string {
	if role == notJudged {
		return loc.Say("page/coding-left-out")
	}
	return loc.Say("role/" + role)
}

// A judge index says whose judgement is meant. From 0 upwards it is an index into SampledDecision.Judgements.
const (
	tavoloJudge      = -1 // the judge index for the role that Tavolo computed
	currentEvaluator = 0  // the judge index of the signed-in evaluator
)

// roleBy returns the role code that a judge gave the decision. judge is an index into Judgements, or tavoloJudge.
func (decision SampledDecision) roleBy(judge int) string {
	if judge != tavoloJudge {
		return decision.Judgements[judge].Role
	}
	return decision.Computed.GetRole()
}

// judgedByBoth reports whether neither of the two judges skipped the decision.
func (decision SampledDecision) judgedByBoth(judgeA, judgeB int) bool {
	return decision.roleBy(judgeA) != notJudged && decision.roleBy(judgeB) != notJudged
}

// Agreement returns the inter-rater agreement between two judges of the sample, and their confusion matrix. Rows are
// the roles that judgeA gave and columns those that judgeB gave, both in doc.RoleOrder.
func (s Sample) Agreement(judgeA, judgeB int) (evidence.Agreement, [][]int) {
	matrix := make([][]int, len(doc.RoleOrder))
	roleIndex := map[string]int{}
	for i, code := range doc.RoleOrder {
		matrix[i] = make([]int, len(doc.RoleOrder))
		roleIndex[code] = i
	}

	for _, decision := range s.Decisions {
		if !decision.judgedByBoth(judgeA, judgeB) {
			continue
		}
		row, column := roleIndex[decision.roleBy(judgeA)], roleIndex[decision.roleBy(judgeB)]
		matrix[row][column]++
	}

	return evidence.Agree(matrix), matrix
}

// resultPage builds the results of a finished sample: how well the current evaluator agrees with Tavolo and with each
// other evaluator.
func resultPage(loc doc.Locale, sample Sample, departmentName string) Coding {
	page := Coding{Document: doc.Document{Kind: loc.Say("page/coding-result"), Title: doc.OwnWords(departmentName)}}
	page.Actions = doc.Line{
		loc.Link("page/coding-as-csv", "/v1/workspaces/"+sample.Workspace+"/coding.csv?"+sample.Query),
		loc.Link("page/coding-another", "/w/"+sample.Workspace+"/coding"),
	}
	page.Add(loc.Section("tavolo", "page/coding-with-tavolo", sample.compare(loc, currentEvaluator, tavoloJudge)...))

	evaluatorCount := 0
	if len(sample.Decisions) > 0 {
		evaluatorCount = len(sample.Decisions[0].Judgements)
	}

	for judge := currentEvaluator + 1; judge < evaluatorCount; judge++ {
		title := loc.Say("page/coding-with-other", "n", judge+1)
		comparison := sample.compare(loc, currentEvaluator, judge)
		page.Add(doc.NewSection("other-"+doc.Itoa(judge), doc.Plain(title), comparison...))
	}

	page.Add(
		loc.Section("sample", "page/coding-sample", sample.describe(loc)...),
		loc.Section("method", "page/report-method", loc.Paragraph("page/coding-method")),
	)
	doc.SetLevels(page.Blocks, 2)

	return page
}

// judgeName returns the label for a judge in a comparison: Tavolo, the current evaluator, or another evaluator's
// number.
func judgeName(loc doc.Locale, judge int) string {
	switch judge {
	case tavoloJudge:
		return "Tavolo"
	case currentEvaluator:
		return loc.Say("page/coding-you")
	}
	return loc.Say("page/coding-other", "n", judge+1)
}

// wideInterval is the widest confidence interval of Cohen's kappa that is shown without a warning about a small sample.
// It equals two of the agreement levels of Landis and Koch (1977), each of which spans 0.2.
const wideInterval = 0.4

// compare renders the agreement between two judges: Cohen's kappa, the confusion matrix, and the decisions on which
// they differ.
func (s Sample) compare(loc doc.Locale, judgeA, judgeB int) []doc.Block {
	agreement, matrix := s.Agreement(judgeA, judgeB)
	if agreement.Cases == 0 {
		return []doc.Block{loc.Empty("page/coding-none-shared")}
	}

	agreementText := loc.Say("page/coding-same", "same", agreement.Same, "n", agreement.Cases)
	kappaSentence := loc.Say("page/coding-no-kappa")
	if agreement.Defined {
		kappaSentence = kappaText(loc, agreement)
		if agreement.Low <= 0 { // the confidence interval includes chance agreement
			kappaSentence += " " + loc.Say("page/coding-perhaps-chance")
		} else if agreement.High-agreement.Low > wideInterval {
			kappaSentence += " " + loc.Say("page/coding-few")
		}
	}

	blocks := []doc.Block{doc.Paragraph(doc.Strong(agreementText).Add(" " + kappaSentence))}
	matrixTable := &doc.Table{
		Caption: loc.Say("page/coding-crossed", "one", judgeName(loc, judgeA), "other", judgeName(loc, judgeB)),
		Columns: []string{judgeName(loc, judgeA)},
	}
	for _, code := range doc.RoleOrder {
		matrixTable.Columns = append(matrixTable.Columns, judgeName(loc, judgeB)+": "+strings.ToLower(loc.Say("role/"+code)))
	}

	for i, code := range doc.RoleOrder {
		row := []doc.Line{loc.Plain("role/" + code)}
		for j := range doc.RoleOrder {
			row = append(row, doc.Number(matrix[i][j]))
		}
		matrixTable.Rows = append(matrixTable.Rows, row)
	}

	return append(blocks, doc.Block{Table: matrixTable}, s.disagreements(loc, judgeA, judgeB))
}

// disagreements renders the decisions to which two judges gave different roles, with both judges' reasons.
func (s Sample) disagreements(loc doc.Locale, judgeA, judgeB int) doc.Block {
	differenceTable := &doc.Table{
		Caption: loc.Say("page/coding-differences"),
		Columns: []string{loc.Say("page/decision"), judgeName(loc, judgeA), judgeName(loc, judgeB)},
	}
	for _, decision := range s.Decisions {
		if decision.judgedByBoth(judgeA, judgeB) && decision.roleBy(judgeA) != decision.roleBy(judgeB) {
			address := doc.DecisionAddress(s.Workspace, decision.ID)
			question := doc.Line{{Text: cmp.Or(decision.Question, decision.ID), Href: address}}
			differenceTable.AddRow(question, decision.judgementLine(loc, judgeA), decision.judgementLine(loc, judgeB))
		}
	}

	if len(differenceTable.Rows) == 0 {
		return loc.Empty("page/coding-no-difference")
	}
	return doc.Block{Table: differenceTable}
}

// kappaText returns a sentence with Cohen's kappa and its confidence interval.
func kappaText(loc doc.Locale, agreement evidence.Agreement) string {
	return loc.Say("page/coding-kappa", "kappa", loc.Hundredths(agreement.Kappa),
		"low", loc.Hundredths(agreement.Low), "high", loc.Hundredths(agreement.High))
}

// judgementLine formats the role that a judge gave the decision, followed by the judge's reason.
func (decision SampledDecision) judgementLine(loc doc.Locale, judge int) doc.Line {
	line := doc.Strong(loc.Say("role/" + decision.roleBy(judge)))
	if judge != tavoloJudge {
		return line.Add(". ", doc.OwnWords(decision.Judgements[judge].Reason)...)
	}
	return line.Add(". " + loc.Say("reason/"+decision.Computed.GetReason()))
}

// sampleTable returns a finished sample as an export table, with one row per decision and judge. It contains the
// evaluators' reasons, but no text that group members wrote.
func sampleTable(sample Sample) *export.Table {
	table := export.NewTable("coding", []export.Column{
		{Name: "decision"}, {Name: "rater", Kind: export.Integer},
		{Name: "role", Kind: export.Code, Values: doc.RoleValues()}, {Name: "reason"}, {Name: "rule", Kind: export.Integer},
	})

	// Rater 0 is Tavolo; the evaluators are numbered from 1.
	for _, decision := range sample.Decisions {
		computed := decision.Computed
		table.Rows = append(table.Rows, []any{
			decision.ID, 0, computed.GetRole(), computed.GetReason(), int(computed.GetRule()),
		})
		for judge, judgement := range decision.Judgements {
			var role any // stays nil, an empty cell, if the evaluator skipped the decision
			if judgement.Role != notJudged {
				role = judgement.Role
			}
			table.Rows = append(table.Rows, []any{decision.ID, judge + 1, role, judgement.Reason, nil}) // no rule
		}
	}

	return table
}

// firstUnjudged returns the index of the first decision that the current evaluator has not judged, or -1.
func (s *Sample) firstUnjudged() int {
	return slices.IndexFunc(s.Decisions, func(decision SampledDecision) bool {
		return decision.Judgements[currentEvaluator].Role == ""
	})
}
