package people_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
)

const openSurvey = apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN

// surveyTest is a survey of three departments, open from 15 January to 28 February 2025.
type surveyTest struct {
	*newsTest
	now atomic.Int64
}

func january(day int) time.Time { return time.Date(2025, 1, day, 9, 0, 0, 0, time.UTC) }

func openSurveyTest(t *testing.T) *surveyTest {
	g := &surveyTest{newsTest: openCircle(t)}
	g.setSurvey(openSurvey, "")
	g.now.Store(january(15).Unix())
	g.serve(people.Options{Mail: g.mail(), Now: func() time.Time { return time.Unix(g.now.Load(), 0) }})
	return g
}

func (g *surveyTest) setSurvey(phase apiv1.QuestionnairePhase, answered string) {
	q := &apiv1.QuestionnaireView{
		Title: "Indagine 2025", Phase: phase, OpenedAt: timestamppb.New(january(15)), ClosesAt: timestamppb.New(january(59)),
	}
	for i, name := range []string{"DSM Perugia", "DSM Trento", "DSM Bari"} {
		id := "#" + string(rune('1'+i))
		q.Recipients = append(q.Recipients, &apiv1.RecipientView{
			Respondent: id, Organisation: name, HasCode: true, Answered: id == answered,
		})
	}

	g.mu.Lock()
	defer g.mu.Unlock()

	g.survey = q
}

func (g *surveyTest) invite(addresses ...*peoplev1.OrganisationAddress) *peoplev1.InviteOrganisationsResponse {
	g.t.Helper()
	return must[*peoplev1.InviteOrganisationsResponse](g.t)(ask[peoplev1.InviteOrganisationsResponse](
		g.testService, "invite_organisations",
		&peoplev1.InviteOrganisationsRequest{Workspace: "ricerca", Questionnaire: "gruppo:q1", Addresses: addresses},
	))
}

func toDepartment(n, address string) *peoplev1.OrganisationAddress {
	return &peoplev1.OrganisationAddress{Respondent: "#" + n, Address: address, Code: "ABCDEFG" + n}
}

// letters returns the recipients of all messages, in order.
func (g *surveyTest) letters() string {
	var to []string
	for _, l := range g.post.all() {
		name, _, _ := strings.Cut(l.to, "@")
		to = append(to, name)
	}
	return strings.Join(to, " ")
}

func TestSurvey_InvitesAndRemindsThoseWhoHaveNotAnswered(t *testing.T) {
	t.Parallel()

	g := openSurveyTest(t)
	all := []*peoplev1.OrganisationAddress{toDepartment("1", "perugia@example.it"), toDepartment("2", "trento@example.it")}
	g.invite(all...)
	g.until("two invitations", func() bool { return g.letters() == "perugia trento" })
	g.invite(all...) // the same form, sent again
	head, text := g.post.all()[0].words(t)

	for _, want := range []string{
		"DSM Perugia", "«Indagine 2025» entro venerdì 28 febbraio", "https://casa.example.it/rispondi?lang=it#ABCDEFG1",
		"scrivi il codice ABCD EFG1",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the invitation lacks %q:\n%s", want, text)
		}
	}

	if !strings.Contains(head.Get("List-Unsubscribe"), "https://casa.example.it/news/") {
		t.Errorf("headers %v", head)
	}

	g.setSurvey(openSurvey, "#1")
	want := "perugia trento"
	for _, day := range []int{29, 31 + 12, 31 + 26} { // 29 January, 12 and 26 February
		g.now.Store(january(day).Add(-time.Minute).Unix())
		g.invite()
		g.now.Store(january(day).Unix())
		want += " trento"
		g.until("a reminder on day "+january(day).String(), func() bool { return g.letters() == want })
	}

	if _, text := g.post.all()[2].words(t); !strings.Contains(text, "Non abbiamo ancora le vostre risposte") {
		t.Errorf("the reminder is\n%s", text)
	}

	g.setSurvey(apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED, "#1")
	g.now.Store(january(59 + 29).Unix())

	if state := g.invite(); len(state.Organisations) != 2 || state.Organisations[1].Address != "trento@example.it" {
		t.Errorf("after 29 days there is %v", state)
	}

	files, err := filepath.Glob(filepath.Join(g.dir, "*"))
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}

	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil || bytes.Contains(content, []byte("trento@")) || bytes.Contains(content, []byte("ABCDEFG")) {
			t.Errorf("%s has an address or a code in clear, %v", file, err)
		}
	}

	g.now.Store(january(59 + 31).Unix())
	g.until("the addresses are deleted", func() bool { return len(g.invite().Organisations) == 0 })

	if g.letters() != want {
		t.Errorf("messages went to %s, want %s", g.letters(), want)
	}
}

// An address that does not exist shows as such, and gets no reminder. The corrected one is invited.
func TestSurvey_ShowsWrongAddresses(t *testing.T) {
	t.Parallel()

	g := openSurveyTest(t)
	g.post.set(func() error {
		return &smtp.SMTPError{Code: 550, EnhancedCode: smtp.EnhancedCode{5, 1, 1}, Message: "nobody of that name"}
	}, nil)

	g.invite(toDepartment("3", "barri@example.it"))
	g.until("the address is wrong", func() bool { return g.invite().Organisations[0].Wrong })
	g.post.set(nil, nil)
	g.invite(toDepartment("3", "bari@example.it"))
	g.until("the corrected address is invited", func() bool { return g.letters() == "bari" })

	if o := g.invite().Organisations[0]; o.Wrong || o.Sent != 1 {
		t.Errorf("the state is %v", o)
	}

	// The link in the message ends the others.
	_, text := g.post.all()[0].words(t)
	link := aLink.FindStringSubmatch(text)
	if link == nil {
		t.Fatal(text)
	}

	if _, err := ask[peoplev1.NewsLinkResponse](
		g.testService, "news_link", &peoplev1.NewsLinkRequest{Token: link[1], Stop: true},
	); err != nil {
		t.Fatal(err)
	}

	if o := g.invite().Organisations[0]; o.Address != "" {
		t.Errorf("the address is still there: %v", o)
	}

	if _, err := ask[peoplev1.InviteOrganisationsResponse](
		g.testService, "invite_organisations", &peoplev1.InviteOrganisationsRequest{
			Workspace: "ricerca", Questionnaire: "gruppo:q1",
			Addresses: []*peoplev1.OrganisationAddress{toDepartment("1", "Ada <ada@example.it>")},
		},
	); err == nil {
		t.Error("an address with a name is accepted")
	}
}
