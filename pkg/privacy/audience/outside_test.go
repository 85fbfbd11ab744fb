package audience

import (
	"strings"
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/text/markedtext"
	"tavolo/pkg/text/placeholder"
)

func TestOutsidersGetNoPlaceThatOpensACall(t *testing.T) {
	t.Parallel()

	source := Source{Kind: aggregate.Session, Field: "place"}
	for place, isShown := range map[string]bool{
		"Sala blu": true, "V.le Roma 3/b, Osp.Civile/pad. 2": true,
		"https://meet.example/a?pwd=1": false, "Codice 4711 (Http://meet.example)": false,
		"meet.example.org/abc, codice 4711": false, "www.example.org 4711": false,
		"meet.example.cloud/abc": false, "EXAMPLE.ORG/J/1": false,
		"Zoom, ID 812 3456 7890, passcode 4471": false, "812 3456 7890": false, "81234567890": false,
		"meet.example.org, stanza girasole": false, "Online, PIN: 4471": false, "Online, codice girasole": false,
		"Parola d’ordine: girasole": false, "Su Zoom (4471)": false, "Meet abc-defg-hij": false,
		"Zoom, chiave d'accesso: Xy7Kp2": false, "Online, cod. Xy7Kp2": false, "abc-defg-hij": false, "t.me/comitato": false,
		"Videochiamata, stanza 4711": false, "Google Meet: abcdefghij": false, "Jitsi, stanza Lago": false,
		"Chiamare lo 02 12 34 56 78": false, "Numero 0432/55 21 11": false, "Via Roma 3, stanza 12": true,
		"Zoom, accesso con girasole27": false, "Skype live:mario_rossi": false, "Via Roma 3, accesso con rampa": true,
		"+39 02 1234 5678": false, "Tel. 333 12 34 567": false,
		"Via Tiburtina 1020 00156 Roma": true, "Via Roma 112-114 20100 Milano": true, "Via del Pin 3": true,
		"Via G.Verdi 3, codice postale 38122": true, "Su Zoom e in via Roma 3, 20100 Milano": false,
		"Parola d'accesso: ortensia": false, "Skype csm.nord": false, "Online (ortensia)": false, "Il PIN è 9020": false,
		"Info 06.68.35.21.14": false, "Sala 2 (0481/53421)": false, "347\u00a0123\u00a04567": false, "347 – 123 – 4567": false,
		"Info (0481) 53421": false, "347\u2011123\u20114567": false, "On line, ortensia": false, "Videoriunione ortensia": false,
		"A distanza (stanza Lago)": false, "GoogleMeet ortensia": false, "example.work/lago": false,
		"Via Verdi 34/36 - 20121 Milano": true,
		"Info (02) 64 44 21":             false, "Hangouts, ortensia": false,
		"Sala blu (chiave in portineria)": true, "Via Po 15, cod. postale 20121": true, "Sala Meeting, ore 09.30-12.30": true,
		"Sala 2, 12.03.2027, 15.00-17.30": true, "S.S. 16 km 101,500": true,
	} {
		want := ""
		if isShown {
			want = place
		}
		if got := (Audience{}).ShowOutside(markedtext.Plain(place), source, markedtext.NewNames(nil)); got != want {
			t.Errorf("ShowOutside(%q) = %q, want %q", place, got, want)
		}
	}
}

func TestPassagesAndOptionsLoseTitles(t *testing.T) {
	t.Parallel()

	members := markedtext.NewNames([]markedtext.Person{{ID: "luca", Name: "Luca Di Maio"}})
	for source, want := range map[Source]string{
		{Kind: aggregate.JointDocument, Field: "text"}:        "Le chiavi a […]",
		{Kind: aggregate.Decision, Field: "title", Option: 2}: "Le chiavi a candidate 2",
	} {
		shown := Audience{}.ShowOutside(markedtext.Plain("Le chiavi al dott. Di Maio"), source, members)
		if got := FinishPassage(shown); got != want {
			t.Errorf("%s: got %q, want %q", source.Kind, got, want)
		}
	}
}

func TestOutsidersReadNoMembersName(t *testing.T) {
	t.Parallel()

	members := markedtext.NewNames([]markedtext.Person{{ID: "ada", Name: "Ada"}, {ID: "verdi", Name: "Giuseppe Verdi"}})
	outsider, addressee := From(ForOutsiders(t.Context())), From(ForAddressee(t.Context()))
	wording, waiting := Source{Kind: aggregate.Decision, Field: "question"}, Source{Kind: aggregate.Decision, Field: "question", Waits: true}
	firstOption := Source{Kind: aggregate.Decision, Field: "title", Option: 1}
	plain := markedtext.Plain
	dismissed := func(typed string) markedtext.Text {
		return markedtext.Text{{Typed: "Coro "}, {Typed: typed, NotAName: true}}
	}

	for name, test := range map[string]struct {
		reader Audience
		source Source
		text   markedtext.Text
		want   string
	}{
		"a name without a mark":             {outsider, wording, plain("Ada apre la sala"), "[…] apre la sala"},
		"a marked name that no member has":  {outsider, wording, markedtext.Text{{Typed: "Con "}, {Typed: "Gigi", IsName: true}}, "Con […]"},
		"a word declared to be no name":     {outsider, wording, dismissed("Verdi"), "Coro Verdi"},
		"a full name declared to be none":   {outsider, wording, dismissed("Giuseppe Verdi"), "Coro […]"},
		"the field of a person's name":      {outsider, Source{Kind: aggregate.Initiative, Field: "name"}, plain("Olga"), ""},
		"an organisation's name":            {outsider, Source{Kind: aggregate.Questionnaire, Field: "name"}, plain("Il Faro"), "Il Faro"},
		"a web address outside a place":     {outsider, wording, plain("Vedi www.example.org"), "Vedi www.example.org"},
		"a wording before the close":        {outsider, waiting, plain("Ada apre la sala"), "[after the meeting]"},
		"the same, through a letter's link": {addressee, waiting, plain("Ada apre la sala"), "[…] apre la sala"},
		"an empty text waits for nothing":   {outsider, waiting, nil, ""},
		"an option that is a name":          {outsider, firstOption, plain("Ada"), "candidate 1"},
		"an option with two names":          {outsider, firstOption, plain("Ada e Verdi"), "candidate 1 e […]"},
		"an option without a name":          {outsider, firstOption, plain("Il lago"), "Il lago"},
	} {
		if got := test.reader.ShowOutside(test.text, test.source, members); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAMaskedPassageKeepsItsOffsets(t *testing.T) {
	t.Parallel()

	members := markedtext.NewNames([]markedtext.Person{{ID: "n", Name: "Nicolò"}})
	got := Audience{}.ShowOutside(markedtext.Plain("Oggi Nicolò parla"), Source{Kind: aggregate.JointDocument, Field: "text"}, members)
	if want := "Oggi " + strings.Repeat(mask, len("Nicolò")) + " parla"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyAnswersToCautionsConcernAllGroups(t *testing.T) {
	t.Parallel()

	for source, want := range map[Source]bool{
		{Kind: aggregate.Workspace, Field: "text"}:  true,
		{Kind: aggregate.Workspace, Field: "name"}:  false,
		{Kind: aggregate.Initiative, Field: "text"}: false,
	} {
		if got := ConcernsAllGroups(source.Kind, source.Field); got != want {
			t.Errorf("%s of a %s is searched for all members = %v, want %v", source.Field, source.Kind, got, want)
		}
	}
}

func TestAWithdrawnTextLeavesNoReason(t *testing.T) {
	t.Parallel()

	const note = "[withdrawn]"
	for field, want := range map[string]string{"question": note, "text": note, "title": note, "reason": "", "ratifier": "", "place": ""} {
		if got := InPlaceOfWithdrawn(field); got != want {
			t.Errorf("InPlaceOfWithdrawn(%s) = %q, want %q", field, got, want)
		}
	}
}

func TestHasGap_SeesBothTracesOfAName(t *testing.T) {
	t.Parallel()

	for shown, want := range map[string]bool{"Con […]": true, placeholder.Candidate(2): true, "Le candidate sono due…": false} {
		if got := HasGap(shown); got != want {
			t.Errorf("HasGap(%q) = %v, want %v", shown, got, want)
		}
	}
}
