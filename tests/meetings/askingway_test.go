package meetings

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const (
	tooFewAnswers = "Le risposte non bastano ancora"
	enoughAnswers = "Le risposte bastano per un risultato"
)

var printedCode = regexp.MustCompile(`class="paper-code">([^<]+)<`)

func TestWaysOfAnswering(t *testing.T) {
	t.Parallel()

	group := startAsking(t)
	for _, test := range []struct {
		name string
		run  func(*askingGroup)
	}{
		{"every sheet counts", testEverySheetCounts},
		{"signing in leaves no sheets", testSignedInLeavesNoSheets},
		{"outsiders mean codes for all", testOutsidersMeanCodes},
		{"the facilitator sees if enough answered", testEnoughAnswers},
	} {
		t.Run(test.name, func(t *testing.T) {
			group.T = t
			test.run(group)
		})
	}
	group.T = t
}

// openByForm asks one question with the options Sì, No and Non so, and returns the questionnaire's page and id.
func (g *askingGroup) openByForm(form *Tab) (page *Tab, id string) {
	Fill(form.First("textarea", "id", "text1"), "Apriamo il sabato?")
	if form.Do("open"); len(form.Values("warned")) > 0 {
		form.Do("open")
	}
	_, id, _ = strings.Cut(form.Address.Path, "/q/")
	return form, id
}

func choose(form *Tab, name, value string) {
	for _, radio := range form.All("input", "name", name) {
		SetAttribute(radio, "checked", "", Attribute(radio, "value") == value)
	}
}

func enterCode(device *Browser, code string) *Tab {
	page := device.OpenTab("/rispondi")
	Fill(page.First("input", "name", "code"), code)
	page.Press(page.DefaultButton(page.First("input", "name", "code")))
	return page
}

func (g *askingGroup) questionnaire(reader *Browser, id string) *apiv1.QuestionnaireView {
	return MustCallAs[apiv1.ListQuestionnairesResponse](reader,
		&apiv1.ListQuestionnairesRequest{Workspace: g.Room.Workspace, Questionnaire: id}).Questionnaires[0]
}

func countsOf(question *apiv1.QuestionView) (counts []uint32) {
	for _, option := range question.Options {
		counts = append(counts, option.People)
	}
	return counts
}

// Three of five people on paper say yes, and the three with a phone say no.
func testEverySheetCounts(g *askingGroup) {
	form := g.open(g.gino, "/w/W/i/casa/questions/new")
	choose(form, "codes", "yes")
	result, id := g.openByForm(form)
	result.Expect("Si risponde solo con il codice", "Stampa i fogli", tooFewAnswers)

	signedIn := g.open(g.ada, "/ask/W/"+id)
	signedIn.Expect("Chiedi il tuo foglio", `href="/rispondi"`)
	if signedIn.Question() >= 0 {
		g.T.Errorf("a member without her code gets a question: %s", signedIn.Source)
	}
	ExpectCode(g.T, "an answer without a code", g.bruno.Call(&commandv1.SubmitSecretAnswers{
		Workspace: g.Room.Workspace, Questionnaire: id, Respondent: g.brunoID,
		Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: []string{"2"}}},
	}, &commandv1.Receipt{}), "questionnaire/only-codes")

	sheets := g.open(g.gino, "/w/W/q/"+id+"/paper")
	SetAttribute(sheets.First("input", "name", "everyone"), "checked", "", true)
	sheets.Press(sheets.First("button", "class", "btn btn-primary"))

	typists := append(slices.Repeat([]*Browser{g.gino}, 5), g.ada, g.bruno, g.Browser())
	for i, code := range printedCode.FindAllStringSubmatch(sheets.Source, -1) {
		enterCode(typists[i], code[1]).Answer("next", "11122222"[i:i+1])
	}

	result = g.open(g.gino, "/w/W/q/"+id)
	result.Expect(enoughAnswers)
	result.Do("close")
	if d := cmp.Diff([]uint32{3, 5, 0}, countsOf(g.questionnaire(g.ada, id).Questions[0])); d != "" {
		g.T.Errorf("counts (-want +got):\n%s", d)
	}

	nextRound := g.open(g.gino, "/w/W/i/casa/questions/new?again="+id)
	if !HasAttribute(nextRound.First("input", "id", "codesyes"), "checked") {
		g.T.Error("the form of the next round does not choose codes")
	}
}

func testSignedInLeavesNoSheets(g *askingGroup) {
	result, id := g.openByForm(g.open(g.gino, "/w/W/i/casa/questions/new"))
	result.ExpectNo("Stampa i fogli")

	const refusal = "aprirne uno con i codici"
	address := "/w/" + g.Room.Workspace + "/q/" + id + "/paper?lang=it"
	g.gino.ExpectPage(address, nil, http.StatusConflict, refusal, "!Crea i fogli")

	form := HiddenFields(result.Source)
	form.Set("who", g.brunoID)
	g.gino.ExpectPage(address, form, http.StatusConflict, refusal, "!paper-code")
}

func testOutsidersMeanCodes(g *askingGroup) {
	form := g.open(g.gino, "/w/W/i/casa/questions/new")
	choose(form, "who", "listed")
	SetAttribute(form.First("input", "name", "recipient"), "checked", "", true)
	Fill(form.First("input", "name", "people"), "4")
	Fill(form.First("textarea", "id", "text1"), "Apriamo il sabato?")

	form.Do("open")
	form.Expect("anche a chi è nel gruppo")
	form.Do("open")
	form.Expect("Si risponde solo con il codice")

	form.Visit(form.Address.Path + "/paper")
	form.Press(form.First("button", "class", "btn btn-primary"))
	if got := len(printedCode.FindAllString(form.Source, -1)); got != 5 {
		g.T.Errorf("got %d sheets, want 5", got)
	}
}

func testEnoughAnswers(g *askingGroup) {
	const id = "casa:bastano"
	opening := g.opening(id, eventv1.Anonymity_ANONYMITY_TOTALS, DraftQuestion(KindOne, 0))
	firstItem := func() *apiv1.ItemView {
		request := &apiv1.GetSessionRequest{Workspace: g.Room.Workspace, Session: g.Room.Session}
		return MustCallAs[apiv1.SessionView](g.gino, request).Items[0]
	}
	opening.Item = firstItem().Id
	g.gino.SendAll(opening)
	for _, person := range g.Room.People[:4] {
		g.RecordAs(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, &commandv1.SubmitSecretAnswers{
			Workspace: g.Room.Workspace, Questionnaire: id, Respondent: person,
			Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: []string{"1"}}},
		})
	}

	expect := func(answered uint32, note string) {
		g.T.Helper()
		g.open(g.gino, "/w/W/q/"+id).Expect(note)
		g.open(g.ada, "/w/W/q/"+id).ExpectNo(note)
		if view := g.questionnaire(g.ada, id); view.EnoughAnswers != nil || view.YouAnswered != (answered == 5) {
			g.T.Errorf("with %d answers, a member reads %v", answered, view)
		}

		if source := firstItem().Sources[0]; source.Answered != answered || source.TooFewAnswers != (answered < 5) {
			g.T.Errorf("with %d answers, the notebook has %v", answered, source)
		}
	}

	expect(4, tooFewAnswers)
	notebook := WatchTopicIn(g.T, g.gino, g.Room.Workspace, "session:"+g.Room.Session)
	notebook.Until("snapshot", "tooFewAnswers")

	page := g.open(g.ada, "/ask/W/"+id)
	page.Answer("next", "2")
	notebook.Until("patch", `"answered":5`)
	expect(5, enoughAnswers)
	page.Do("withdraw")
	expect(4, tooFewAnswers)
}
