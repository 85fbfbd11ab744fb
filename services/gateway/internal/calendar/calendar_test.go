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

	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func appointment(t *testing.T, title string, sequence uint64) []byte {
	t.Helper()
	view := doctest.Session(t)
	view.Session.Title, view.Sequence = title, sequence

	data, ok := Calendar(
		"dsm-esempio", view, "http://127.0.0.1:8420/w/dsm-esempio/s/csm-orari:2026-03-05",
		time.Date(2026, 3, 1, 8, 0, 0, 0, time.UTC),
	)
	if !ok {
		t.Fatal("Calendar of a session with a date: got none, want an appointment")
	}

	return data
}

func TestAMeetingThatWasCalledOffStaysInCalendarsAsCancelled(t *testing.T) {
	t.Parallel()

	view := doctest.Session(t)
	view.Session.Phase = apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF
	own, _ := Calendar("dsm-esempio", view, "http://127.0.0.1:8420/", testclock.Now())
	meeting := &apiv1.PublicMeeting{Session: view.Session.Id, StartsAt: view.Session.StartsAt, CalledOff: true}
	public := Public("it", "", []Meeting{{PublicMeeting: meeting, Workspace: "dsm-esempio"}}, testclock.Now())

	doctest.WantTexts(t, "own calendar", string(own), "STATUS:CANCELLED\r\n", "SEQUENCE:")
	doctest.WantTexts(t, "public calendar", string(public), "STATUS:CANCELLED\r\n", "SEQUENCE:",
		"SUMMARY:Annullato: Incontro: ") // Outlook ignores the status
	doctest.WantNoTexts(t, "a meeting that takes place", string(appointment(t, "x", 1)), "STATUS")
}

func TestPublicMeetingHasEndLinkAndPlace(t *testing.T) {
	t.Parallel()

	starts := timestamppb.New(time.Date(2026, 3, 5, 15, 0, 0, 0, time.UTC))
	public := Public("it", "", []Meeting{{
		PublicMeeting: &apiv1.PublicMeeting{Session: "orari:s", StartsAt: starts, Place: "Sala grande"},
		Workspace:     "dsm", Address: "https://example.org/public/dsm/orari",
	}}, testclock.Now())

	doctest.WantTexts(t, "public calendar", string(public),
		"DTEND:20260305T170000Z", "URL:https://example.org/public/dsm/orari", "LOCATION:Sala grande")
}

func TestPublicCalendarCountsAWaitUntilNow(t *testing.T) {
	t.Parallel()

	sentAt := time.Date(2026, 3, 5, 10, 0, 0, 0, time.UTC)
	request := Decision{GroupDecision: &apiv1.GroupDecision{Decision: &apiv1.DecisionSummary{Summary: &feedv1.Summary{
		Label: "waiting", Request: &feedv1.RequestSummary{SentAt: timestamppb.New(sentAt)},
	}}}}
	now := sentAt.AddDate(0, 0, 40)
	file := string(Public("en", "", nil, now, request))

	doctest.WantTexts(t, "calendar", strings.ReplaceAll(file, "\r\n ", ""), "has waited for 40 days")
	doctest.Want(t, "the calendar an hour later", string(Public("en", "", nil, now.Add(time.Hour), request)), file)
}

func TestCalendarFileParses(t *testing.T) {
	t.Parallel()

	const title = "Terzo incontro; «è così», dice Ada\\Bruno – una riga che è abbastanza lunga per andare a capo due volte, perché ha più di centocinquanta ottetti in UTF-8, e più"
	calendar, err := ics.ParseCalendar(bytes.NewReader(appointment(t, title, 41)))
	if err != nil {
		t.Fatal(err)
	}

	if len(calendar.Events()) != 1 {
		t.Fatalf("got %d events, want 1", len(calendar.Events()))
	}

	event := calendar.Events()[0]
	for property, want := range map[ics.ComponentProperty]string{
		ics.ComponentPropertyUniqueId: "csm-orari:2026-03-05@dsm-esempio.tavolo", ics.ComponentPropertySequence: "41",
		ics.ComponentPropertyDtStart: "20260305T150000Z", ics.ComponentPropertyDtEnd: "20260305T170000Z",
		ics.ComponentPropertySummary: title, ics.ComponentPropertyLocation: "Sala grande, via Roma 1",
	} {
		field := event.GetProperty(property)
		if field == nil {
			t.Errorf("%s is missing, want %q", property, want)
			continue
		}
		if got := ics.FromText(field.Value); got != want && field.Value != want {
			t.Errorf("%s is %q, want %q", property, field.Value, want)
		}
	}

	later, err := ics.ParseCalendar(bytes.NewReader(appointment(t, title, 42)))
	if err != nil {
		t.Fatal(err)
	}

	doctest.Want(t, "UID of the same session later", later.Events()[0].Id(), event.Id())
}

// contentLine is the grammar of an unfolded line in RFC 5545, section 3.1.
var contentLine = regexp.MustCompile(
	`^[A-Z0-9-]+(;[A-Z0-9-]+=("[^"\x00-\x08\x0A-\x1F\x7F]*"|[^";:,\x00-\x08\x0A-\x1F\x7F]*))*:[^\x00-\x08\x0A-\x1F\x7F]*$`,
)

func TestCalendarFileFollowsRFC5545(t *testing.T) {
	t.Parallel()

	text := string(appointment(t, strings.Repeat("Perché è così – ", 20)+"\nfine", 1))
	doctest.WantNoTexts(t, "calendar without its CR LF", strings.ReplaceAll(text, "\r\n", ""), "\n", "\r")
	doctest.Want(t, "the calendar ends with CR LF", strings.HasSuffix(text, "\r\n"), true)

	for line := range strings.SplitSeq(strings.TrimSuffix(text, "\r\n"), "\r\n") {
		if len(line) > 75 || !utf8.ValidString(line) {
			t.Errorf("got the line %q of %d octets, want at most 75 and whole characters", line, len(line))
		}
	}

	for line := range strings.SplitSeq(strings.TrimSuffix(strings.ReplaceAll(text, "\r\n ", ""), "\r\n"), "\r\n") {
		if !contentLine.MatchString(line) {
			t.Errorf("got %q, want a content line", line)
		}
	}

	doctest.WantTexts(t, "calendar", text,
		"BEGIN:VCALENDAR\r\n", "VERSION:2.0\r\n", "PRODID:", "DTSTAMP:20260301T080000Z\r\n", "END:VCALENDAR\r\n",
	)
}

func TestEmptyCalendarContainsATimeZone(t *testing.T) {
	t.Parallel()
	text := string(Public("it", "", nil, testclock.Now()))
	doctest.WantTexts(t, "calendar", text,
		"BEGIN:VTIMEZONE\r\nTZID:Etc/UTC\r\n", "BEGIN:STANDARD\r\n", "DTSTART:19700101T000000\r\n", "TZOFFSETFROM:+0000\r\n",
		"TZOFFSETTO:+0000\r\n", "END:VTIMEZONE\r\n",
	)
}

func TestCalendar_NeedsADate(t *testing.T) {
	t.Parallel()
	if _, ok := Calendar("w", &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "i:s"}}, "http://x/", testclock.Now()); ok {
		t.Error("Calendar of a session without a date: got an appointment, want none")
	}

	view := doctest.Session(t)
	view.Session.StartsAt = timestamppb.New(time.Date(2026, 3, 5, 15, 0, 0, 0, time.UTC))
	if _, ok := Calendar("w", view, "http://x/", testclock.Now()); !ok {
		t.Error("Calendar of a session with a date: got none, want an appointment")
	}
}

func TestASharedTaskIsInTheCalendarOfEachOfItsPeople(t *testing.T) {
	t.Parallel()

	group := &apiv1.InitiativeView{Tasks: []*apiv1.TaskView{
		{Number: 1, Text: "Book the hall", Due: "2026-03-20", Participant: "ada", Others: []string{"bruno"}},
		{Number: 2, Text: "Bring the cake", Due: "2026-03-20"},
	}}

	for participant, want := range map[string]int{"ada": 1, "bruno": 1, "carla": 0, "": 0} {
		file := Tasks("en", "dsm-esempio", participant, "http://127.0.0.1:8420/", group, testclock.Now())
		if got := bytes.Count(file, []byte("BEGIN:VEVENT")); got != want {
			t.Errorf("the calendar of %q has %d tasks, want %d", participant, got, want)
		}
	}
}
