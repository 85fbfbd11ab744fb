package pages

import (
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
	c.Blocks = []Block{l.Paragraph("page/coding-what"), l.Paragraph("page/coding-blind"), l.Note("page/coding-yours")}

	var lines []Line
	for _, o := range own {
		says := l.say("page/coding-so-far", "done", n(o.Done), "n", n(o.N))
		if o.FinishedAt != nil {
			says = l.say("page/coding-finished-on", "day", l.date(o.FinishedAt))
		}
		title := l.say("page/coding-of-day", "day", l.date(o.BegunAt), "n", n(o.N))
		lines = append(lines, Line{{Text: title, Href: "/w/" + workspace + "/coding?" + o.Query}, {Text: " – " + says}})
	}

	if len(lines) > 0 {
		c.Blocks = append(c.Blocks, l.Section("own", "page/coding-own", bullets(lines)))
	}

	setLevels(c.Blocks, 2)
	return c
}

// describe describes how the sample was drawn, in enough detail to repeat it.
func (s Sample) describe(l locale) []Block {
	period := l.dayRange(s.From, s.To)
	return []Block{facts(
		l.Fact("page/report-whose", l.users(s.Who)),
		l.Fact("page/coding-sample", l.say("page/coding-drawn", "n", n(len(s.Decisions)), "all", n(s.Of))),
		l.Fact("page/report-period", period),
		l.Fact("page/report-known-at", l.moment(s.KnownAt)),
		l.Fact("page/coding-seed", s.Seed),
	), l.Note("page/coding-again")}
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
			Kind:  l.say("page/coding-at", "n", n(at+1), "all", n(len(s.Decisions))),
			Title: ownWords(d.Question),
		},
		Problem: problem,
	}

	if d.Question == "" {
		c.Title = l.Plain("page/decision")
	}

	unnamed := x
	unnamed.anonymous = true // warnings without the texts, which are about persons
	c.Blocks = append(unnamed.disputeWarnings(),
		facts(
			l.FactLines("page/initiative", optionalLine(ownWords(in.Initiative.GetInitiative().GetTitle()))),
			l.FactLines("page/session", optionalLine(sessionLine(l, d.Id, in))), l.Fact("page/state", x.state()),
		),
		l.Section("outcome", "page/outcome", x.outcome()...),
		l.Section("charter", "page/charter", x.charter()),
		// Without the list of people, which has no sides for evaluators.
		l.Section("electorate", "page/electorate", x.electorate()[0]),
		l.Section("did", "page/coding-did", did.facts(l, s.Who)...),
		l.Section("follow-up", "page/follow-up", x.acts()...),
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
			line = line.Add(" – " + l.judgedRole(own.Role))
		}
		lines = append(lines, line)
	}

	c.Rest = []Block{{Fold: &Fold{
		Title: l.say("page/coding-all"), Open: done == len(s.Decisions),
		Blocks: append([]Block{numbered(lines)}, s.describe(l)...),
	}}}
	c.Finish = done == len(s.Decisions)
	setLevels(c.Blocks, 2)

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
	voted := n(p.Voted)
	if p.VotedUnknown {
		voted = l.say("page/coding-voted-unknown")
	}

	all := []Fact{
		l.Fact("page/coding-with-vote", n(p.WithVote)),
		l.Fact("page/coding-weight", l.say("page/coding-weight-of", "n", n(p.Weight), "all", n(p.AllWeight))),
		l.Fact("page/coding-voted", voted),
		l.Fact("page/coding-proxy", n(p.ByProxy)),
		l.Fact("page/coding-proxy-outside", n(p.ProxyOutside)),
		l.Fact("page/coding-recused", n(p.Recused)),
		l.Fact("page/coding-present", n(p.Present)),
		l.Fact("page/coding-asked", n(p.Asked)),
		l.Fact("page/coding-advised", n(p.Advised)),
		l.Fact("page/coding-informed", n(p.Informed)),
		l.Fact("page/coding-spoke", n(p.Spoke)),
		l.Fact("page/coding-spoke-without-vote", n(p.SpokeWithoutVote)),
		l.Fact("page/coding-undeclared", n(p.Undeclared)),
	}

	blocks := []Block{note(l.users(who) + "."), facts(all...)}
	if p.ConsensusClaimed {
		blocks = append(blocks, l.Note("page/coding-consensus-claimed"))
	}

	return blocks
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
	return d.roleBy(one) != NotJudged && d.roleBy(other) != NotJudged
}

// Agreement returns the agreement between two judges of the sample. Rows and columns of the
// table are in the order of roleOrder.
func (s Sample) Agreement(one, other int) (evidence.Agreement, [][]int) {
	table := make([][]int, len(roleOrder))
	place := map[string]int{}
	for i, code := range roleOrder {
		table[i] = make([]int, len(roleOrder))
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

// CodingResult builds the page with the agreement between the evaluators and Tavolo, and every difference.
func CodingResult(lang string, s Sample, name string) Coding {
	l := locale(lang)
	c := Coding{Doc: Doc{Kind: l.say("page/coding-result"), Title: ownWords(name)}}
	c.Actions = Line{l.Link("page/coding-as-csv", "/v1/workspaces/"+s.Workspace+"/coding.csv?"+s.Query), l.Link("page/coding-another", "/w/"+s.Workspace+"/coding")}
	c.Blocks = append(c.Blocks, l.Section("tavolo", "page/coding-with-tavolo", s.compare(l, 0, tavoloJudge)...))

	hands := 0
	if len(s.Decisions) > 0 {
		hands = len(s.Decisions[0].Judgements)
	}

	for k := 1; k < hands; k++ {
		title := l.say("page/coding-with-other", "n", n(k+1))
		c.Blocks = append(c.Blocks, section("other-"+n(k), plain(title), s.compare(l, 0, k)...))
	}

	c.Blocks = append(
		c.Blocks, l.Section("sample", "page/coding-sample", s.describe(l)...),
		l.Section("method", "page/report-method", l.Paragraph("page/coding-method")),
	)
	setLevels(c.Blocks, 2)

	return c
}

// judge returns the name of a judge: Tavolo, the reader or another evaluator.
func (l locale) judge(k int) string {
	switch k {
	case tavoloJudge:
		return "Tavolo"
	case 0:
		return l.say("page/coding-you")
	}
	return l.say("page/coding-other", "n", n(k+1))
}

// wideInterval is the width of kappa's interval above which the sample is too small to tell moderate from good
// agreement. Each level of Landis and Koch (1977) spans 0.2.
const wideInterval = 0.4

// compare shows how well two judges agree, and each decision on which they differ.
func (s Sample) compare(l locale, one, other int) []Block {
	a, table := s.Agreement(one, other)
	same := l.say("page/coding-same", "same", n(a.Same), "n", n(a.Cases))
	kappa := l.say("page/coding-no-kappa")
	switch {
	case a.Cases == 0:
		return []Block{l.Empty("page/coding-none-shared")}
	case a.Defined:
		kappa = l.say("page/coding-kappa", "kappa", l.hundredths(a.Kappa), "low", l.hundredths(a.Low), "high", l.hundredths(a.High))
		if a.Low <= 0 {
			kappa += " " + l.say("page/coding-perhaps-chance")
		} else if a.High-a.Low > wideInterval {
			kappa += " " + l.say("page/coding-few")
		}
	}

	blocks := []Block{para(strong(same).Add(" " + kappa))}
	t := &Table{Caption: l.say("page/coding-crossed", "one", l.judge(one), "other", l.judge(other)), Columns: []string{l.judge(one)}}
	for _, code := range roleOrder {
		t.Columns = append(t.Columns, l.judge(other)+": "+strings.ToLower(l.say("role/"+code)))
	}

	for i, code := range roleOrder {
		row := []Line{l.Plain("role/" + code)}
		for j := range roleOrder {
			row = append(row, plain(n(table[i][j])))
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
		return append(blocks, l.Empty("page/coding-no-difference"))
	}

	return append(blocks, Block{Table: different})
}

// judgementLine returns a judgement with its reason.
func (d SampledDecision) judgementLine(l locale, of int) Line {
	line := strong(l.say("role/" + d.roleBy(of)))
	if of != tavoloJudge {
		return line.Add(". ", ownWords(d.Judgements[of].Reason)...)
	}
	return line.Add(". " + l.say("reason/"+d.Tavolo.GetReason()))
}

// CodingTable returns a finished sample as a table, with a row for each decision and judge. It contains the
// reasons of the evaluators, but no words of the group.
func CodingTable(s Sample) *export.Table {

	t := export.NewTable("coding", []export.Column{
		{Name: "decision"},
		{Name: "rater", Kind: export.Integer},
		{Name: "role", Kind: export.Code, Values: roleValues()},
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
