package audience_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/markedtext"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

type facts = []proto.Message

func agrees(participant, consent string) proto.Message {
	return &eventv1.ConsentStated{Participant: participant, Consent: consent, Given: true}
}

func refuses(participant, consent string) proto.Message {
	return &eventv1.ConsentStated{Participant: participant, Consent: consent}
}

func notAsked(participant, consent string) proto.Message {
	return &eventv1.ConsentStated{Participant: participant, Consent: consent, Unasked: true}
}

func erased(participant string) proto.Message {
	return &eventv1.ParticipantForgotten{Participant: participant}
}

// withTwoSeats is newGroup with a person who joined as "first" and again as "second", and then the later facts.
func withTwoSeats(later facts) *initiative.State {
	return newGroup(append(facts{
		&eventv1.ParticipantEnrolled{Participant: "first"}, &eventv1.ParticipantEnrolled{Participant: "second"},
		&eventv1.SeatsMerged{Participant: "second", Into: "first"},
	}, later...)...)
}

const nameConsent, wordsConsent = initiative.NameInMinutes, initiative.WordsInMinutes

func TestConsentsDecideNamesInRoomAndMinutes(t *testing.T) {
	const named, anonymous, withheld = markedtext.Named, markedtext.Anonymous, markedtext.Withheld
	withoutNames := &eventv1.PublicationSet{MinutesWithoutNames: new(true)}

	for name, test := range map[string]struct {
		facts         facts
		room, minutes markedtext.Privacy
	}{
		"allows name and words":            {facts{agrees("second", nameConsent), agrees("second", wordsConsent)}, named, named},
		"came from a minutes file":         {nil, named, named},
		"was not asked about her name":     {facts{notAsked("second", nameConsent)}, named, anonymous},
		"was not asked about her words":    {facts{notAsked("second", wordsConsent)}, named, anonymous},
		"refuses the name":                 {facts{refuses("second", nameConsent)}, anonymous, anonymous},
		"was erased":                       {facts{erased("second")}, anonymous, anonymous},
		"refuses to be quoted":             {facts{refuses("second", wordsConsent)}, withheld, withheld},
		"refused, and was erased since":    {facts{refuses("second", wordsConsent), erased("second")}, withheld, withheld},
		"refuses under her first seat":     {facts{agrees("second", wordsConsent), refuses("first", wordsConsent)}, withheld, withheld},
		"the group's minutes have no name": {facts{withoutNames}, named, anonymous},
	} {
		group := withTwoSeats(test.facts)
		for place, want := range map[audience.Place]markedtext.Privacy{
			audience.Room: test.room, audience.Minutes: test.minutes, audience.MinutesFile: test.minutes, audience.OwnData: test.minutes,
		} {
			if got := place.Privacy(group)("second"); got != want {
				t.Errorf("%s: privacy in %s = %d, want %d", name, place, got, want)
			}
		}
	}
}

func TestOnlyAnErasureLeavesAMark(t *testing.T) {
	group, ofErased := newGroup(erased("allows")), decider.Words{Of: "allows"}
	onPage := func(place audience.Place) audience.Audience {
		return audience.From(audience.In(audience.ForMembers(audience.WithErasureMarks(t.Context()), csm), place))
	}

	for name, test := range map[string]struct {
		reader audience.Audience
		text   decider.Words
		group  *initiative.State
		want   string
	}{
		"on the group's pages":          {onPage(audience.Room), ofErased, group, "[erased]"},
		"in the minutes":                {onPage(audience.Minutes), ofErased, group, "[erased]"},
		"in the API":                    {readerIn(audience.Room), ofErased, group, ""},
		"in a minutes file":             {onPage(audience.MinutesFile), ofErased, group, ""},
		"in a person's download":        {onPage(audience.OwnData), ofErased, group, ""},
		"for outsiders":                 {onPage(audience.Outside), ofErased, group, ""},
		"a refusal leaves no trace":     {onPage(audience.Room), decider.Words{Of: "no-words"}, group, ""},
		"nor does a hidden text":        {onPage(audience.Room), decider.Words{Of: "allows", Hidden: true}, group, ""},
		"nor one whose group is unread": {onPage(audience.Room), ofErased, nil, ""},
	} {
		if got := test.reader.InPlaceOfWithheld(test.text, test.group); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestShowInside_AppliesConsentsUnderEachRule(t *testing.T) {
	for name, test := range map[string]struct {
		place audience.Place
		rule  audience.Rule
		want  string
	}{
		"a passage keeps its length":     {audience.Minutes, audience.AsPassage, "Ada, \xff\xff\xff, \xff\xff\xff\xff"},
		"a place in a person's download": {audience.OwnData, audience.AsPlace, "Ada, […], […]"},
	} {
		if got := readerIn(test.place).ShowInside(newGroup())(marked("Ada, Ivo, Mino"), test.rule); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAWriterGetsNoOwnerOfHiddenNames(t *testing.T) {
	written := func() markedtext.Text {
		return markedtext.Text{{Typed: "Gigi", IsName: true, People: []string{"second"}}}.Append(marked(", Mino e il dott. […]"))
	}

	text := written()
	want := markedtext.Text{{Typed: "Gigi", IsName: true, People: []string{"first"}}, {Typed: ", "}, {IsName: true}, {Typed: " e […]"}}
	if d := cmp.Diff(want, audience.Room.WithVisibleNames(withTwoSeats(nil), text)); d != "" {
		t.Errorf("WithVisibleNames (-want +got):\n%s", d)
	}
	if d := cmp.Diff(written(), text); d != "" {
		t.Errorf("the caller's text has changed (-want +got):\n%s", d)
	}
}

func TestNotesStayInsideAndFollowThePlace(t *testing.T) {
	asInRoom, asInMinutes := []string{"Ada, Ivo e […].", "[…]"}, []string{"Ada, […] e […].", "[…]"}
	neighbour := audience.From(audience.ForMembers(t.Context(), audience.Group{Workspace: "dsm", Initiative: "casa"}))

	for name, test := range map[string]struct {
		reader audience.Audience
		phase  session.Phase
		want   []string
	}{
		"the room, during the meeting":    {readerIn(audience.Room), session.Open, asInRoom},
		"the room, after it":              {readerIn(audience.Room), session.Closed, asInMinutes},
		"the minutes, during the meeting": {readerIn(audience.Minutes), session.Open, asInMinutes},
		"the program":                     {readerIn(audience.Program), session.Closed, []string{"Ada, Ivo e Mino.", "Paola sta male."}},
		"a member of another group":       {neighbour, session.Closed, nil},
		"a report":                        {readerIn(audience.ReportData), session.Closed, nil},
	} {
		meeting := &session.State{Phase: test.phase, Notes: []session.Paragraph{
			{Text: decider.Words{Sealed: sealed("Ada, Ivo e Mino.")}}, {Text: decider.Words{Sealed: sealed("Paola sta male.")}},
		}}

		var got []string
		for _, note := range test.reader.Notes(csm, newGroup(), meeting, decrypt) {
			got = append(got, note.Parts.String())
		}
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestARefusedPointLeavesNoTraceInNumbers(t *testing.T) {
	point := func(id, typed string, firstNumber uint32) session.Paragraph {
		layout := &eventv1.ParagraphLayout{Kind: eventv1.ParagraphKind_PARAGRAPH_KIND_NUMBER, FirstNumber: firstNumber}
		return session.Paragraph{ID: id, Text: decider.Words{Sealed: sealed(typed)}, Layout: layout}
	}
	meeting := &session.State{Notes: []session.Paragraph{point("refused", "Paola sta male.", 5), point("next", "Piove.", 0)}}

	next := readerIn(audience.Room).Notes(csm, newGroup(), meeting, decrypt)[1]
	if next.ID != "next" || next.Layout.FirstNumber != 5 {
		t.Errorf("the second note is %q with the number %d, want next with 5", next.ID, next.Layout.FirstNumber)
	}
}
