package markedtext

import (
	"strings"
	"testing"
)

// written reads "Anna=a" as a name of the member a, "Anna=" as another person, and "Massimo!" as no name.
func written(notation string) (t Text) {
	for i, word := range strings.Fields(notation) {
		if i > 0 {
			t = t.addWords(" ")
		}
		word = strings.ReplaceAll(word, "_", " ")
		typed, owner, isName := strings.Cut(word, "=")
		typed, isDismissed := strings.CutSuffix(typed, "!")
		t = t.add(Run{Typed: typed, IsName: isName, People: strings.Fields(owner), NotAName: isDismissed})
	}
	return t
}

func notationOf(t Text) string {
	var notation strings.Builder
	for _, run := range t {
		switch typed := strings.ReplaceAll(run.Typed, " ", "_"); {
		case run.IsName:
			notation.WriteString(typed + "=" + strings.Join(run.People, ","))
		case run.NotAName:
			notation.WriteString(typed + "!")
		default:
			notation.WriteString(run.Typed)
		}
	}
	return notation.String()
}

// recorded hides the names of the members h and k from the room.
func recorded(notations ...string) (texts []Earlier) {
	isHidden := func(name Run) bool { return len(name.People) > 0 && strings.Contains("hk", name.People[0]) }
	for _, notation := range notations {
		texts = append(texts, Earlier{Text: written(notation), Shown: written(notation).Hide(isHidden).String()})
	}
	return texts
}

func TestCorrectKeepsTheMarksOfTheReplacedText(t *testing.T) {
	for _, c := range []struct {
		replaced    []string
		typed, want string
	}{
		{[]string{"Massimo! 50 euro a Olga=h"}, "Massimo 60 euro a […]", "Massimo! 60 euro a Olga=h"},
		{[]string{"Massimo! 50 euro a Beppe=b"}, "Oggi è la festa di Massimo e Beppe", "Oggi è la festa di Massimo e Beppe=b"},
		{[]string{"Presiede Olga=h scrive Ada=a"}, "Ha presieduto […]", "Ha presieduto Olga=h"},
		{[]string{"Olga=h"}, "Una gita al lago con […]", "Una gita al lago con Olga=h"},
		{[]string{"Ada=a cucina"}, "La regola […] resta come era", "La regola […] resta come era"},
		{[]string{"Olga=h porta il caffè", "Kira=k apre la sala"}, "[…] porta il tè", "Olga=h porta il tè"},
		{[]string{"Olga=h porta il caffè oggi"}, "porta il caffè […]", "porta il caffè Olga=h"},
		{[]string{"Ada=a e Olga=h cantano"}, "[…] cantano", "Olga=h cantano"},
		{[]string{"Con Ada=a Olga=h oggi"}, "Con Ada […] domani", "Con Ada=a Olga=h domani"},
		{[]string{"Con Olga=h Ada=a oggi"}, "Con […] Ada domani", "Con Olga=h Ada=a domani"},
		{[]string{"Il Massimo!"}, "Il Massimo di Massimo", "Il Massimo! di Massimo"},
		{[]string{"Zio_Gigi=l e Zio=z con Ivo"}, "Zio e Ivo con Zio Gigi", "Zio=z e Ivo con Zio_Gigi=l"},
		{[]string{"Viene Olga=h oggi."}, "Viene […]", "Viene Olga=h"},
		{[]string{"Ada=a canta e poi Ivo=i balla"}, "Oggi canta e poi […] suona", "Oggi canta e poi Ivo=i suona"},
		{[]string{"Il coro Giuseppe_Verdi! canta"}, "Il coro Giuseppe Verdi suona", "Il coro Giuseppe_Verdi! suona"},
		{[]string{"Olga=h , Kira=k cantano"}, "[…] cantano", "Olga=h cantano"},
		{[]string{"Olga=h chiama Kira=k a casa sua"}, "[…] chiama a casa sua […]", "Olga=h chiama a casa sua Kira=k"},
		{[]string{"Anna=a e Anna=b"}, "Anna e Anna oggi", "Anna=a e Anna=b oggi"},
		{[]string{"Anna=a e Anna=b"}, "Anna", "Anna=a"},
		{[]string{"La regola […] vale per Olga=h"}, "Una regola […] vale", "Una regola […] vale"},
		{[]string{"Olga=h torna", "Kira=k torna"}, "[…] torna", "Kira=k torna"},
		{[]string{"Oggi viene =gone"}, "Oggi viene.", "Oggi viene."},
	} {
		if got, _ := Correct(recorded(c.replaced...), Plain(c.typed)); notationOf(got) != c.want {
			t.Errorf("Correct(%q, %q) = %q, want %q", c.replaced, c.typed, notationOf(got), c.want)
		}
	}
}

func TestCorrect_SaysWhetherEachGapIsExplained(t *testing.T) {
	for _, c := range []struct {
		replaced []string
		typed    string
		want     bool
	}{
		{nil, "Una gita", false},
		{[]string{"Ada=a cucina"}, "Una gita", true},
		{[]string{"Ada=a cucina"}, "Una gita con […]", false},
		{[]string{"Olga=h cucina"}, "Una gita con […]", true},
	} {
		if _, got := Correct(recorded(c.replaced...), Plain(c.typed)); got != c.want {
			t.Errorf("Correct(%q, %q) is ok = %v, want %v", c.replaced, c.typed, got, c.want)
		}
	}
}

func TestCopyTakesMarksOnlyFromItsSource(t *testing.T) {
	for _, c := range []struct {
		sources     []string
		typed, want string
	}{
		{[]string{"Massimo! 50 euro"}, "Massimo 50 euro", "Massimo! 50 euro"},
		{[]string{"Massimo! 50 euro"}, "Massimo dà 50 euro", "Massimo dà 50 euro"},
		{[]string{"Massimo! 50 euro a Ada=a"}, "Massimo dà 50 euro a Ada", "Massimo dà 50 euro a Ada"},
		{[]string{"Massimo! 50 euro"}, "Massimo 50 euro […]", "Massimo 50 euro […]"},
		{[]string{"Ada=a torna", "Olga=h torna"}, "[…] torna", "Olga=h torna"},
		{[]string{"Incontro di marzo con Olga=h"}, "Incontro di aprile con […]", "Incontro di aprile con Olga=h"},
		{[]string{"Olga=h torna", "Kira=k torna"}, "[…] torna", "[…] torna"},
		{[]string{"Olga=h torna", "[…] torna"}, "[…] torna", "[…] torna"},
		{[]string{"Olga=h torna a casa", "[…] torna a casa"}, "[…] torna a piedi", "[…] torna a piedi"},
		{[]string{"Olga=h torna"}, "[…] o […] o […] resta", "[…] o […] o […] resta"},
		{[]string{"Olga=h torna"}, "La regola […] resta", "La regola […] resta"},
	} {
		if got, _ := Copy(recorded(c.sources...), Plain(c.typed)); notationOf(got) != c.want {
			t.Errorf("Copy(%q, %q) = %q, want %q", c.sources, c.typed, notationOf(got), c.want)
		}
	}
}

func TestADismissedFullNameStaysAName(t *testing.T) {
	names := NewNames([]Person{{ID: "n", Name: "Giuseppe Neri"}, {ID: "g", Name: "Giuseppe Verdi"}, {ID: "m", Name: "Massimo"}})
	for dismissed, want := range map[string]string{
		"Massimo! 50 euro a Verdi!":        "Massimo! 50 euro a Verdi!",
		"coro Giuseppe_Verdi!":             "coro Giuseppe_Verdi=",
		"coro Verdi! Giuseppe!":            "coro Verdi= Giuseppe=",
		"Giuseppe! , Verdi!":               "Giuseppe! , Verdi!",
		"Massimo! Giuseppe Verdi Massimo!": "Massimo! Giuseppe Verdi Massimo!",
	} {
		if got := notationOf(names.KeepFullNames(written(dismissed))); got != want {
			t.Errorf("KeepFullNames(%q) = %q, want %q", dismissed, got, want)
		}
	}
}

func TestOlderFileShowsOutsidersNoErasedName(t *testing.T) {
	const recorded = "Il Comune dà a […] una navetta"
	for corrected, want := range map[string]string{
		"Il Comune dà a Orsola Trevisan 2 navette": "Il Comune dà a […] 2 navette",
		"La Regione dà a […] una navetta":          "La Regione dà a […] una navetta",
	} {
		marked := MarkFillings(recorded, Plain(corrected))
		if got := marked.Hide(func(Run) bool { return true }).String(); got != want || marked.Typed() != corrected {
			t.Errorf("outsiders read %q and the group %q, want %q and %q", got, marked.Typed(), want, corrected)
		}
	}
}
