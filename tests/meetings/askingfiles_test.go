package meetings

import (
	"encoding/csv"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Each kind of question in the contract is asked twice. Twelve people answer the first, and four the second.
func TestQuestionnaireFilesAgreeWithThePage(t *testing.T) {
	t.Parallel()

	meeting := StartMeeting(t, node.Options{Limits: WithoutRateLimits()}, bench.MeetingSize{People: 12, Items: 1})
	workspace, people := meeting.Room.Workspace, slices.Clone(meeting.Room.People)
	facilitator, evaluator := meeting.Enter("GRANT_FACILITATE", "Marta"), meeting.Browser()
	evaluator.Enter(MustCallAs[apiv1.InvitationMade](meeting.Operator(),
		&apiv1.InviteRequest{Workspace: workspace, Grant: apiv1.Grant_GRANT_READ}).Secret, "Ivo")
	questions := twoQuestionsOfEachKind()

	for name, terms := range map[string]*commandv1.OpenQuestionnaire{
		"names":  {Anonymity: eventv1.Anonymity_ANONYMITY_NAMED},
		"totals": {Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS},
		"sides":  {Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Breakdown: eventv1.Breakdown_BREAKDOWN_CONSTITUENCIES_ONLY},
	} {
		id := "casa:" + name
		terms.Workspace, terms.Questionnaire, terms.Title, terms.Questions = workspace, id, ClearText(name), questions
		terms.Respondents = eventv1.Respondents_RESPONDENTS_GROUP
		terms.ClosesAt = timestamppb.New(testclock.Now().Add(time.Hour))
		facilitator.SendAll(terms)
		for i, person := range people {
			meeting.RecordAs(&eventv1.Actor{Participant: person, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT},
				submission(terms, person, answersOfPerson(t, i, questions)))
		}
		facilitator.SendAll(&commandv1.CloseQuestionnaire{Workspace: workspace, Questionnaire: id})

		for role, reader := range map[string]*Browser{"facilitator": facilitator, "evaluator": evaluator} {
			page := reader.OpenTab("/w/" + workspace + "/q/" + id + "?lang=it")
			files := downloadAll(t, reader, page)
			for i, question := range questions {
				code, text := fmt.Sprint("q", i+1), question.Text.GetClear()
				if d := cmp.Diff(resultsOnPage(page, text), resultsInFiles(files, code)); d != "" {
					t.Errorf("%s, %s, %s (-page +files):\n%s", name, role, text, d)
				}
				expectDescribed(t, files, code, question.Kind)
			}

			if name == "totals" && role == "facilitator" {
				page.Expect("La risposta a metà: 5,5. Metà delle risposte va da 2,75 a 8,25.", "7 su 12", "Testo 11")
			}
		}
	}
}

func twoQuestionsOfEachKind() (questions []*commandv1.NewQuestion) {
	for _, kind := range slices.Sorted(maps.Keys(eventv1.QuestionKind_name))[1:] {
		for _, who := range []string{"all", "few"} {
			question := DraftQuestion(eventv1.QuestionKind(kind), 0)
			question.Text = ClearText(fmt.Sprint(question.Kind, " for ", who))
			questions = append(questions, question)
		}
	}
	return questions
}

func answersOfPerson(t *testing.T, person int, questions []*commandv1.NewQuestion) (answers []*commandv1.SecretAnswer) {
	for i, question := range questions {
		answer := &commandv1.SecretAnswer{Question: fmt.Sprint("q", i+1)}
		switch question.Kind {
		case KindOne, KindSeveral, eventv1.QuestionKind_QUESTION_KIND_SCALE:
			answer.Options = []string{"121212121211"[person : person+1]}
		case KindNumber:
			answer.Number = new(uint32(person))
		case KindText:
			answer.Words = fmt.Sprintf("Testo %02d", person)
		case eventv1.QuestionKind_QUESTION_KIND_NOTE:
			continue
		default:
			t.Fatalf("this test has no answer for %v", question.Kind)
		}

		if i%2 == 0 || person < 4 {
			answers = append(answers, answer)
		}
	}
	return answers
}

func submission(terms *commandv1.OpenQuestionnaire, person string, answers []*commandv1.SecretAnswer) proto.Message {
	if terms.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
		return &commandv1.SubmitSecretAnswers{
			Workspace: terms.Workspace, Questionnaire: terms.Questionnaire, Respondent: person, Answers: answers,
		}
	}

	named := &commandv1.SubmitAnswers{Workspace: terms.Workspace, Questionnaire: terms.Questionnaire, Respondent: person}
	for _, a := range answers {
		named.Answers = append(named.Answers, &commandv1.GivenAnswer{
			Question: a.Question, Options: a.Options, Text: ClearText(a.Words), Number: a.Number, By: person,
		})
	}
	return named
}

// csvFiles has the rows of each CSV file by its name, and each row has its cells by column.
type csvFiles map[string][]map[string]string

func downloadAll(t *testing.T, reader *Browser, page *Tab) csvFiles {
	files := csvFiles{}
	for _, link := range regexp.MustCompile(`href="(/v1/[^"]+/(\w+)\.(\w+))"`).FindAllStringSubmatch(page.Source, -1) {
		body := reader.ExpectPage(link[1], nil, http.StatusOK)
		if link[3] != "csv" {
			continue
		}

		lines, err := csv.NewReader(strings.NewReader(body)).ReadAll()
		if err != nil {
			t.Fatalf("read %s: %v", link[1], err)
		}
		for _, line := range lines[1:] {
			row := map[string]string{}
			for i, cell := range line {
				row[lines[0][i]] = cell
			}
			files[link[2]] = append(files[link[2]], row)
		}
	}
	return files
}

// A result by side begins with the side's name, so that its median does not follow a tag.
var resultOnPage = regexp.MustCompile(`\d+ su \d+|>La risposta a metà: [\d,]+|va da [\d,]+ a [\d,]+|Testo \d+`)

func resultsOnPage(page *Tab, question string) []string {
	_, section, _ := strings.Cut(page.Source, `<h2 class="text">`+question+"</h2>")
	section, _, _ = strings.Cut(section, "</section>")
	section, _, _ = strings.Cut(section, "<details") // the form that deletes a text repeats them
	return resultOnPage.FindAllString(section, -1)
}

func resultsInFiles(files csvFiles, question string) (results []string) {
	add := func(format string, cells ...any) {
		if cells[0] != "" && cells[0] != "*" {
			results = append(results, strings.ReplaceAll(fmt.Sprintf(format, cells...), ".", ","))
		}
	}

	for _, row := range slices.Concat(files["tables"], files["texts"]) {
		if row["question"] == question {
			add("%s su %s", row["n"], row["base"])
			add(">La risposta a metà: %s", row["median"])
			add("va da %s a %s", row["lower_quartile"], row["upper_quartile"])
			add("%s", row["written_answer"])
		}
	}
	return results
}

// expectDescribed checks that each file names a question if it is for its kind, and that no unknown base reads 0.
func expectDescribed(t *testing.T, files csvFiles, question string, kind eventv1.QuestionKind) {
	t.Helper()
	isQuestion := func(name string) bool { return name == question || strings.HasPrefix(name, question+"_") }
	names := func(file, column string) bool {
		return slices.ContainsFunc(files[file], func(row map[string]string) bool {
			return isQuestion(row[column]) && row["base"] != "0"
		})
	}

	takesAnswers := kind != eventv1.QuestionKind_QUESTION_KIND_NOTE
	isCounted := takesAnswers && kind != KindText
	got := map[string]bool{
		"questions": names("questions", "question"), "tables": names("tables", "question"),
		"codebook": names("codebook", "variable"),
	}
	want := map[string]bool{"questions": true, "tables": isCounted, "codebook": isCounted}
	if rows := files["answers"]; rows != nil {
		got["answers"], want["answers"] = slices.ContainsFunc(slices.Collect(maps.Keys(rows[0])), isQuestion), takesAnswers
	}

	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("files that name %s, of %v (-want +got):\n%s", question, kind, d)
	}
}
