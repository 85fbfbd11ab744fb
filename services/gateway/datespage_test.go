package gateway_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/call/peoplecall"
	"tavolo/internal/call/query"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/services/gateway/internal/gatewaytest"
)

// datesRecord simulates the record of a session without a date.
type datesRecord struct {
	*Server
	view *apiv1.DatesResponse
	days []string
}

const datesLink = "/when/dsm/orari:s/0123456789abcdefghijkl"

func openPoll(t *testing.T) *datesRecord {
	p := &datesRecord{Server: Start(t), view: &apiv1.DatesResponse{
		Session: &apiv1.SessionSummary{Title: "Gruppo", Phase: apiv1.SessionPhase_SESSION_PHASE_PREPARED},
		Dates:   &apiv1.DatesView{Open: true, Link: "0123456789abcdefghijkl"},
	}}

	for _, days := range []int{300, 301} {
		at := timestamppb.New(time.Now().AddDate(0, 0, days).Truncate(time.Hour))
		p.view.Dates.Dates = append(p.view.Dates.Dates, &apiv1.DateView{StartsAt: at})
		p.days = append(p.days, at.AsTime().Format(time.RFC3339))
	}

	Respond(p.Server, query.Dates, func(q *apiv1.DatesRequest) (*apiv1.DatesResponse, error) {
		if q.Session != "orari:s" {
			return nil, decider.Refuse("session/unknown")
		}
		return p.view, nil
	})

	Return(p.Server, query.GetInitiative, &apiv1.InitiativeView{Participants: []*apiv1.ParticipantView{{Participant: "ada-p", Name: "Ada"}}})

	p.Ledger = func(b *commandv1.CommandBatch) (*commandv1.Receipt, error) {
		d := p.view.Dates
		if a := b.Commands[0].GetAnswerDates(); a != nil {
			for _, was := range d.Answers {
				if was.Answer == a.Answer {
					was.Can = a.Can
					return &commandv1.Receipt{Sequence: 1}, nil
				}
			}
			words := LastRequest(p.Server, peoplecall.Seal).Words
			d.Answers = append(d.Answers, &apiv1.DatesAnswerView{Answer: a.Answer, Name: words[0].Text, Can: a.Can})
		}

		return &commandv1.Receipt{Sequence: 1}, nil
	}

	return p
}

var formID = regexp.MustCompile(`name="command" value="([^"]+)"`)

// device is a browser with its cookies.
type device struct {
	*datesRecord
	cookie []string
}

func (d *device) answers(form url.Values) Response {
	d.T.Helper()

	page := d.Get(datesLink, d.cookie...)
	for _, c := range page.Header.Values("Set-Cookie") {
		d.keep(c)
	}

	form.Set("command", formID.FindStringSubmatch(page.Body)[1])
	if form.Get("do") == "" {
		form.Set("do", "answer")
	}

	r := sendAct(d.Server, datesLink, form, d.cookie...)
	if form.Get("do") == "next" { // the response sets the cookie and redirects
		d.cookie[1] += ".shared"
	}

	return r
}

func (d *device) keep(set string) {
	one, _, _ := strings.Cut(set, ";")
	if len(d.cookie) == 0 {
		d.cookie = []string{"Cookie", one}
		return
	}
	d.cookie[1] += "; " + one
}

func TestDates_InvalidLinksAreNotFound(t *testing.T) {
	t.Parallel()
	p := openPoll(t)
	for _, address := range []string{datesLink[:len(datesLink)-1], datesLink + "x", "/when/dsm/orari:other/0123456789abcdefghijkl", "/when/dsm/orari:s/%20"} {
		if r := p.Get(address, Anonymous...); r.Status != http.StatusNotFound ||
			r.Code() != "gateway/dates-link" || strings.Contains(r.Body, "Gruppo") {
			t.Errorf("%s: %d %v", address, r.Status, r.Header)
		}
	}

	p.view.Dates.Link = "" // no question was asked
	if r := p.Get("/when/dsm/orari:s/", Anonymous...); r.Status != http.StatusNotFound {
		t.Errorf("an empty link: %d", r.Status)
	}
}

func TestDates_OpeningTheLinkChangesNothing(t *testing.T) {
	t.Parallel()
	p := openPoll(t)
	for range 2 {
		if r := p.Get(datesLink, Anonymous...); r.Status != http.StatusOK ||
			!strings.Contains(r.Body, "Gruppo") {
			t.Fatalf("%d %s", r.Status, r.Body)
		}
	}

	if len(p.Commands) > 0 {
		t.Errorf("it sends %v", p.Commands)
	}
}

func TestDates_RepeatedAnswerReplacesTheFirst(t *testing.T) {
	t.Parallel()

	p := openPoll(t)
	phone, other := &device{datesRecord: p}, &device{datesRecord: p}
	if r := phone.answers(url.Values{"name": {"Bruno"}, "can": p.days}); r.Status != http.StatusOK || !strings.Contains(r.Body, "Bruno") {
		t.Fatalf("%d %s", r.Status, r.Body)
	}

	phone.answers(url.Values{"none": {"yes"}}) // the form shows this device's answer and needs no name
	if a := p.view.Dates.Answers; len(a) != 1 || len(a[0].Can) != 0 {
		t.Errorf("the answers are %v", a)
	}

	other.answers(url.Values{"name": {"Bruno"}, "can": p.days[:1]})
	if a := p.view.Dates.Answers; len(a) != 2 || a[0].Answer == a[1].Answer {
		t.Errorf("another Bruno elsewhere: %v", a)
	}
}

func TestDates_SharedDeviceProtectsOtherAnswers(t *testing.T) {
	t.Parallel()

	p := openPoll(t)
	tablet := &device{datesRecord: p}
	tablet.answers(url.Values{"name": {"Bruno"}, "can": p.days})
	tablet.answers(url.Values{"do": {"next"}})

	if r := p.Get(datesLink, tablet.cookie...); strings.Contains(r.Body, "Bruno") || !strings.Contains(r.Body, `name="name"`) {
		t.Errorf("who comes next reads %s", r.Body)
	}

	tablet.answers(url.Values{"name": {"Carla"}, "can": p.days[1:]})
	if r := tablet.answers(url.Values{"name": {"bruno"}, "can": p.days[:1]}); r.Status != http.StatusConflict || !strings.Contains(r.Body, `value="same"`) {
		t.Errorf("another Bruno is not asked whether it is him: %d", r.Status)
	}
	if a := p.view.Dates.Answers; len(a) != 2 || len(a[0].Can) != 2 {
		t.Fatalf("the answers are %v", a)
	}

	tablet.answers(url.Values{"name": {"Bruno"}, "can": p.days[:1], "do": {"same"}})
	if a := p.view.Dates.Answers; len(a) != 2 || len(a[0].Can) != 1 {
		t.Errorf("the answers are %v", a)
	}
}

func TestDates_ParticipantHasOneAnswerOnAllDevices(t *testing.T) {
	t.Parallel()
	p := openPoll(t)
	seat := &apiv1.Membership{Workspace: "dsm", Initiative: "orari", Grant: apiv1.Grant_GRANT_TAKE_PART, Participant: "ada-p"}

	phone, laptop := &device{p, p.SignIn("phone", seat)}, &device{p, p.SignIn("laptop", seat)}
	if r := p.Get(datesLink, phone.cookie...); !strings.Contains(r.Body, `value="Ada"`) {
		t.Error("her name is not there")
	}

	phone.answers(url.Values{"name": {"Ada"}, "can": p.days})
	laptop.answers(url.Values{"can": p.days[:1]})

	if a := p.view.Dates.Answers; len(a) != 1 || a[0].Answer != "ada-p" || len(a[0].Can) != 1 {
		t.Errorf("the answers are %v", a)
	}
}

func TestDates_InvalidAnswerReturnsWithItsInput(t *testing.T) {
	t.Parallel()

	p := openPoll(t)
	phone := &device{datesRecord: p}
	for name, form := range map[string]url.Values{
		"nothing marked": {"name": {"Bruno"}},
		"both":           {"name": {"Bruno"}, "can": p.days, "none": {"yes"}},
		"no name":        {"can": p.days},
		"a long name":    {"name": {strings.Repeat("Bruno", 20)}, "can": p.days},
		"no day":         {"name": {"Bruno"}, "can": {"tomorrow"}},
		"nothing there":  {"do": {"take-back"}},
	} {
		if r := phone.answers(form); r.Status != http.StatusUnprocessableEntity || !strings.Contains(r.Body, `role="alert"`) || form.Has("name") && !strings.Contains(r.Body, form.Get("name")) {
			t.Errorf("%s: %d", name, r.Status)
		}
	}

	p.Ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
		return nil, decider.Refuse("session/dates-over")
	}

	if r := phone.answers(url.Values{"name": {"Bruno"}, "can": p.days}); r.Code() != "session/dates-over" {
		t.Errorf("too late: %d %v", r.Status, r.Header)
	}
}

func TestDates_UseItalianTimeAcrossClockChanges(t *testing.T) {
	t.Parallel()
	p := openPoll(t)
	year := time.Now().Year() + 1
	sunday := time.Date(year, 3, 31, 8, 0, 0, 0, time.UTC)
	sunday = sunday.AddDate(0, 0, -int(sunday.Weekday())) // the last Sunday in March, when summer time begins
	p.view.Dates.Dates = []*apiv1.DateView{{StartsAt: timestamppb.New(sunday.AddDate(0, 0, -1))}, {StartsAt: timestamppb.New(sunday)}}
	r := p.Get(datesLink, append([]string{"Accept-Language", "it"}, Anonymous...)...)

	for _, hour := range []string{"alle 09:00", "alle 10:00"} {
		if !strings.Contains(r.Body, hour) {
			t.Errorf("%s is not in %s", hour, r.Body)
		}
	}
}
