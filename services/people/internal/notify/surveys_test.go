package notify_test

import (
	"fmt"
	netmail "net/mail"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
	. "tavolo/services/people/internal/peopletest"
)

const surveyOpen = apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN

func dayOfYear(day int) time.Time { return time.Date(2025, 1, day, 9, 0, 0, 0, time.UTC) }

func startWithSurvey(t *testing.T) *fixture {
	f := newFixture(t)
	f.setSurvey(surveyOpen, "")
	f.SetClock(dayOfYear(15))

	options := serviceOptions(f.mailServer.address)
	options.Now = f.Now
	NoError(t, f.Serve(options))

	return f
}

func (f *fixture) setSurvey(phase apiv1.QuestionnairePhase, answered string) {
	survey := &apiv1.QuestionnaireView{
		Title: "Indagine 2025", Phase: phase,
		OpenedAt: timestamppb.New(dayOfYear(15)), ClosesAt: timestamppb.New(dayOfYear(59)),
	}
	for i, name := range []string{"DSM Perugia", "DSM Trento", "DSM Bari"} {
		id := fmt.Sprint("#", i+1)
		survey.Recipients = append(survey.Recipients,
			&apiv1.RecipientView{Respondent: id, Organisation: name, HasCode: true, Answered: id == answered})
	}
	f.survey.Store(survey)
}

func (f *fixture) inviteToSurvey(addresses ...*peoplev1.OrganisationAddress) ([]*peoplev1.OrganisationMail, error) {
	resp, err := Call(f.Server, peoplecall.InviteOrganisations,
		&peoplev1.InviteOrganisationsRequest{Workspace: "ricerca", Questionnaire: "gruppo:q1", Addresses: addresses})
	return resp.Organisations, err
}

func (f *fixture) organisations() []*peoplev1.OrganisationMail {
	return OK(f.inviteToSurvey())(f.T)
}

func TestRestoreDropsTheAddressesOfLostOrganisations(t *testing.T) {
	t.Parallel()
	f := startWithSurvey(t)
	OK(f.inviteToSurvey(department("1", "perugia@example.it"), department("2", "trento@example.it")))(t)
	f.Stop()

	OK(people.EndLostSeats(t.Context(), f.Dir, people.Lost{
		Group:       func(string, string) bool { return false },
		Participant: func(string, string) bool { return false },
		Recipient: func(workspace, survey string, number int) bool {
			return workspace+" "+survey == "ricerca gruppo:q1" && number > 1
		},
	}))(t)

	f.Restart()
	WantEqual(t, "the remaining address", WantLen(t, "organisations", f.organisations(), 1)[0].Address, "perugia@example.it")
}

func department(number, address string) *peoplev1.OrganisationAddress {
	return &peoplev1.OrganisationAddress{Respondent: "#" + number, Address: address, Code: "ABCDEFG" + number}
}

func TestSurvey_InvitesAndRemindsThoseWhoHaveNotAnswered(t *testing.T) {
	t.Parallel()
	f := startWithSurvey(t)
	const perugia, trento = "perugia@example.it", "trento@example.it"

	OK(f.inviteToSurvey(department("1", perugia), department("2", trento)))(t)
	f.waitForEmail(1)
	OK(f.inviteToSurvey(department("1", perugia), department("2", trento)))(t) // the same form, sent again

	invitation := f.waitForEmail(0)
	WantContains(t, "invitation", invitation.text(t), "DSM Perugia",
		"«Indagine 2025» entro venerdì 28 febbraio, ore 10:00",
		publicURL+"/rispondi?lang=it#ABCDEFG1", "scrivete il codice ABCD EFG1", "solo sullo stesso dispositivo")
	WantContains(t, "List-Unsubscribe", invitation.header(t, "List-Unsubscribe"), publicURL+"/news/")

	f.setSurvey(surveyOpen, "#1")
	for i, day := range []int{29, 31 + 12, 31 + 26} { // 29 January, 12 and 26 February
		f.SetClock(dayOfYear(day).Add(-time.Minute))
		f.organisations()
		f.SetClock(dayOfYear(day))
		WantContains(t, "reminder", f.waitForEmail(2+i).text(t), "Non abbiamo ancora le vostre risposte")
	}

	f.setSurvey(apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED, "#1")
	f.SetClock(dayOfYear(59 + 29))
	WantEqual(t, "address 29 days after the close", WantLen(t, "organisations", f.organisations(), 2)[1].Address, trento)
	f.WantNowhere("trento@", "ABCDEFG")

	f.SetClock(dayOfYear(59 + 31))
	f.waitUntil("the addresses are deleted", func() bool { return len(f.organisations()) == 0 })

	var recipients []string
	for _, email := range f.mailServer.received() {
		recipients = append(recipients, email.to)
	}
	WantEqual(t, "recipients", recipients, []string{perugia, trento, trento, trento, trento})
}

func TestShortSurvey_NamesItsSenderAndReminds(t *testing.T) {
	t.Parallel()
	f := startWithSurvey(t)
	survey := proto.CloneOf(f.survey.Load())
	survey.ClosesAt, survey.Sender = timestamppb.New(dayOfYear(20)), `Rete "Città", Verona`
	survey.Purpose, survey.ReplyTo = "Per la conferenza.", "rete@example.it"
	f.survey.Store(survey)

	OK(f.inviteToSurvey(department("1", "perugia@example.it")))(t)
	invitation := f.waitForEmail(0)
	WantContains(t, "invitation", invitation.text(t), survey.Sender, survey.Purpose, survey.ReplyTo)
	WantContains(t, "Reply-To", invitation.header(t, "Reply-To"), survey.ReplyTo)
	sender := OK(netmail.ParseAddress(invitation.header(t, "From")))(t)
	WantEqual(t, "sender", sender.Name, survey.Sender+" via Tavolo")

	survey = proto.CloneOf(survey)
	survey.RemindedAt = []*timestamppb.Timestamp{timestamppb.New(dayOfYear(16))}
	f.survey.Store(survey)
	for i, at := range []time.Time{dayOfYear(16), dayOfYear(20).Add(-36 * time.Hour)} {
		f.SetClock(at)
		WantContains(t, "reminder", f.waitForEmail(1+i).text(t), "Non abbiamo ancora le vostre risposte")
	}
}

// An address that does not exist shows as such, and gets no reminder. The corrected one is invited.
func TestSurvey_ShowsWrongAddresses(t *testing.T) {
	t.Parallel()
	f := startWithSurvey(t)

	f.mailServer.setHooks(mailHooks{unknownAddress: "barri@example.it"})
	OK(f.inviteToSurvey(department("3", "barri@example.it")))(t)
	f.waitUntil("the address shows as wrong", func() bool { return f.organisations()[0].Wrong })

	OK(f.inviteToSurvey(department("3", "bari@example.it")))(t)
	invitation := f.waitForEmail(0)
	WantEqual(t, "recipient", invitation.to, "bari@example.it")
	WantEqual(t, "state of the corrected address", f.organisations()[0],
		&peoplev1.OrganisationMail{Respondent: "#3", Address: "bari@example.it", Sent: 1})

	Must(f.Server, peoplecall.NewsLink, &peoplev1.NewsLinkRequest{Token: invitation.token(t), Stop: true})
	WantEqual(t, "address after the link that ends the messages", f.organisations()[0].Address, "")

	WantCode(t, ErrorOf(f.inviteToSurvey(department("1", "Ada <ada@example.it>"))), "account/mail-malformed")
}

func TestSurvey_InvitesAddressCorrectedDuringAnAttempt(t *testing.T) {
	t.Parallel()
	f := startWithSurvey(t)
	f.mailServer.setHooks(mailHooks{onRecipient: sync.OnceValue(func() error {
		_, err := f.inviteToSurvey(department("1", "perugia@example.it"))
		return err
	})})

	OK(f.inviteToSurvey(department("1", "peruggia@example.it")))(t)
	WantEqual(t, "second recipient", f.waitForEmail(1).to, "perugia@example.it")
}
