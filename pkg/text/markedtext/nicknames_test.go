package markedtext

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestRemember_TakesOnlyWhatLooksLikeAName(t *testing.T) {
	for name, test := range map[string]struct {
		nickname    string
		people      []string
		typed, want string
	}{
		"one word":                   {"Gigi", []string{"l"}, "Gigi e gigi", "Gigi=l e gigi"},
		"three letters":              {"Gio", []string{"l"}, "Gio ride", "Gio=l ride"},
		"two letters":                {"Gi", []string{"l"}, "Gi ride", "Gi ride"},
		"three words":                {"Zio Gigi Bello", []string{"l"}, "Zio Gigi Bello, Zio Gigi bello", "Zio_Gigi_Bello=l, Zio Gigi bello"},
		"four words":                 {"Zio Gigi Il Bello", []string{"l"}, "Zio Gigi Il Bello", "Zio Gigi Il Bello"},
		"a word without its capital": {"Capo cuoco", []string{"l"}, "Capo Cuoco", "Capo Cuoco"},
		"another member's name":      {"Ada", []string{"l"}, "Ada ride", "Ada=a ride"},
		"it begins with a name":      {"Ada Due", []string{"l"}, "Ada Due ride", "Ada_Due=l ride"},
		"it can mean two members":    {"Gigi", []string{"l", "a"}, "Gigi ride", "Gigi ride"},
		"its member is unknown":      {"Gigi", []string{"gone"}, "Gigi ride", "Gigi ride"},
		"it was erased":              {"", []string{"l"}, "Gigi ride", "Gigi ride"},
	} {
		names := NewNames([]Person{{ID: "l", Name: "Luigi"}, {ID: "a", Name: "Ada"}})
		names.Remember(Text{{Typed: test.nickname, IsName: true, People: test.people, NicknameFor: "01"}})
		if got := notationOf(names.Mark(Plain(test.typed))); got != test.want {
			t.Errorf("%s: Mark = %q, want %q", name, got, test.want)
		}
	}
}

func TestANicknameIsOutdatedWithItsName(t *testing.T) {
	names := NewNames([]Person{{ID: "l", Name: "Luigi", NameKey: "02"}})
	names.Remember(Text{
		{Typed: "Gigi", IsName: true, People: []string{"l"}, NicknameFor: "02"},
		{Typed: "Beppe", IsName: true, People: []string{"l"}, NicknameFor: "01"},
		{Typed: "Giuseppe", IsName: true, People: []string{"l"}},
	})

	got := map[string]bool{}
	for _, form := range names.Forms() {
		got[form.Text] = names.IsOutdated(form)
	}
	if d := cmp.Diff(map[string]bool{"Luigi": false, "Gigi": false, "Beppe": true}, got); d != "" {
		t.Errorf("outdated forms (-want +got):\n%s", d)
	}
}

func TestAnInitialTellsTwoNamesakesApart(t *testing.T) {
	names := NewNames([]Person{
		{ID: "r", Name: "Anna Rossi"}, {ID: "v", Name: "Anna Verdi"},
		{ID: "i", Name: "Ivo"}, {ID: "n", Name: "Ivo Neri"}, {ID: "o", Name: "Olga Bassi"},
	})
	names.AddInitials()

	if got, want := notationOf(names.Mark(Plain("Anna V., Ivo N. e Olga B."))), "Anna_V=v., Ivo_N=n. e Olga=o B."; got != want {
		t.Errorf("Mark = %q, want %q", got, want)
	}
}
