package markedtext_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/text/markedtext"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// sealed stands in for the people service: a text is its own key and its own ciphertext.
func sealed(text string) decider.Words {
	return decider.Words{Sealed: &eventv1.Sealed{KeyId: []byte(text), Ciphertext: []byte(text)}}
}

func decrypt(words decider.Words) string { return string(words.Sealed.GetCiphertext()) }

type notebook struct {
	group   initiative.State
	meeting session.State
}

func newNotebook(names ...string) *notebook {
	b := &notebook{}
	for _, name := range names {
		b.join(name, time.Time{})
	}
	return b
}

func (b *notebook) join(name string, at time.Time) {
	id, _, _ := strings.Cut(strings.ToLower(name), " ")
	b.group.Members = append(b.group.Members, initiative.Member{Participant: id, Name: sealed(name), EnrolledAt: at})
}

func (b *notebook) write(runs ...*commandv1.TextRun) markedtext.Text {
	names := markedtext.NewNames(markedtext.Members(&b.group, &b.meeting, decrypt))
	text, edit := names.Mark(names.Accept(runs)), &commandv1.ParagraphEdit{Layout: &eventv1.ParagraphLayout{}}
	text.Fill(edit)

	p := session.Paragraph{Text: sealed(edit.Text.GetClear()), Layout: edit.Layout}
	for _, name := range edit.Names {
		p.Names = append(p.Names, session.NameInNotes{
			Participant: name.Participant, Name: sealed(name.Name.GetClear()), Positions: name.Positions, NicknameFor: name.NicknameFor,
		})
	}
	b.meeting.Notes = append(b.meeting.Notes, p)
	return text
}

func (b *notebook) notes() []markedtext.Note {
	return markedtext.OpenNotes(&b.group, &b.meeting, decrypt)
}

func (b *notebook) expect(t *testing.T, privacy markedtext.Privacy, want ...string) {
	t.Helper()
	var got []string
	for _, parts := range markedtext.ShowNotes(b.notes(), func(string) markedtext.Privacy { return privacy }) {
		got = append(got, parts.String())
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("notes (-want +got):\n%s", d)
	}
}

func words(text string) *commandv1.TextRun { return &commandv1.TextRun{Text: text} }

func nickname(text, participant string) *commandv1.TextRun {
	return &commandv1.TextRun{Text: text, Name: &commandv1.NameMark{Participants: []string{participant}, Nickname: true}}
}

func TestAParagraphSurvivesStoring(t *testing.T) {
	runs := rapid.Custom(func(t *rapid.T) *commandv1.TextRun {
		run := rapid.SampledFrom([]func() *commandv1.TextRun{
			func() *commandv1.TextRun { return words("è \"<b>\"\t👩‍🦽 ") },
			func() *commandv1.TextRun { return words(" Ada\uFFFC\uFDD0[1], ") },
			func() *commandv1.TextRun { return nickname("Gigi", "luigi") },
			func() *commandv1.TextRun { return nickname("", "erased") },
			func() *commandv1.TextRun { return &commandv1.TextRun{Text: " Ada ", NotAName: true} },
			func() *commandv1.TextRun { return &commandv1.TextRun{Text: "Neri", Name: &commandv1.NameMark{}} },
		}).Draw(t, "kind")()
		run.Bold, run.KeptOut = rapid.Bool().Draw(t, "bold"), rapid.Bool().Draw(t, "keptOut")
		run.Link = rapid.SampledFrom([]string{"", "https://example.org/?a=1&b=\"2\""}).Draw(t, "link")
		return run
	})
	rapid.Check(t, func(t *rapid.T) {
		b := newNotebook("Ada", "Luigi")
		want := b.write(rapid.SliceOfN(runs, 1, 8).Draw(t, "runs")...)
		if d := cmp.Diff(want, b.notes()[0].Stored); d != "" {
			t.Fatalf("after storing (-want +got):\n%s", d)
		}
	})
}

func TestOnlyWebAddressesBecomeLinks(t *testing.T) {
	for link, want := range map[string]string{
		"https://example.org/a": "https://example.org/a", "javascript:alert(1)": "", "//example.org": "", "http:///x": "",
	} {
		if got := markedtext.FromRuns([]*commandv1.TextRun{{Text: "qui", Link: link}})[0].Style.Link; got != want {
			t.Errorf("link %q became %q, want %q", link, got, want)
		}
	}
}

func TestALinkGoesWithTheNameInIt(t *testing.T) {
	const link = "https://example.org/ada"
	linked, gap := markedtext.Style{Link: link}, markedtext.Part{Gap: markedtext.Anonymous}
	adaRefuses := func(person string) markedtext.Privacy {
		return map[string]markedtext.Privacy{"ada": markedtext.Anonymous}[person]
	}
	erased := nickname("", "erased")
	erased.Link = link

	type runs = []*commandv1.TextRun
	for name, test := range map[string]struct {
		runs runs
		want markedtext.Parts
	}{
		"a name that is shown": {runs{{Text: "il sito di Ivo", Link: link}}, markedtext.Parts{{Text: "il sito di Ivo", Style: linked}}},
		"a hidden name":        {runs{{Text: "il sito di Ada", Link: link}}, markedtext.Parts{{Text: "il sito di "}, gap}},
		"one of each":          {runs{{Text: "Ada e Ivo", Link: link}}, markedtext.Parts{gap, {Text: " e Ivo"}}},
		"an erased name":       {runs{{Text: "il sito di ", Link: link}, erased}, markedtext.Parts{{Text: "il sito di "}, gap}},
		"a hidden name beside it": {
			runs{words("Ada cita "), {Text: "il sito", Link: link}}, markedtext.Parts{gap, {Text: " cita "}, {Text: "il sito", Style: linked}},
		},
	} {
		b := newNotebook("Ada", "Ivo")
		b.write(test.runs...)
		if d := cmp.Diff(test.want, markedtext.ShowNotes(b.notes(), adaRefuses)[0]); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}

func TestANicknameStandsForItsMemberUntilSheTakesAnotherName(t *testing.T) {
	b := newNotebook("Luigi", "Massimo")
	b.write(words("Gigi ride, e lui pure."))
	b.write(nickname("Gigi", "luigi"), words(" paga "), &commandv1.TextRun{Text: "Massimo", NotAName: true}, words(" 5."))
	b.write(nickname("Lui", "luigi"), words(" saluta."))
	b.write(words("Lui no."))

	b.expect(t, markedtext.Named, "Gigi ride, e lui pure.", "Gigi paga Massimo 5.", "Lui saluta.", "Lui no.")
	b.expect(t, markedtext.Anonymous, "[…] ride, e lui pure.", "[…] paga Massimo 5.", "[…] saluta.", "Lui no.")

	b.group.Members[0].Name = sealed("Gelso")
	b.expect(t, markedtext.Named, "Gelso ride, e lui pure.", "Gelso paga Massimo 5.", "Gelso saluta.", "Lui no.")
}

func TestANewcomerChangesApprovedNotesOnlyByHerFullName(t *testing.T) {
	approval := time.Date(2027, 3, 4, 0, 0, 0, 0, time.UTC)
	b := newNotebook()
	b.write(words("Piazza Rosa, con Paola e Rosa Neri."))
	b.meeting.Adoption = session.Adoption{At: approval.AddDate(0, 0, -7), RecordedAt: approval}
	b.join("Paola", approval.Add(-time.Hour))
	b.join("Rosa Neri", approval.Add(time.Hour))

	b.expect(t, markedtext.Anonymous, "Piazza Rosa, con […] e […].")
}

func TestTheListBelowADeletedParagraphStaysWithheld(t *testing.T) {
	b := newNotebook("Mino")
	b.write(words("- dorme poco"))
	deleted := session.Paragraph{Forgotten: true, Names: []session.NameInNotes{{Participant: "mino"}}}
	b.meeting.Notes = append([]session.Paragraph{deleted}, b.meeting.Notes...)

	b.expect(t, markedtext.Withheld, "", "[…]")
	b.expect(t, markedtext.Anonymous, "", "- dorme poco")

	b.meeting.Notes[0].Layout = &eventv1.ParagraphLayout{KeptOut: true}
	b.expect(t, markedtext.Named, "", "[…]")
}

func TestPlainTextHasBulletsAndNumbers(t *testing.T) {
	const bullet, number = eventv1.ParagraphKind_PARAGRAPH_KIND_BULLET, eventv1.ParagraphKind_PARAGRAPH_KIND_NUMBER
	var notes []markedtext.Note
	for _, layout := range []*eventv1.ParagraphLayout{
		{Kind: number, FirstNumber: 3}, {Kind: bullet, Depth: 1}, {Kind: number, KeptOut: true}, {Kind: number}, nil, {Kind: number},
	} {
		notes = append(notes, markedtext.Note{Layout: layout, Today: markedtext.Plain("x")})
	}

	got := markedtext.Bullets(notes, markedtext.ShowNotes(notes, minoIsNotQuoted))
	if d := cmp.Diff([]string{"3. ", "  - ", "", "4. ", "", "1. "}, got); d != "" {
		t.Errorf("Bullets (-want +got):\n%s", d)
	}
}

func TestAListKeepsItsStartWithoutItsFirstPoint(t *testing.T) {
	const number = eventv1.ParagraphKind_PARAGRAPH_KIND_NUMBER
	for isOfEarlierVersion, want := range map[bool]string{false: "5. 6. 9. 1. ", true: "1. 2. 9. 10. "} {
		var notes []markedtext.Note
		for _, layout := range []*eventv1.ParagraphLayout{
			{Kind: number, FirstNumber: 5, KeptOut: true}, {Kind: number, Depth: 1}, {Kind: number, KeptOut: true},
			{Kind: number}, {Kind: number}, {Kind: number, KeptOut: true}, {Kind: number, FirstNumber: 9},
			{Kind: number, FirstNumber: 1, KeptOut: true}, {Kind: number}, {Kind: number, KeptOut: true}, {Kind: number, Depth: 1},
		} {
			notes = append(notes, markedtext.Note{Layout: layout, Today: markedtext.Plain("x")})
		}
		meeting, shown := &session.State{}, markedtext.ShowNotes(notes, minoIsNotQuoted)
		meeting.Adoption.IsOfEarlierVersion = isOfEarlierVersion

		markedtext.CloseUp(meeting, notes, shown)
		if got := strings.Join(markedtext.Bullets(notes, shown), ""); got != want {
			t.Errorf("numbers, approved by an earlier version: %t = %q, want %q", isOfEarlierVersion, got, want)
		}
	}
}

func TestOnlyPlainNotesAreSearchedForSurnames(t *testing.T) {
	const typed = "Viene Enzo Trabucchi."
	b := newNotebook("Enzo")
	b.write(words(typed))
	b.meeting.Notes = append(b.meeting.Notes, session.Paragraph{Text: sealed(typed)})
	b.expect(t, markedtext.Anonymous, "Viene […] Trabucchi.", "Viene […].")

	b.meeting.Adoption.IsOfEarlierVersion = true
	b.expect(t, markedtext.Anonymous, "Viene […] Trabucchi.", "Viene […] Trabucchi.")
}

func TestASharedNameGoesWithEitherBearer(t *testing.T) {
	for bearer := range 2 {
		b := newNotebook("Rossi Anna", "Verdi Anna")
		b.write(words("Viene Anna."))
		b.meeting.Notes[0].Names[bearer].Name = decider.Words{}
		b.expect(t, markedtext.Named, "Viene […].")
	}
}

func TestAGapWithoutPeopleStaysAGap(t *testing.T) {
	b := newNotebook()
	b.write(words("Viene "), &commandv1.TextRun{Name: &commandv1.NameMark{}}, words("."))
	b.expect(t, markedtext.Named, "Viene […].")
}

func TestAnErasedMembersNameIsGoneAtOnce(t *testing.T) {
	b := newNotebook()
	b.record(&eventv1.InitiativeOpened{})
	b.record(&eventv1.ParticipantEnrolled{Participant: "ada", Name: sealed("Ada").Sealed})
	b.write(words("Viene Ada."))

	b.record(&eventv1.ParticipantForgotten{Participant: "ada"}) // the key is destroyed a moment later
	b.expect(t, markedtext.Named, "Viene […].")
}

func TestAPositionErasesANameInTheNotes(t *testing.T) {
	erased := []*peoplev1.NamePosition{{Word: 1, Words: 1, Erased: true}}
	b := newNotebook()
	b.meeting.Notes = []session.Paragraph{{Text: sealed(markedtext.ParagraphWithPositions("Viene Olga.", erased))}}
	b.expect(t, markedtext.Named, "Viene […].")
}

func TestPlainNotesCannotCarryMarks(t *testing.T) {
	const typed = "Ada\uFDD0" + `[{"n":3,"f":"d"}]` // with a layout, this would say that Ada is no name
	b := newNotebook("Ada")
	b.meeting.Notes = []session.Paragraph{{Text: sealed(typed)}}
	b.expect(t, markedtext.Anonymous, strings.Replace(typed, "Ada", "[…]", 1))
}

func TestNotesAreReadItemByItem(t *testing.T) {
	b := newNotebook("Mino")
	b.meeting.Notes = []session.Paragraph{
		{Item: "i1", Text: sealed("Piove.")}, {Item: "i2", Text: sealed("- il lago")},
		{Item: "i1", Text: sealed("Tolto."), Removed: true}, {Item: "i1", Text: sealed("Mino dice:")},
	}
	b.expect(t, markedtext.Withheld, "Piove.", "[…]", "- il lago")
}

func TestOnlyTextThatContinuesARefusalIsWithheld(t *testing.T) {
	for _, test := range []struct{ paragraphs, want []string }{
		{[]string{"Mino dorme poco;", "prende farmaci."}, []string{"[…]", "[…]"}},
		{[]string{"- Mino dorme poco,", "Piove."}, []string{"[…]", "Piove."}},
		{[]string{"- Mino dorme poco,", "- la sala"}, []string{"[…]", "- la sala"}},
	} {
		b := newNotebook("Mino")
		for _, typed := range test.paragraphs {
			b.write(words(typed))
		}
		b.expect(t, markedtext.Withheld, test.want...)
	}
}

func TestADeletedRefusalMayHaveContinued(t *testing.T) {
	b := newNotebook("Mino")
	b.meeting.Notes = []session.Paragraph{{Forgotten: true, Names: []session.NameInNotes{{Participant: "mino"}}}}
	b.write(words("e prende farmaci."))
	b.write(words("Piove."))
	b.expect(t, markedtext.Withheld, "", "[…]", "Piove.")
}

func TestWithNothingKeptOut_ChangesOnlyItsCopy(t *testing.T) {
	b := newNotebook()
	b.write(words("Piove "), &commandv1.TextRun{Text: "forte.", KeptOut: true})
	b.meeting.Notes[0].Layout.KeptOut = true
	note := b.notes()[0]

	shown := markedtext.ShowNotes([]markedtext.Note{note.WithNothingKeptOut()}, minoIsNotQuoted)
	if got, want := shown[0].String(), "Piove forte."; got != want {
		t.Errorf("with nothing kept out = %q, want %q", got, want)
	}
	if !note.Layout.KeptOut || !note.Today[1].Style.KeptOut {
		t.Errorf("the note itself has become %+v, want it kept out", note)
	}
}

func TestAColonAloneWithholdsNothing(t *testing.T) {
	b := newNotebook()
	b.write(&commandv1.TextRun{Text: "Spese", Bold: true}, words(":"))
	b.write(words("- la sala"))
	b.expect(t, markedtext.Named, "Spese:", "- la sala")
}

func TestNicknames_ComeFromParagraphsThatHaveOne(t *testing.T) {
	b := newNotebook("Luigi", "Ada")
	b.write(words("Ada ride."))
	b.write(nickname("Gigi", "luigi"), words(" paga."))

	if got, want := namesIn(markedtext.Nicknames(&b.group, &b.meeting, decrypt)), "Gigi=luigi"; got != want {
		t.Errorf("Nicknames = %q, want %q", got, want)
	}
}

func TestAWithheldPointJoinsNoOtherList(t *testing.T) {
	const bullet, number = eventv1.ParagraphKind_PARAGRAPH_KIND_BULLET, eventv1.ParagraphKind_PARAGRAPH_KIND_NUMBER
	type layout = eventv1.ParagraphLayout
	for name, next := range map[string]session.Paragraph{
		"after a blank line": {Layout: &layout{Kind: number, Depth: 1, BlankLines: 1}},
		"in the next item":   {Item: "next", Layout: &layout{Kind: number, Depth: 1}},
		"of another kind":    {Layout: &layout{Kind: bullet, Depth: 1}},
		"further out":        {Layout: &layout{Kind: number}},
	} {
		first := session.Paragraph{Layout: &layout{Kind: number, Depth: 1, FirstNumber: 5}}
		notes := []markedtext.Note{{Paragraph: first}, {Paragraph: next}}

		markedtext.CloseUp(&session.State{}, notes, []markedtext.Parts{{{Gap: markedtext.Withheld}}, {{Text: "x"}}})
		if got := notes[1].Layout.FirstNumber; got != 0 {
			t.Errorf("a list %s begins with %d, want its own start", name, got)
		}
	}
}

func TestCloseUp_ReachesTheLastPoint(t *testing.T) {
	b := newNotebook("Mino")
	b.meeting.Notes = []session.Paragraph{
		{Text: sealed("Mino esce.")}, {Text: sealed("Restano:")},
		{Text: sealed("Mino."), Layout: &eventv1.ParagraphLayout{Kind: eventv1.ParagraphKind_PARAGRAPH_KIND_NUMBER, FirstNumber: 5}},
		{Text: sealed("La sala."), Layout: &eventv1.ParagraphLayout{Kind: eventv1.ParagraphKind_PARAGRAPH_KIND_NUMBER}},
	}
	notes := b.notes()
	shown := markedtext.ShowNotes(notes, minoIsNotQuoted)

	markedtext.CloseUp(&b.meeting, notes, shown)
	if d := cmp.Diff([]string{"", "", "", "5. "}, markedtext.Bullets(notes, shown)); d != "" {
		t.Errorf("Bullets (-want +got):\n%s", d)
	}
}

func TestNumbersRestartAfterABlankLineOrItem(t *testing.T) {
	point := func(item string, blankLines uint32) markedtext.Note {
		layout := &eventv1.ParagraphLayout{Kind: eventv1.ParagraphKind_PARAGRAPH_KIND_NUMBER, BlankLines: blankLines}
		return markedtext.Note{Item: item, Layout: layout, Today: markedtext.Plain("x")}
	}
	deleted := point("i1", 0)
	deleted.Forgotten = true
	notes := []markedtext.Note{point("i0", 0), point("i1", 0), deleted, point("i1", 0), point("i1", 1)}

	got := markedtext.Bullets(notes, markedtext.ShowNotes(notes, minoIsNotQuoted))
	if d := cmp.Diff([]string{"1. ", "1. ", "", "2. ", "1. "}, got); d != "" {
		t.Errorf("Bullets (-want +got):\n%s", d)
	}
}

func TestARefusalEndsAtTheNextMembersName(t *testing.T) {
	b := newNotebook("Mino", "Ada")
	b.write(words("Mino dorme poco. Ada:"))
	b.write(words("- la sala"))

	shown := markedtext.ShowNotes(b.notes(), func(person string) markedtext.Privacy {
		return max(markedtext.Anonymous, minoIsNotQuoted(person))
	})
	if got := shown[0].String() + shown[1].String(); got != "[…] […]:- la sala" || shown[0].IsWithheld() {
		t.Errorf("got %q, wholly withheld: %t; want Ada's sentence and its list", got, shown[0].IsWithheld())
	}
}
