package bench

import (
	"context"
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This benchmark lets all organisations answer a survey at once, with one page per question, while a meeting on the
// same server votes.

var (
	// The size of the survey: the number of organisations that answer it, and the number of its questions.
	surveyOrganisations, surveyQuestions = 1000, 8
	// ballotsBeforeSurvey is the number of ballots that are timed on the idle server. They are the baseline that shows
	// how much a running survey slows down voting.
	ballotsBeforeSurvey = 50
)

// respondentsAtOnce is how many organisations answer at a time, and ballotPause the time between two ballots.
const (
	respondentsAtOnce = 20
	ballotPause       = 50 * time.Millisecond
)

// The baseline (printed as "floor") is the time of a ballot before the survey opens.
func benchSurvey(ctx context.Context, node Node, _ string, _ int) ([]ResultRow, error) {
	meeting, err := OpenMeeting(ctx, node, 0, MeetingSize{People: 30, Items: 1})
	if err != nil {
		return nil, err
	}

	voteID := meeting.Session + ":survey"
	if _, err := meeting.Record(ctx, meeting.openingCommands(voteID)...); err != nil {
		return nil, err
	}

	millisBeforeSurvey, err := meeting.timeBallotsWhile(ctx, voteID,
		func(cast int) bool { return cast < ballotsBeforeSurvey })
	if err != nil {
		return nil, err
	}

	s := survey{baseURL: "http://" + node.Address(), meeting: meeting}
	if s.operatorToken, err = node.Token(); err != nil {
		return nil, err
	}
	if err := s.open(ctx); err != nil {
		return nil, err
	}

	cpuBefore, began := processorTime(os.Getpid()), time.Now()
	var finished atomic.Bool
	var answerErr error
	var working sync.WaitGroup

	working.Go(func() {
		answerErr = inParallel(len(s.codes), respondentsAtOnce, func(i int) error { return s.answer(ctx, s.codes[i]) })
		finished.Store(true)
	})

	millisDuringSurvey, err := meeting.timeBallotsWhile(ctx, voteID, func(int) bool { return !finished.Load() })
	working.Wait()
	took := time.Since(began)

	if err = errors.Join(err, answerErr); err != nil {
		return nil, err
	}

	return []ResultRow{
		{
			Label:    fmt.Sprintf("%d organisations answer %d questions with a code", surveyOrganisations, surveyQuestions),
			Unit:     "s",
			Measured: took.Seconds(), Target: "< 60 s",
			Note: fmt.Sprintf("%.0f pages per second", float64(surveyOrganisations*(surveyQuestions+1))/took.Seconds()),
		},
		{
			Label: "the same, processor time of server and clients", Unit: "s",
			Measured: (processorTime(os.Getpid()) - cpuBefore) / millisecondsPerSecond, Target: "< 100 s",
			// Unlike the elapsed time, the processor time hardly depends on other work on the machine.
			Note: "what a shared machine would need alone, times its processors",
		},
		compareToBaseline("a ballot in a meeting meanwhile, p50", "ms", "", "floor: before the survey",
			[]float64{median(millisBeforeSurvey)}, []float64{median(millisDuringSurvey)}),
		compareToBaseline("a ballot in a meeting meanwhile, p99", "ms", "< 500 ms", "floor: before the survey",
			[]float64{percentile(millisBeforeSurvey, 0.99)}, []float64{percentile(millisDuringSurvey, 0.99)}),
	}, nil
}

// timeBallotsWhile goes on by changing the ballots once everyone has voted.
func (r *Meeting) timeBallotsWhile(
	ctx context.Context, vote string, proceed func(ballotsSoFar int) bool,
) (millis []float64, err error) {

	for i := 0; proceed(i); i++ {
		voter, timesVoted := r.People[i%len(r.People)], i/len(r.People)
		ballot := r.ballot(vote, voter, alternatingChoice(timesVoted))

		began := time.Now()
		if _, err := r.Record(ctx, ballot); err != nil {
			return nil, err
		}
		millis = append(millis, millisecondsSince(began))
		time.Sleep(ballotPause)
	}

	return millis, nil
}

// survey is an open questionnaire for organisations. codes has the access code of each organisation.
type survey struct {
	baseURL, operatorToken string
	meeting                *Meeting
	codes                  []string
}

// paperCodePattern extracts the access codes from the HTML of a survey's printable invitation sheets.
var paperCodePattern = regexp.MustCompile(`<strong class="paper-code">([^<]+)</strong>`)

func (s *survey) open(ctx context.Context) error {
	initiative, _, _ := strings.Cut(s.meeting.Session, ":")
	id := initiative + ":survey"
	questionnaire := &commandv1.OpenQuestionnaire{
		Workspace: s.meeting.Workspace, Questionnaire: id, Title: clearText("Indagine"),
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_LISTED,
		ClosesAt: timestamppb.New(time.Now().Add(time.Hour)), Recipients: &commandv1.NewRecipients{},
	}

	for i := range surveyQuestions {
		question := &commandv1.NewQuestion{
			Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Text: clearText("Domanda " + strconv.Itoa(i+1)),
		}
		for _, option := range []string{"Sì", "No", "Non so"} {
			question.Options = append(question.Options, &commandv1.NewOption{Title: clearText(option)})
		}
		questionnaire.Questions = append(questionnaire.Questions, question)
	}

	for i := range surveyOrganisations {
		questionnaire.Recipients.Organisations = append(questionnaire.Recipients.Organisations, &commandv1.NewOrganisation{
			Name: clearText("Dipartimento " + strconv.Itoa(i+1)), Region: "Lazio", Residents: 100_000,
		})
	}

	if _, err := s.meeting.Record(ctx, questionnaire); err != nil {
		return err
	}
	if err := s.meeting.awaitViews(ctx); err != nil {
		return err
	}

	// Build the form that requests a printable invitation sheet for each organisation. Only these show the codes.
	sheetsForm := url.Values{"command": {NewCommandID()}}
	for i := range surveyOrganisations {
		sheetsForm.Add("who", "#"+strconv.Itoa(i+1))
	}

	page, err := s.post(ctx, "/w/"+s.meeting.Workspace+"/q/"+id+"/paper", sheetsForm, s.operatorToken)
	if err != nil {
		return err
	}

	for _, match := range paperCodePattern.FindAllStringSubmatch(page, -1) {
		s.codes = append(s.codes, html.UnescapeString(match[1]))
	}

	if len(s.codes) != surveyOrganisations {
		return fmt.Errorf("found %d access codes on the survey's printable page, want %d", len(s.codes), surveyOrganisations)
	}

	return nil
}

// commandIDPattern finds the command id of a form.
var commandIDPattern = regexp.MustCompile(`name="command" value="([^"]+)"`)

func (s *survey) answer(ctx context.Context, code string) error {
	form := url.Values{"code": {code}}
	for i := range surveyQuestions + 1 { // the first post sends only the code
		page, err := s.post(ctx, "/answer", form, "")
		if err != nil {
			return err
		}

		commandIDMatch := commandIDPattern.FindStringSubmatch(page)
		if commandIDMatch == nil {
			return fmt.Errorf("found no form on the survey page for question %d", i+1)
		}

		form.Set("command", commandIDMatch[1])
		form.Set("at", strconv.Itoa(i))
		form.Set("do", "next")
		form.Set("q"+strconv.Itoa(i+1), strconv.Itoa(i%3+1))
	}

	return nil
}

func (s *survey) post(ctx context.Context, path string, form url.Values, token string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.baseURL+path+"?lang=en",
		strings.NewReader(form.Encode()))
	if err != nil {
		return "", err
	}

	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	page, err := fetch(request, token)
	return string(page), err
}
