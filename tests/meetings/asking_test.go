package meetings

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/longrun"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// askingGroup is a group whose facilitator Gino and members Ada and Bruno use the pages.
type askingGroup struct {
	*MeetingServer
	gino, ada, bruno *Browser
	brunoID          string
}

func startAsking(t *testing.T) *askingGroup {
	meeting := StartMeeting(t, node.Options{Limits: WithoutRateLimits()}, bench.MeetingSize{People: 5, Items: 1})

	group := &askingGroup{
		MeetingServer: meeting, gino: meeting.Enter("GRANT_FACILITATE", "Gino"),
		ada: meeting.Enter("GRANT_TAKE_PART", "Ada"), bruno: meeting.Enter("GRANT_TAKE_PART", "Bruno"),
	}
	group.brunoID = meeting.Room.People[len(meeting.Room.People)-1]
	return group
}

// open opens a page. W in its path stands for the workspace.
func (g *askingGroup) open(device *Browser, path string) *Tab {
	g.T.Helper()
	return device.OpenTab(strings.Replace(path, "/W/", "/"+g.Room.Workspace+"/", 1))
}

func (g *askingGroup) ask(id string, anonymity eventv1.Anonymity, questions ...*commandv1.NewQuestion) {
	g.T.Helper()
	g.RecordAs(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, g.opening(id, anonymity, questions...))
}

func (g *askingGroup) opening(
	id string, anonymity eventv1.Anonymity, questions ...*commandv1.NewQuestion,
) *commandv1.OpenQuestionnaire {
	return &commandv1.OpenQuestionnaire{
		Workspace: g.Room.Workspace, Questionnaire: id, Title: ClearText("Il sabato"), Questions: questions,
		Anonymity: anonymity, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		ClosesAt: timestamppb.New(testclock.Now().Add(time.Hour)),
	}
}

func TestAsking(t *testing.T) {
	t.Parallel()

	group := startAsking(t)
	for name, test := range map[string]func(*askingGroup){
		"exported rows equal the answers":  testExportedRows,
		"unsent answers survive":           testUnsentAnswers,
		"unsent answers with a code":       testUnsentAnswersWithCode,
		"own words come back":              testOwnWordsComeBack,
		"an old draft replaces nothing":    testOutdatedDraft,
		"long answers fit a proxy":         testLongAnswersFitProxies,
		"one language for each person":     testOneLanguage,
		"a draft is reordered and opened":  testDraft,
		"a passage is restored and erased": testPassageHistory,
	} {
		t.Run(name, func(t *testing.T) {
			group.T = t
			test(group)
		})
	}
	group.T = t
}

// Ada and Gino answer random questionnaires, with mistakes, changes of mind, reloads and the browser's "back".
func testExportedRows(g *askingGroup) {
	inputs := map[eventv1.QuestionKind][][]string{
		KindOne: {{"1"}, {"1"}, {"2"}, nil}, KindSeveral: {{"1"}, {"1", "2"}, {"0"}, {"1", "0"}, nil},
		KindNumber: {{"3"}, {"1.000"}, {"2.5"}, nil}, KindText: {{"Sì,\n\"forse\""}, {" "}, {strings.Repeat("a", 2001)}},
	}

	for seed := range longrun.Choose[uint64](3, 8) {
		random, id := rand.New(rand.NewPCG(seed, 0)), fmt.Sprint("casa:caso", seed)
		var questions []*commandv1.NewQuestion
		parents := []uint32{0}
		for number := uint32(1); number <= 5; number++ {
			kind := pickOne(random, []eventv1.QuestionKind{KindOne, KindOne, KindSeveral, KindNumber, KindText})
			questions = append(questions, DraftQuestion(kind, pickOne(random, parents)))
			if kind == KindOne || kind == KindSeveral {
				parents = append(parents, number)
			}
		}
		g.ask(id, eventv1.Anonymity_ANONYMITY_NAMED, questions...)

		want := map[string]map[string]string{}
		for _, person := range []struct {
			name   string
			device *Browser
		}{{"Ada", g.ada}, {"Gino", g.gino}} {
			page, given := g.open(person.device, "/ask/W/"+id), make([][]string, len(questions))
			history := []string{page.Address.String()}
			for page.Question() >= 0 {
				index := page.Question()
				button := pickOne(random, []string{"next", "next", "next", "next", "next", "back", "skip", "language", ""})
				if button == "" || button == "back" && index == 0 {
					page.Visit(pickOne(random, history))
					continue
				}

				given[index] = pickOne(random, inputs[questions[index].Kind])
				if page.Answer(button, given[index]...); button == "skip" {
					given[index] = nil
				}
				if page.Method != http.MethodGet {
					g.T.Fatalf("%s has status %d and no address to come back to: %s", page.Address, page.Status, page.Source)
				}
				history = append(history, page.Address.String())
			}
			want[person.name] = expectedRow(questions, given)
		}

		g.open(g.gino, "/w/W/q/"+id).Do("close")
		file := g.open(g.gino, "/v1/workspaces/W/questionnaires/"+id+"/answers.csv")
		if d := cmp.Diff(want, rowsByRespondent(g.T, file.Source)); d != "" {
			g.T.Errorf("answers.csv of %v (-want +got):\n%s", questions, d)
		}
	}
}

func pickOne[T any](random *rand.Rand, values []T) T { return values[random.IntN(len(values))] }

// expectedRow returns the cells for what a respondent gave last, by docs/rules/asking.md.
func expectedRow(questions []*commandv1.NewQuestion, given [][]string) map[string]string {
	row := map[string]string{}
	for i, question := range questions {
		code, missing := fmt.Sprint("q", i+1), ""
		if question.AskedIf > 0 && !slices.Contains(given[question.AskedIf-1], "1") {
			given[i], missing = nil, "-8"
		} else if len(given[i]) == 0 {
			missing = "-7"
		}

		switch {
		case question.Kind == KindText:
			row[code] = strings.TrimSpace(strings.Join(given[i], ""))
		case question.Kind == KindSeveral:
			for _, option := range []string{"1", "2", "0"} {
				row[code+"_"+option] = map[bool]string{true: "1", false: "0"}[slices.Contains(given[i], option)]
				if missing != "" {
					row[code+"_"+option] = missing
				}
			}
		case missing != "":
			row[code] = missing
		default:
			row[code] = strings.ReplaceAll(given[i][0], ".", "")
		}
	}

	return row
}

func rowsByRespondent(t *testing.T, file string) map[string]map[string]string {
	lines, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(file, "\ufeff"))).ReadAll()
	if err != nil {
		t.Fatalf("read %q: %v", file, err)
	}

	rows := map[string]map[string]string{}
	for _, line := range lines[1:] {
		row, last := map[string]string{}, len(line)-1
		for i, cell := range line[:last] {
			row[lines[0][i]] = cell
		}
		rows[line[last]] = row
	}

	return rows
}

func testUnsentAnswers(g *askingGroup) {
	const id, secret = "casa:tablet", "Mi sento sola"
	g.ask(id, eventv1.Anonymity_ANONYMITY_TOTALS, DraftQuestion(KindText, 0), DraftQuestion(KindOne, 0))

	page := g.open(g.ada, "/ask/W/"+id)
	first := page.Address.String()
	page.Answer("next", secret)
	page.Visit(first) // "back"
	page.Expect(secret)

	next := g.open(g.ada, "/ask/W/"+id) // the next person, or Ada after she lost the connection
	next.Expect("non ancora inviate")
	next.Do("resume")
	next.ExpectNo(secret)
	next.Visit(first)
	next.ExpectNo(secret)
	next.Answer("next")
	next.Answer("next", "1")
	next.Expect("Le tue risposte sono arrivate")

	next.Do("change")
	next.Answer("next", secret)
	next.Visit("/ask/" + g.Room.Workspace + "/" + id)
	next.Do("restart")
	next.Visit(first)
	next.ExpectNo(secret)
}

func testUnsentAnswersWithCode(g *askingGroup) {
	const id, secret = "casa:fogli", "Mi sento solo"
	opening := g.opening(id, eventv1.Anonymity_ANONYMITY_TOTALS, DraftQuestion(KindText, 0), DraftQuestion(KindOne, 0))
	opening.WithCodes = true
	g.gino.SendAll(opening)

	sheets := g.open(g.gino, "/w/W/q/"+id+"/paper")
	SetAttribute(sheets.First("input", "name", "who"), "checked", "", true)
	sheets.Press(sheets.First("button", "class", "btn btn-primary"))
	code := printedCode.FindStringSubmatch(sheets.Source)[1]

	page := g.open(g.Browser(), "/rispondi")
	typeCode := func() {
		Fill(page.First("input", "name", "code"), code)
		page.Press(page.DefaultButton(page.First("input", "name", "code")))
	}
	typeCode()
	page.Answer("next", secret)
	page.Visit("?question=1")
	page.Expect(secret)

	page.Visit("/rispondi") // the next person
	page.Visit("?question=1")
	page.ExpectNo(secret)

	typeCode()
	page.ExpectNo(secret)
	page.Answer("next", "1")
	page.Expect("Le tue risposte sono arrivate")
}

func testDraft(g *askingGroup) {
	page := g.open(g.gino, "/w/W/i/casa/questions/new")
	for i, text := range []string{"Vieni il sabto?", "Da che ora?", "Ti piace?"} {
		if i > 0 {
			page.Do("more")
		}
		Fill(page.First("textarea", "id", fmt.Sprint("text", i+1)), text)
	}
	Fill(page.First("input", "id", "if-question2"), "1")
	Fill(page.First("textarea", "id", "if-options2"), "Sì")
	Fill(page.First("", "name", "purpose"), "Per decidere gli orari.")

	page.Do("up-2")
	page.Expect("deve restare dopo")
	page.Do("up-3")
	page.Do("down-1")
	page.Do("preview")
	page.Expect("Solo per chi alla domanda 2 risponde: Sì.")

	g.open(g.ada, page.Address.RequestURI()).ExpectNo("sabto")
	g.open(g.gino, "/w/W/i/casa/questions").Expect(page.Address.RawQuery)
	for _, file := range []string{"/me/data.html", "/me/data.json"} {
		g.open(g.gino, file).Expect("Da che ora?", "Per decidere gli orari.")
		g.open(g.ada, file).ExpectNo("sabto")
	}
	page.Visit("") // a reload
	if d := cmp.Diff([]string{"Ti piace?", "Vieni il sabto?", "Da che ora?"}, page.Values("text")); d != "" {
		g.T.Errorf("questions (-want +got):\n%s", d)
	}

	if page.Do("open"); len(page.Values("warned")) > 0 {
		page.Do("open")
	}
	g.open(g.gino, "/w/W/i/casa/questions").ExpectNo("?draft=")
	page.Do("remind")
	page.Expect("Ultimo promemoria")

	page.Visit(page.Address.Path + "/correct?of=q2")
	Fill(page.First("textarea"), "Vieni il sabato?")
	page.Press(page.First("button", "class", "btn btn-primary"))

	page = g.open(g.ada, strings.Replace(strings.Replace(page.Address.Path, "/w/", "/ask/", 1), "/q/", "/", 1))
	page.Expect("Per decidere gli orari.")
	page.Answer("next", "1")
	page.Expect("sabto?", "è diventato", "sabato?")
}

func testPassageHistory(g *askingGroup) {
	const draft, passage = "/w/W/t/casa:regole", "/w/W/t/casa:regole/passages/1"
	MustCallAs[commandv1.Receipt](g.gino, &commandv1.CreateJointDocument{
		Workspace: g.Room.Workspace, Jointdocument: "casa:regole", Title: ClearText("Regole"),
	})
	g.open(g.ada, draft).Act("passage-add", "La sala rest aperta il sabato.")
	g.open(g.ada, draft).Act("passage-add", "Prima si saluta Ornella.")
	g.open(g.bruno, draft+"/passages/2").Act("passage-write", "Prima si saluta.")
	g.open(g.bruno, passage).Act("passage-write", "La sala resta aperta il sabato. Viene mia figlia.")
	g.open(g.gino, passage).Act("passage-remove", "")

	g.open(g.ada, draft).Expect("Passi tolti")
	history := g.open(g.ada, passage+"/history")
	history.Expect(`<del class="text">rest</del> <ins class="text">resta</ins>`, "Tolto:")
	history.Act("passage-restore", "")
	g.open(g.ada, passage).Act("passage-move", "2")
	g.open(g.gino, draft).Act("text-publish", "")

	search := func(words string) (excerpts string) {
		for _, result := range MustCallAs[apiv1.SearchGroupResponse](g.ada, &apiv1.SearchGroupRequest{
			Workspace: g.Room.Workspace, Initiative: "casa", Words: words, AtLeastSequence: g.LastSequence(),
		}).Results {
			excerpts += result.Excerpt
		}
		return excerpts
	}
	if got, want := search("sala figlia"), "La sala resta aperta il sabato. Viene mia figlia."; got != want {
		g.T.Errorf("a search for the words of two authors finds %q, want %q", got, want)
	}
	if got := search("Ornella"); got != "" {
		g.T.Errorf("a search for a word that was taken out finds %q, want nothing", got)
	}

	file := func() string {
		page := g.open(g.ada, "/v1/workspaces/W/jointdocuments/casa:regole/text.docx?version=1")
		return Unzip(g.T, []byte(page.Source))
	}
	if text := file(); !regexp.MustCompile(`(?s)Prima si saluta.*resta aperta.*mia figlia`).MatchString(text) {
		g.T.Fatalf("the Word file lacks the passages in their new order: %s", text)
	}

	MustCallAs[apiv1.ForgetPersonResponse](g.Operator(), &apiv1.ForgetPersonRequest{
		Workspace: g.Room.Workspace, Initiative: "casa", Participant: g.brunoID,
		Reason: "Chiesto per iscritto", AtOnce: true,
	})
	for end := time.Now().Add(TestTimeout); strings.Contains(file(), "figlia"); time.Sleep(PollPause) {
		if time.Now().After(end) {
			g.T.Fatal("Bruno's words remain in the published version")
		}
	}

	g.open(g.ada, draft+"/1").Expect("La sala [rest] aperta il sabato […].")
	g.open(g.ada, passage+"/history").ExpectNo("figlia")
	if got := search("figlia"); got != "" {
		g.T.Errorf("a search for a word of the erased person finds %q, want nothing", got)
	}
}
