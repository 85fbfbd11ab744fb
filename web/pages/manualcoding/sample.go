package manualcoding

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/web/pages/decisions"
)

// This file builds the pages on which an evaluator draws a random sample of decisions and judges, for each decision,
// which role service users had and why. Tavolo's own judgements stay hidden until the evaluator has finished, so that
// they cannot bias the evaluator.

// maxSampleSize is the maximum size of a sample. defaultSampleSize is the default, about a day's work.
const (
	maxSampleSize     = 200
	defaultSampleSize = 20
)

// skippedMarker is stored in place of a role when the evaluator leaves a decision out. Such decisions are excluded from
// comparisons.
const skippedMarker = "left_out"

// JudgingPage is the template data for the pages on which an evaluator judges a sample of decisions.
type JudgingPage struct {
	doc.Document
	// Problem is the error message for the submitted form, or "".
	Problem string
	// Begin is the form that draws a new random sample of decisions, or nil.
	Begin *DrawSampleForm
	Judge *JudgementForm // the form for judging one decision, or nil
	// Finish is true if the page shows the "finish" button, which submits all judgements for the sample.
	Finish bool
	// BelowForm contains the blocks that appear below the form.
	BelowForm []doc.Block
}

var pageTemplate = doc.NewTemplate(templates, "sample.html")

// Render writes the page.
func (c JudgingPage) Render(w io.Writer, frame doc.Frame) error {
	doc.SetLevels(c.Blocks, 2)
	return frame.Write(w, pageTemplate, doc.Head{Title: c.Kind + ": " + doc.PlainText(c.Title)}, c)
}

// DrawSampleForm is the form that draws a sample of decisions.
type DrawSampleForm struct{ DefaultSize, MaxSize int }

// JudgementForm is the form in which an evaluator enters the role of service users in one decision, with a reason.
type JudgementForm struct {
	Question, Decision, Role, Reason string
	Roles                            []RoleOption
}

// RoleOption is one choice in a JudgementForm: a role's code, translated name and explanation.
type RoleOption struct{ Code, Name, Hint string }

// DecisionSample is a random sample of decisions that an evaluator judges by hand.
type DecisionSample struct {
	Workspace string
	// Query is the URL query string from which this random sample of decisions can be drawn again, such as
	// "n=20&seed=…". It is canonical, and also serves as the sample's id.
	Query string
	// UserDefinition says who counts as a service user. It is "users:strict", or "users:broad" to include families and
	// peer support workers.
	UserDefinition string
	Seed           string
	// From and To are the first and the last day as yyyy-mm-dd; "" if the period is open.
	From, To string
	// ItalianDays is false for a sample that was drawn when days were those of UTC.
	ItalianDays bool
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
	summary  *feedv1.Summary
}

// ManualJudgement is an evaluator's judgement of a decision.
type ManualJudgement struct{ Role, Reason string }

// StartedSample is an entry in the list of the samples that the current evaluator has started.
type StartedSample struct {
	// Query is the URL query string with the sample's size, random seed and period.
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

func startPage(loc doc.Locale, workspace, departmentName, problem string, ownSamples []StartedSample) JudgingPage {
	page := JudgingPage{
		Kind: departmentName, Title: loc.Plain("page/coding"), Problem: problem,
		Begin: &DrawSampleForm{DefaultSize: defaultSampleSize, MaxSize: maxSampleSize},
		Blocks: []doc.Block{
			loc.Paragraph("page/coding-what"), loc.Paragraph("page/coding-blind"), loc.Note("page/coding-yours"),
		},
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

	return page
}

// describe renders the parameters with which the sample was drawn, so that another evaluator can reproduce it.
func (s DecisionSample) describe(loc doc.Locale) []doc.Block {
	return []doc.Block{doc.Facts(
		loc.Fact("page/report-whose", loc.Users(s.UserDefinition)),
		loc.Fact("page/coding-sample", loc.Say("page/coding-drawn", "n", len(s.Decisions), "all", s.Population)),
		loc.Fact("page/report-period", loc.DayRange(s.From, s.To)),
		loc.Fact("page/report-known-at", loc.Moment(s.KnownAt)),
		loc.Fact("page/coding-seed", s.Seed),
	), loc.Note("page/coding-again")}
}

// decisionPage shows the recorded facts, but not the role that Tavolo computed. prefilled is the judgement to show in
// the form, and problem is an error message or "".
func decisionPage(
	loc doc.Locale, sample DecisionSample, index int, input decisions.Input, participation Participation,
	prefilled ManualJudgement, problem string,
) JudgingPage {
	decision := input.Decision
	builder := decisions.Builder{People: doc.NewGroupPeople(loc, nil), Decision: decision}
	page := JudgingPage{
		Kind:    loc.Say("page/coding-at", "n", index+1, "all", len(sample.Decisions)),
		Title:   doc.UserText(feedv1.Wording(decision)),
		Problem: problem,
	}

	if feedv1.Wording(decision) == "" {
		page.Title = loc.Plain("page/decision")
	}

	anonymousBuilder := builder
	anonymousBuilder.Anonymous = true            // omit the texts of disputes, which are about individuals
	electorateSummary := builder.Electorate()[0] // the further counts are in the section "did"
	page.Blocks = append(anonymousBuilder.DisputeWarnings(),
		builder.Overview(input),
		loc.Section("outcome", "page/outcome", builder.Outcome()...),
		loc.Section("charter", "page/charter", builder.Charter()),
		loc.Section("electorate", "page/electorate", electorateSummary),
		loc.Section("did", "page/coding-did", participation.facts(loc, sample.UserDefinition)...),
		loc.Section("follow-up", "page/follow-up", builder.FollowUpActions()...),
	)

	page.Judge = &JudgementForm{
		Question: loc.Say("page/coding-asks"), Decision: decision.Id, Role: prefilled.Role, Reason: prefilled.Reason,
	}
	for _, code := range doc.RoleOrder {
		page.Judge.Roles = append(page.Judge.Roles, RoleOption{
			Code: code, Name: loc.MarkWord(code), Hint: loc.Say(roleExplanations[code]),
		})
	}

	allJudged := sample.firstUnjudged() < 0
	page.BelowForm = []doc.Block{{Fold: &doc.Collapsible{
		Title: loc.Say("page/coding-all"), Open: allJudged,
		Blocks: append([]doc.Block{sample.decisionLinks(loc)}, sample.describe(loc)...),
	}}}
	page.Finish = allJudged

	return page
}

func (s DecisionSample) decisionLinks(loc doc.Locale) doc.Block {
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

func judgedRole(loc doc.Locale, role string) string {
	if role == skippedMarker {
		return loc.Say("page/coding-left-out")
	}
	return loc.MarkWord(role)
}

// A rater is whoever assigned a role to a decision: an evaluator or Tavolo's rules. Evaluators are numbered by their
// index in SampledDecision.Judgements.
const (
	tavoloRater      = -1 // used in place of an evaluator's index to select Tavolo's computed result
	currentEvaluator = 0
)

// roleBy returns the role that service users had in the decision according to one rater. rater is an evaluator's index
// in Judgements, or tavoloRater for the role that Tavolo computed.
func (decision SampledDecision) roleBy(rater int) string {
	if rater != tavoloRater {
		return decision.Judgements[rater].Role
	}
	return decision.Computed.GetRole()
}

func (decision SampledDecision) judgedByBoth(raterA, raterB int) bool {
	return decision.roleBy(raterA) != skippedMarker && decision.roleBy(raterB) != skippedMarker
}

// Agreement returns the inter-rater agreement between two raters of the sample, and their confusion matrix. Rows are
// the roles that raterA gave and columns those that raterB gave, both in doc.RoleOrder.
func (s DecisionSample) Agreement(raterA, raterB int) (evidence.Agreement, [][]int) {
	matrix := make([][]int, len(doc.RoleOrder))
	roleIndex := map[string]int{}
	for i, code := range doc.RoleOrder {
		matrix[i] = make([]int, len(doc.RoleOrder))
		roleIndex[code] = i
	}

	for _, decision := range s.Decisions {
		if !decision.judgedByBoth(raterA, raterB) {
			continue
		}
		row, column := roleIndex[decision.roleBy(raterA)], roleIndex[decision.roleBy(raterB)]
		matrix[row][column]++
	}

	return evidence.Agree(matrix), matrix
}

func resultPage(loc doc.Locale, sample DecisionSample, departmentName string) JudgingPage {
	page := JudgingPage{
		Kind: departmentName, Title: loc.Plain("page/coding-result"),
		Actions: doc.Line{
			loc.Link("page/coding-as-csv", "/v1/workspaces/"+sample.Workspace+"/coding.csv?"+sample.Query),
			loc.Link("page/coding-another", "/w/"+sample.Workspace+"/coding"),
		},
	}
	page.Add(loc.Section("tavolo", "page/coding-with-tavolo", sample.compare(loc, currentEvaluator, tavoloRater)...))

	evaluatorCount := 0
	if len(sample.Decisions) > 0 {
		evaluatorCount = len(sample.Decisions[0].Judgements)
	}

	for rater := currentEvaluator + 1; rater < evaluatorCount; rater++ {
		title := loc.Say("page/coding-with-other", "n", rater+1)
		comparison := sample.compare(loc, currentEvaluator, rater)
		page.Add(doc.NewSection("other-"+doc.Itoa(rater), doc.Plain(title), comparison...))
	}

	page.Add(
		loc.Section("sample", "page/coding-sample", sample.describe(loc)...),
		loc.Section("method", "page/report-method", loc.Paragraph("page/coding-method")),
	)

	return page
}

func raterName(loc doc.Locale, rater int) string {
	switch rater {
	case tavoloRater:
		return "Tavolo"
	case currentEvaluator:
		return loc.Say("page/coding-you")
	}
	return loc.Say("page/coding-other", "n", rater+1)
}

// wideInterval is the widest confidence interval of Cohen's kappa that is shown without a warning about a small sample.
// It equals two of the agreement levels of Landis and Koch (1977), each of which spans 0.2.
const wideInterval = 0.4

func (s DecisionSample) compare(loc doc.Locale, raterA, raterB int) []doc.Block {
	agreement, matrix := s.Agreement(raterA, raterB)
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
		Caption: loc.Say("page/coding-crossed", "one", raterName(loc, raterA), "other", raterName(loc, raterB)),
		Columns: []string{raterName(loc, raterA)},
	}
	for _, code := range doc.RoleOrder {
		matrixTable.Columns = append(matrixTable.Columns, raterName(loc, raterB)+": "+strings.ToLower(loc.MarkWord(code)))
	}

	for i, code := range doc.RoleOrder {
		row := []doc.Line{doc.Plain(loc.MarkWord(code))}
		for j := range doc.RoleOrder {
			row = append(row, doc.Number(matrix[i][j]))
		}
		matrixTable.Rows = append(matrixTable.Rows, row)
	}

	return append(blocks, doc.Block{Table: matrixTable}, s.disagreements(loc, raterA, raterB))
}

func (s DecisionSample) disagreements(loc doc.Locale, raterA, raterB int) doc.Block {
	differenceTable := &doc.Table{
		Caption: loc.Say("page/coding-differences"),
		Columns: []string{loc.Say("page/decision"), raterName(loc, raterA), raterName(loc, raterB)},
	}
	for _, decision := range s.Decisions {
		if decision.judgedByBoth(raterA, raterB) && decision.roleBy(raterA) != decision.roleBy(raterB) {
			address := doc.DecisionAddress(s.Workspace, decision.ID)
			question := doc.Line{{Text: cmp.Or(decision.Question, decision.ID), Href: address}}
			differenceTable.AddRow(question, decision.judgementLine(loc, raterA), decision.judgementLine(loc, raterB))
		}
	}

	if len(differenceTable.Rows) == 0 {
		return loc.Empty("page/coding-no-difference")
	}
	return doc.Block{Table: differenceTable}
}

func kappaText(loc doc.Locale, agreement evidence.Agreement) string {
	return loc.Say("page/coding-kappa", "kappa", loc.Hundredths(agreement.Kappa),
		"low", loc.Hundredths(agreement.Low), "high", loc.Hundredths(agreement.High))
}

func (decision SampledDecision) judgementLine(loc doc.Locale, rater int) doc.Line {
	line := doc.Strong(loc.MarkWord(decision.roleBy(rater)))
	if rater != tavoloRater {
		return line.Add(". ", doc.UserText(decision.Judgements[rater].Reason)...)
	}
	c := roletext.Case{Judgement: decision.Computed, Summary: decision.summary}
	return line.Add(". " + roletext.Explain(string(loc), c).String())
}

// sampleTable has one row per decision and rater; the raters are Tavolo and the evaluators. It contains the evaluators'
// reasons, but no text that group members wrote.
func sampleTable(sample DecisionSample) *export.Table {
	table := export.NewTable("coding", []export.Column{
		{Name: "decision"}, {Name: "rater", Kind: export.Integer},
		{Name: "role", Kind: export.Code, Values: doc.RoleValues()}, {Name: "reason"}, {Name: "rule", Kind: export.Integer},
	})

	// Rater 0 is Tavolo; the evaluators are numbered from 1.
	for _, decision := range sample.Decisions {
		computedRole := decision.Computed
		table.Rows = append(table.Rows, []any{
			decision.ID, 0, computedRole.GetRole(), computedRole.GetReason(), int(computedRole.GetRule()),
		})
		for evaluatorIndex, judgement := range decision.Judgements {
			var role any // stays nil, an empty cell, if the evaluator skipped the decision
			if judgement.Role != skippedMarker {
				role = judgement.Role
			}
			table.Rows = append(table.Rows, []any{decision.ID, evaluatorIndex + 1, role, judgement.Reason, nil})
		}
	}

	return table
}

func (s *DecisionSample) firstUnjudged() int {
	return slices.IndexFunc(s.Decisions, func(decision SampledDecision) bool {
		return decision.Judgements[currentEvaluator].Role == ""
	})
}
