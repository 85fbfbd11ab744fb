package calendar

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	ics "github.com/arran4/golang-ical"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/internal/doctest"
)

func appointment(t *testing.T, title string, sequence uint64) []byte {
	t.Helper()
	v := doctest.Session(t)
	v.Session.Title, v.Sequence = title, sequence

	data, ok := Calendar(
		"dsm-esempio", v, "http://127.0.0.1:8420/w/dsm-esempio/s/csm-orari:2026-03-05",
		time.Date(2026, 3, 1, 8, 0, 0, 0, time.UTC),
	)
	if !ok {
		t.Fatal("no appointment")
	}

	return data
}

func TestAMeetingThatWasCalledOffStaysInCalendarsAsCancelled(t *testing.T) {
	t.Parallel()

	v := doctest.Session(t)
	v.Session.Phase = apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF
	own, _ := Calendar("dsm-esempio", v, "http://127.0.0.1:8420/", time.Now())
	public := Public(
		"it", "",
		DatedMeetings("dsm-esempio", &apiv1.InitiativeView{Sequence: 9, Sessions: []*apiv1.SessionSummary{v.Session}}),
		time.Now(),
	)

	for name, data := range map[string][]byte{"own": own, "public": public} {
		if text := string(data); !strings.Contains(text, "STATUS:CANCELLED\r\n") || !strings.Contains(text, "SEQUENCE:") {
			t.Errorf("%s: %s", name, text)
		}
	}

	if !strings.Contains(string(public), "SUMMARY:Annullato: Incontro: ") { // Outlook ignores the status
		t.Errorf("the title does not say that it is cancelled: %s", public)
	}
	if strings.Contains(string(appointment(t, "x", 1)), "STATUS") {
		t.Error("one that takes place is cancelled")
	}
}

func TestCalendarFileParses(t *testing.T) {
	t.Parallel()

	const title = "Terzo incontro; «è così», dice Ada\\Bruno – una riga che è abbastanza lunga per andare a capo due volte, perché ha più di centocinquanta ottetti in UTF-8, e più"
	calendar, err := ics.ParseCalendar(bytes.NewReader(appointment(t, title, 41)))
	if err != nil {
		t.Fatal(err)
	}

	if len(calendar.Events()) != 1 {
		t.Fatalf("%d events", len(calendar.Events()))
	}

	event := calendar.Events()[0]
	for property, want := range map[ics.ComponentProperty]string{
		ics.ComponentPropertyUniqueId: "csm-orari:2026-03-05@dsm-esempio.tavolo", ics.ComponentPropertySequence: "41",
		ics.ComponentPropertyDtStart: "20260305T150000Z", ics.ComponentPropertyDtEnd: "20260305T170000Z",
		ics.ComponentPropertySummary: title, ics.ComponentPropertyLocation: "Sala grande, via Roma 1",
	} {
		p := event.GetProperty(property)
		if p == nil {
			t.Errorf("%s is missing", property)
			continue
		}
		if got := ics.FromText(p.Value); got != want && p.Value != want {
			t.Errorf("%s is %q, want %q", property, p.Value, want)
		}
	}

	later, err := ics.ParseCalendar(bytes.NewReader(appointment(t, title, 42)))
	if err != nil {
		t.Fatal(err)
	}

	if later.Events()[0].Id() != event.Id() {
		t.Error("the same session has another UID later")
	}
}

// contentLine is the grammar of an unfolded line in RFC 5545, section 3.1.
var contentLine = regexp.MustCompile(
	`^[A-Z0-9-]+(;[A-Z0-9-]+=("[^"\x00-\x08\x0A-\x1F\x7F]*"|[^";:,\x00-\x08\x0A-\x1F\x7F]*))*:[^\x00-\x08\x0A-\x1F\x7F]*$`,
)

func TestCalendarFileFollowsRFC5545(t *testing.T) {
	t.Parallel()

	text := string(appointment(t, strings.Repeat("Perché è così – ", 20)+"\nfine", 1))
	if strings.Contains(strings.ReplaceAll(text, "\r\n", ""), "\n") ||
		strings.Contains(strings.ReplaceAll(text, "\r\n", ""), "\r") || !strings.HasSuffix(text, "\r\n") {
		t.Error("a line does not end with CR LF")
	}

	for _, line := range strings.Split(strings.TrimSuffix(text, "\r\n"), "\r\n") {
		if len(line) > 75 {
			t.Errorf("a line of %d octets: %q", len(line), line)
		}
		if !utf8.ValidString(line) {
			t.Errorf("a line is folded within a character: %q", line)
		}
	}

	for _, line := range strings.Split(strings.TrimSuffix(strings.ReplaceAll(text, "\r\n ", ""), "\r\n"), "\r\n") {
		if !contentLine.MatchString(line) {
			t.Errorf("not a content line: %q", line)
		}
	}

	doctest.WantTexts(t, "calendar", text,
		"BEGIN:VCALENDAR\r\n", "VERSION:2.0\r\n", "PRODID:", "DTSTAMP:20260301T080000Z\r\n", "END:VCALENDAR\r\n",
	)
}

func TestEmptyCalendarContainsATimeZone(t *testing.T) {
	t.Parallel()
	text := string(Public("it", "", nil, time.Now()))
	doctest.WantTexts(t, "calendar", text,
		"BEGIN:VTIMEZONE\r\nTZID:Etc/UTC\r\n", "BEGIN:STANDARD\r\n", "DTSTART:19700101T000000\r\n", "TZOFFSETFROM:+0000\r\n",
		"TZOFFSETTO:+0000\r\n", "END:VTIMEZONE\r\n",
	)
}

func TestCalendar_NeedsADate(t *testing.T) {
	t.Parallel()
	if _, ok := Calendar("w", &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "i:s"}}, "http://x/", time.Now()); ok {
		t.Error("it is")
	}

	view := doctest.Session(t)
	view.Session.StartsAt = timestamppb.New(time.Date(2026, 3, 5, 15, 0, 0, 0, time.UTC))
	if _, ok := Calendar("w", view, "http://x/", time.Now()); !ok {
		t.Error("with one it is not")
	}
}
