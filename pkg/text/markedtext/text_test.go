package markedtext

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestUnmark_LeavesTheOtherNamesMarked(t *testing.T) {
	isNotAda := func(name Run) bool { return name.Typed != "Ada" }
	if d := cmp.Diff(written("Ivo e Massimo! e Ada=a"), written("Ivo=i e Massimo! e Ada=a").Unmark(isNotAda), cmpopts.EquateEmpty()); d != "" {
		t.Errorf("Unmark (-want +got):\n%s", d)
	}
}

func TestAGapKeepsNothingOfItsName(t *testing.T) {
	text := Text{
		{Typed: "Il dott. "}, {Typed: "Gigi", IsName: true, People: []string{"l"}, NicknameFor: "01", Style: Style{Bold: true, Link: "https://example.org/gigi"}},
	}
	if d := cmp.Diff(Text{{IsName: true, Style: Style{Bold: true}}}, text.WithGaps(func(Run) bool { return true })); d != "" {
		t.Errorf("WithGaps (-want +got):\n%s", d)
	}
}

func TestANameThatBeginsASentenceStaysWhole(t *testing.T) {
	want := []Text{Plain("Piove. "), written("Anna_B._Rossi=a esce.")}
	if d := cmp.Diff(want, written("Piove. Anna_B._Rossi=a esce.").Sentences(), cmpopts.EquateEmpty()); d != "" {
		t.Errorf("Sentences (-want +got):\n%s", d)
	}
}

func TestAGapJudgesTheWordsBeforeIt(t *testing.T) {
	isHidden := func(name Run) bool { return name.Typed != "Ada" }
	for _, test := range []struct {
		text Text
		want string
	}{
		{written("Oggi parla Di =gone"), "Oggi parla […]"},
		{written("Piove. Di =gone si parla"), "Piove. Di […] si parla"},
		{written("Parla la Gallotti=g"), "Parla la […]"},
		{written("Parla la Dott.ssa_Gallotti=g"), "Parla […]"},
		{written("Parla la D’Orsi=o"), "Parla […]"},
		{written("Infermiere Bassi=b risponde"), "[…] risponde"},
		{written("Con Ada=a Bassi=b"), "Con Ada […]"},
		{Text{{Typed: "Dell", IsName: true}, {Typed: "’"}, {Typed: "Acqua", IsName: true}}, "[…]"},
		{Text{{Typed: "Con D"}, {Typed: "e ", Style: Style{Bold: true}}, {Typed: "Santis", IsName: true}}, "Con […]"},
	} {
		if got := test.text.Hide(isHidden).String(); got != test.want {
			t.Errorf("Hide(%q) = %q, want %q", test.text.Typed(), got, test.want)
		}
	}
}

func TestShownSurnameIsNoTitleOfTheNext(t *testing.T) {
	got := written("Con Dottore=a Bassi=b").Hide(func(name Run) bool { return name.Typed == "Bassi" }).String()
	if want := "Con Dottore […]"; got != want {
		t.Errorf("Hide = %q, want %q", got, want)
	}
}
