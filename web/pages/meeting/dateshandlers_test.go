package meeting_test

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/gatewaytest"
)

// datePoll simulates the record of a session without a date.
type datePoll struct {
	*Server
	view *apiv1.DatesResponse
	days []string
}

const datesLink = "/when/dsm/orari:s/0123456789abcdefghijkl"

func openPoll(t *testing.T) *datePoll {
	poll := &datePoll{Server: Start(t), view: &apiv1.DatesResponse{
		Session: &apiv1.SessionSummary{Title: "Gruppo", Phase: apiv1.SessionPhase_SESSION_PHASE_PREPARED},
		Dates:   &apiv1.DatesView{Open: true, Link: "0123456789abcdefghijkl"},
	}}

	for _, days := range []int{300, 301} {
		instant := timestamppb.New(testclock.Now().AddDate(0, 0, days).Truncate(time.Hour))
		poll.view.Dates.Dates = append(poll.view.Dates.Dates, &apiv1.DateView{StartsAt: instant})
		poll.days = append(poll.days, instant.AsTime().Format(time.RFC3339))
	}

	Respond(poll.Server, query.Dates, func(q *apiv1.DatesRequest) (*apiv1.DatesResponse, error) {
		if q.Session != "orari:s" {
			return nil, decider.Refuse("session/unknown")
		}
		return poll.view, nil
	})

	Return(poll.Server, query.GetInitiative, &apiv1.InitiativeView{
		Participants: []*apiv1.ParticipantView{{Participant: "ada-p", Name: "Ada"}},
	})

	poll.LedgerResponse = func(b *commandv1.CommandBatch) (*commandv1.Receipt, error) {
		dates := poll.view.Dates
		if answerDatePoll := b.Commands[0].GetAnswerDates(); answerDatePoll != nil {
			for _, was := range dates.Answers {
				if was.Answer == answerDatePoll.Answer {
					was.Can = answerDatePoll.Can
					return &commandv1.Receipt{Sequence: 1}, nil
				}
			}
			words := LastRequest(poll.Server, peoplecall.Seal).Words
			dates.Answers = append(dates.Answers, &apiv1.DatesAnswerView{
				Answer: answerDatePoll.Answer, Name: words[0].Text, Can: answerDatePoll.Can,
			})
		}

		return &commandv1.Receipt{Sequence: 1}, nil
	}

	return poll
}

// device is a browser with its cookies.
type device struct {
	*datePoll
	cookie []string
}

func (d *device) submit(form url.Values) Response {
	d.T.Helper()

	page := d.Get(datesLink, d.cookie...)
	for _, cookie := range page.Header.Values("Set-Cookie") {
		d.storeCookie(cookie)
	}

	form.Set("command", page.FormIDs()[0])
	if form.Get("do") == "" {
		form.Set("do", "answer")
	}

	r := d.Submit(datesLink, form, d.cookie...)
	if form.Get("do") == "next" { // the response sets the cookie and redirects
		d.cookie[1] += ".shared"
	}

	return r
}

func (d *device) storeCookie(set string) {
	pair, _, _ := strings.Cut(set, ";")
	if len(d.cookie) == 0 {
		d.cookie = []string{"Cookie", pair}
		return
	}
	d.cookie[1] += "; " + pair
}

func (poll *datePoll) wantDays(want ...int) {
	poll.T.Helper()
	var got []int
	for _, answer := range poll.view.Dates.Answers {
		got = append(got, len(answer.Can))
	}
	if !slices.Equal(got, want) {
		poll.T.Fatalf("days in each answer = %v, want %v", got, want)
	}
}

func TestDates_InvalidLinksAreNotFound(t *testing.T) {
	t.Parallel()
	poll := openPoll(t)
	for _, address := range []string{
		datesLink[:len(datesLink)-1], datesLink + "x", "/when/dsm/orari:other/0123456789abcdefghijkl",
		"/when/dsm/orari:s/%20",
	} {
		poll.Get(address, Anonymous...).WantRefusal(http.StatusNotFound, "gateway/dates-link").WantBodyWithout("Gruppo")
	}

	poll.view.Dates.Link = "" // no question was asked
	poll.Get("/when/dsm/orari:s/", Anonymous...).WantStatus(http.StatusNotFound)
}

func TestDates_OpeningTheLinkChangesNothing(t *testing.T) {
	t.Parallel()
	poll := openPoll(t)
	for range 2 {
		poll.Get(datesLink, Anonymous...).WantOK().WantBody("Gruppo")
	}
	poll.WantCommands(0)
}

func TestDates_RepeatedAnswerReplacesTheFirst(t *testing.T) {
	t.Parallel()

	poll := openPoll(t)
	phone, other := &device{datePoll: poll}, &device{datePoll: poll}
	phone.submit(url.Values{"name": {"Bruno"}, "can": poll.days}).WantOK().WantBody("Bruno")

	phone.submit(url.Values{"none": {"yes"}}) // the form shows this device's answer and needs no name
	poll.wantDays(0)

	other.submit(url.Values{"name": {"Bruno"}, "can": poll.days[:1]})
	poll.wantDays(0, 1)
}

func TestDates_SharedDeviceProtectsOtherAnswers(t *testing.T) {
	t.Parallel()

	poll := openPoll(t)
	tablet := &device{datePoll: poll}
	tablet.submit(url.Values{"name": {"Bruno"}, "can": poll.days})
	tablet.submit(url.Values{"do": {"next"}})

	poll.Get(datesLink, tablet.cookie...).WantBody(`name="name"`).WantBodyWithout("Bruno")

	tablet.submit(url.Values{"name": {"Carla"}, "can": poll.days[1:]})
	tablet.submit(url.Values{"name": {"bruno"}, "can": poll.days[:1]}).WantStatus(http.StatusConflict).WantBody(`value="same"`)
	poll.wantDays(2, 1)

	tablet.submit(url.Values{"name": {"Bruno"}, "can": poll.days[:1], "do": {"same"}})
	poll.wantDays(1, 1)
}

func TestDates_ParticipantHasOneAnswerOnAllDevices(t *testing.T) {
	t.Parallel()
	poll := openPoll(t)
	seat := &apiv1.Membership{
		Workspace: "dsm", Initiative: "orari", Grant: apiv1.Grant_GRANT_TAKE_PART, Participant: "ada-p",
	}

	phone, laptop := &device{poll, poll.SignIn("phone", seat)}, &device{poll, poll.SignIn("laptop", seat)}
	poll.Get(datesLink, phone.cookie...).WantBody(`value="Ada"`)

	phone.submit(url.Values{"name": {"Ada"}, "can": poll.days})
	laptop.submit(url.Values{"can": poll.days[:1]})

	poll.wantDays(1)
	if got := poll.view.Dates.Answers[0].Answer; got != "ada-p" {
		t.Errorf("id of the answer = %q, want the participant ada-p", got)
	}
}

func TestDates_InvalidAnswerReturnsWithItsInput(t *testing.T) {
	t.Parallel()

	poll := openPoll(t)
	phone := &device{datePoll: poll}
	for name, form := range map[string]url.Values{
		"nothing marked": {"name": {"Bruno"}},
		"both":           {"name": {"Bruno"}, "can": poll.days, "none": {"yes"}},
		"no name":        {"can": poll.days},
		"a long name":    {"name": {strings.Repeat("Bruno", 20)}, "can": poll.days},
		"no day":         {"name": {"Bruno"}, "can": {"tomorrow"}},
		"nothing there":  {"do": {"take-back"}},
	} {
		phone.submit(form).For(name).WantStatus(http.StatusUnprocessableEntity).WantBody(`role="alert"`, form.Get("name"))
	}

	poll.RefuseCommands("session/dates-over")
	phone.submit(url.Values{"name": {"Bruno"}, "can": poll.days}).WantCode("session/dates-over")
}

func TestDates_UseItalianTimeAcrossClockChanges(t *testing.T) {
	t.Parallel()
	poll := openPoll(t)
	year := testclock.Now().Year() + 1
	sunday := time.Date(year, 3, 31, 8, 0, 0, 0, time.UTC)
	sunday = sunday.AddDate(0, 0, -int(sunday.Weekday())) // the last Sunday in March, when summer time begins
	poll.view.Dates.Dates = []*apiv1.DateView{
		{StartsAt: timestamppb.New(sunday.AddDate(0, 0, -1))}, {StartsAt: timestamppb.New(sunday)},
	}

	poll.Get(datesLink, append([]string{"Accept-Language", "it"}, Anonymous...)...).WantBody("alle 09:00", "alle 10:00")
}
