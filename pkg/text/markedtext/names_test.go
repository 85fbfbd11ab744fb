package markedtext

import (
	"testing"
	"time"
)

func TestMark_FindsEachWordOfADisplayedName(t *testing.T) {
	for name, test := range map[string]struct{ member, typed, want string }{
		"a name that begins with an initial":    {"G. Rossi", "Viene Rossi", "Viene Rossi=m"},
		"a single letter is no name":            {"A", "A domani", "A domani"},
		"two letters need their capital":        {"Li", "Li li porta", "Li=m li porta"},
		"a short everyday word is no name":      {"Su Chen", "Su e Chen", "Su e Chen=m"},
		"a name that was entered in lower case": {"mario rossi", "Rossi ha i guanti rossi", "Rossi=m ha i guanti rossi"},
		"only its first word is in lower case":  {"mario Rossi", "viene mario", "viene mario=m"},
		"a description in a displayed name":     {"Anna cucina", "Anna va in Cucina", "Anna=m va in Cucina"},
		"a title in a displayed name":           {"Dottor Bassi", "Dottor Neri e Bassi", "Dottor Neri e Bassi=m"},
		"a description as the whole name":       {"Mamma", "Mamma e la mamma di lui", "Mamma=m e la mamma di lui"},
		"an accent on another letter":           {"Marìa", "Marià e Marìa", "Marià=m e Marìa=m"},
		"a name without a letter":               {"?", "Chi viene?", "Chi viene?"},
		"a word that her name has twice":        {"Gianni Gianni", "viene gianni", "viene gianni=m"},
	} {
		if got := notationOf(NewNames([]Person{{ID: "m", Name: test.member}}).Mark(Plain(test.typed))); got != test.want {
			t.Errorf("%s: Mark = %q, want %q", name, got, test.want)
		}
	}
}

func TestMark_FindsEverySpelling(t *testing.T) {
	for _, test := range []struct{ member, typed, want string }{
		{"GIOSUE CALABRO", "Con Giosuè Calabrò, e Calabrò", "Con Giosuè_Calabrò=m, e Calabrò=m"},
		{"NICOLO' ROSSI", "Nicolò Rossi e nicolò", "Nicolò_Rossi=m e nicolò=m"},
		{"Nicolò Rossi", "nicolo' rossi e Nicolo’.", "nicolo'_rossi=m e Nicolo’=m."},
		{"JAN WALEK", "Lo dice Wałek", "Lo dice Wałek=m"},
		{"Søren Weiß", "Soren Weiss", "Soren_Weiss=m"},
		{"Sara Neri", "Sarà aperto, dice Sára", "Sarà aperto, dice Sára=m"},
		{"Sara Neri", "Viene Sarà Neri", "Viene Sarà_Neri=m"},
		{"IVO PERO", "Però viene il sig. Però", "Però viene il sig. Però=m"},
		{"IVO PERO'", "Viene Però", "Viene Però=m"},
		{"Wei Hu", "La signora Hu, la dott.ssa HU e Hu", "La signora Hu=m, la dott.ssa HU=m e Hu=m"},
		{"Wei Li", "Li saluta Li Wei", "Li saluta Li_Wei=m"},
		{"RITA DALESSIO", "Rita D'Alessio, e D’Alessio", "Rita_D'Alessio=m, e D’Alessio=m"},
		{"Rita D'Alessio", "RITA DALESSIO, e Dalessio", "RITA_DALESSIO=m, e Dalessio=m"},
		{"Ivo Deluca", "Viene De Luca, con Luca", "Viene De_Luca=m, con Luca"},
		{"Dora Neri", "D'ora in poi", "D'ora in poi"},
		{"Ivo Da Re", "Dare una sala", "Dare una sala"},
		{"Jürgen Müller", "Juergen Mueller, e Muller", "Juergen=m Mueller=m, e Muller=m"},
		{"HANS MUELLER", "Hans Müller, e Mu\u0308ller", "Hans_Müller=m, e Mu\u0308ller=m"},
		{"Noemi Neri", "Nomi e cognomi", "Nomi e cognomi"},
		{"Wei Hu", "Viene Hu Wei", "Viene Hu=m Wei=m"},
		{"Hu Wei", "Viene Wei Hu", "Viene Wei=m Hu=m"},
		{"Li Na", "Li vede la signora Li, e il dottore li saluta", "Li vede la signora Li=m, e il dottore li saluta"},
		{"Anna Papa", "Il Papa e la signora Papa", "Il Papa e la signora Papa=m"},
		{"Anna De Luca", "La signora De Rossi", "La signora De Rossi"},
		{"Dott.ssa Bassi", "La dott.Ssa Neri", "La dott.Ssa Neri"},
	} {
		if got := notationOf(NewNames([]Person{{ID: "m", Name: test.member}}).Mark(Plain(test.typed))); got != test.want {
			t.Errorf("member %s: Mark = %q, want %q", test.member, got, test.want)
		}
	}
}

func TestMark_FindsANameInAnAddress(t *testing.T) {
	names := NewNames([]Person{{ID: "r", Name: "Rita Neri"}, {ID: "c", Name: "Chiara Costa"}, {ID: "i", Name: "Ivo De Luca"}})
	for typed, want := range map[string]string{
		"Scrivere a rita.neri@example.org":  "Scrivere a […].[…]@example.org",
		"r.neri75@example.org":              "r.[…]@example.org",
		"pulizia.costa@example.org":         "pulizia.costa@example.org",
		"costa.sud@example.org":             "costa.sud@example.org",
		"ritaneri@example.org":              "[…]@example.org",
		"delucaivo@example.org":             "[…]@example.org",
		"example.org/costa_chiara":          "example.org/[…]_[…]",
		"info@example.org ha i guanti neri": "info@example.org ha i guanti neri",
		"example.org/gatti-neri costa poco": "example.org/gatti-neri costa poco",
		"La regola è chiara. Quanto costa?": "La regola è chiara. Quanto costa?",
	} {
		if got := names.Mark(Plain(typed)).Hide(func(Run) bool { return true }).String(); got != want {
			t.Errorf("outsiders read %q, want %q", got, want)
		}
	}
}

func TestAFormerNameInAnAddressBecomesAGap(t *testing.T) {
	text := NewNames([]Person{{ID: "r", Name: "Rita Neri"}}).Mark(Plain("Neri legge rita.neri@example.org"))

	got := NewNames([]Person{{ID: "r", Name: "Rita Verdi"}}).WithNewNames(text).Typed()
	if want := "Rita Verdi legge rita.[…]@example.org"; got != want {
		t.Errorf("the group reads %q, want %q", got, want)
	}
}

func TestInAddress_FindsAFullNameInAnyOrder(t *testing.T) {
	names := NewNames([]Person{{ID: "r", Name: "Rita Müller"}, {ID: "a", Name: "Ada"}})
	for path, want := range map[string]bool{
		"rita.muller": true, "mueller_rita": true, "in/RitaMuller": true, "rita.muller75": true,
		"rita%20muller?quota=100%": true, "rita-m%C3%BCller": true,
		"muller": false, "margherita-muller": false, "rita-mullerova": false, "ada": false,
	} {
		if got := len(names.inAddress("https://example.org/"+path)) > 0; got != want {
			t.Errorf("%s names a member: %v, want %v", path, got, want)
		}
	}
}

func TestAnotherSpellingIsNoFormerName(t *testing.T) {
	const typed = "Viene Mueller con Rita D'Alessio (dalessio75@example.org, hansmuller@example.org)."
	names := NewNames([]Person{{ID: "h", Name: "Hans Müller"}, {ID: "r", Name: "RITA DALESSIO"}})
	if got := names.Update(Plain(typed)).Typed(); got != typed {
		t.Errorf("the group reads %q, want %q", got, typed)
	}
}

func TestAShortNameIsNoFormerName(t *testing.T) {
	text := Text{{Typed: "La signora "}, {Typed: "Li", IsName: true, LacksOwner: true}}
	if got := NewNames([]Person{{ID: "m", Name: "Wei Li"}}).WithoutFormerNames(text, "").Typed(); got != text.Typed() {
		t.Errorf("the group reads %q, want %q", got, text.Typed())
	}
}

func TestASharedNameMeansItsNearestBearers(t *testing.T) {
	names := NewNames([]Person{
		{ID: "left", Name: "Anna Verdi", Distance: 2}, {ID: "a", Name: "Anna Rossi"}, {ID: "away", Name: "Anna Neri", Distance: 1},
		{ID: "b", Name: "Anna Bassi"},
	})
	if got, want := notationOf(names.Mark(Plain("Anna e Verdi"))), "Anna=a,b e Verdi=left"; got != want {
		t.Errorf("Mark = %q, want %q", got, want)
	}
}

func TestAFirstNameNeedsNoCapitalAsSurname(t *testing.T) {
	first, last := Person{ID: "a", Name: "Luca Bassi"}, Person{ID: "b", Name: "Ivo Luca"}
	for want, people := range map[string][]Person{"con luca=a,b": {first, last}, "con luca=b,a": {last, first}} {
		if got := notationOf(NewNames(people).Mark(Plain("con luca"))); got != want {
			t.Errorf("Mark = %q, want %q", got, want)
		}
	}
}

func TestAnAccentIsFoundBesideANamesakeWithout(t *testing.T) {
	names := NewNames([]Person{{ID: "a", Name: "Nicolo"}, {ID: "b", Name: "Nicolò"}})
	if got, want := notationOf(names.Mark(Plain("Viene Nicolò"))), "Viene Nicolò=a,b"; got != want {
		t.Errorf("Mark = %q, want %q", got, want)
	}
}

func TestApprovedAt_KnowsNewcomersOnlyInFull(t *testing.T) {
	approval := time.Date(2027, 3, 4, 0, 0, 0, 0, time.UTC)
	names := NewNames([]Person{
		{ID: "p", Name: "Paola", enrolledAt: approval}, {ID: "r", Name: "Rosa Neri", enrolledAt: approval.Add(time.Second)},
	})

	got := notationOf(names.ApprovedAt(approval).Mark(Plain("Piazza Rosa, con Paola e Rosa Neri")))
	if want := "Piazza Rosa, con Paola=p e Rosa_Neri=r"; got != want {
		t.Errorf("Mark = %q, want %q", got, want)
	}
}

func TestWithNewNames_ReplacesOnlyWhatIsOutdated(t *testing.T) {
	names := NewNames([]Person{{ID: "m", Name: "Gelso Neri", NameKey: "02"}, {ID: "other", Name: "Luigi"}})
	marked := func(typed, nicknameFor string, people ...string) Run {
		return Run{Typed: typed, IsName: true, People: people, NicknameFor: nicknameFor}
	}

	for name, test := range map[string]struct {
		run  Run
		want string
	}{
		"her former name":                  {marked("Luigi", "", "m"), "Gelso Neri"},
		"a word of her present name":       {marked("neri", "", "m"), "neri"},
		"a part of such a word":            {marked("Ner", "", "m"), "Gelso Neri"},
		"a nickname for her present name":  {marked("Gigi", "02", "m"), "Gigi"},
		"a nickname for her former name":   {marked("Gigi", "01", "m"), "Gelso Neri"},
		"a nickname outside the notes":     {marked("Gigi", anyName, "m"), "Gigi"},
		"a name that a namesake still has": {marked("Luigi", "", "m", "other"), "Luigi"},
		"an erased name stays erased":      {marked("", "", "m"), "[…]"},
		"a member who is not known":        {marked("Olga", "", "unknown"), "Olga"},
		"a person who is no member":        {marked("Olga", ""), "Olga"},
	} {
		text := Text{test.run}
		if got := names.WithNewNames(text).Typed(); got != test.want {
			t.Errorf("%s reads %q, want %q", name, got, test.want)
		}
		if text[0].Typed != test.run.Typed {
			t.Errorf("%s: the caller's text has changed to %q", name, text.Typed())
		}
	}
}

func TestAMarkTakesInOnlyItsOwnParticle(t *testing.T) {
	names := NewNames([]Person{{ID: "luca", Name: "Luca Di Maio"}, {ID: "ada", Name: "Ada Maio"}, {ID: "ali", Name: "Omar ben Ali"}, {ID: "cruz", Name: "Ana de la Cruz"}})
	for marked, want := range map[string]string{
		"Di Maio=luca chiede":      "Di_Maio=luca chiede",
		"Piove. Di Maio=luca esce": "Piove. Di_Maio=luca esce",
		"di Maio=luca":             "di_Maio=luca",
		"Ada=ada di Maio=luca":     "Ada=ada di Maio=luca",
		"con ben Ali=ali":          "con ben_Ali=ali",
		"con de la Cruz=cruz":      "con de_la_Cruz=cruz",
		"Di Maio= chiede":          "Di_Maio= chiede",
		"Di Maio=ada si parla":     "Di Maio=ada si parla",
		"l'idea di Maio=luca":      "l'idea di Maio=luca",
		"Di =luca si parla":        "Di =luca si parla",
	} {
		if got := notationOf(names.WithParticles(written(marked))); got != want {
			t.Errorf("WithParticles(%q) = %q, want %q", marked, got, want)
		}
	}
}

func TestAParticleThatIsKeptOutStaysOut(t *testing.T) {
	text := Text{{Typed: "De ", Style: Style{KeptOut: true}}, {Typed: "Santis", IsName: true, People: []string{"s"}}}

	shown := NewNames([]Person{{ID: "s", Name: "Ivo De Santis"}}).WithParticles(text).Show(func(string) Privacy { return Named })
	if got, want := shown.String(), "[…] Santis"; got != want {
		t.Errorf("Show = %q, want %q", got, want)
	}
}

func TestWithSurnames_WidensOnlyMembersNames(t *testing.T) {
	names := NewNames([]Person{{ID: "e", Name: "Enzo"}})
	for name, test := range map[string]struct{ marked, want string }{
		"a person who is no member":          {"con Olga= Trabucchi", "con Olga= Trabucchi"},
		"a surname after it, so none before": {"con Trabucchi Enzo=e Rossi", "con Trabucchi Enzo_Rossi=e"},
		"a full name needs none before it":   {"con Trabucchi Enzo_Rossi=e", "con Trabucchi Enzo_Rossi=e"},
		"an erased name takes it along":      {"con =e Trabucchi oggi", "con =e oggi"},
		"the next sentence is no surname":    {"con Enzo=e Rossi. Bianchi tace", "con Enzo_Rossi=e. Bianchi tace"},
		"an elided word is no initial":       {"Enzo=e L'ha detto", "Enzo=e L'ha detto"},
		"an initial without its stop":        {"Enzo=e T ride", "Enzo_T=e ride"},
		"an initial before the name":         {"T. Enzo=e ride", "T._Enzo=e ride"},
		"a sentence after an initial":        {"con Enzo=e T. Piove", "con Enzo_T=e. Piove"},
		"any capital within a sentence":      {"parla con Trabucco Enzo=e oggi", "parla con Trabucco_Enzo=e oggi"},
		"a word with a digit":                {"con Enzo=e Aula3", "con Enzo=e Aula3"},
		"only an initial takes its stop":     {"con Enzo=e Rossi. (oggi)", "con Enzo_Rossi=e. (oggi)"},
		"a word declared to be no name":      {"con Enzo=e Trabucchi!", "con Enzo=e Trabucchi!"},
	} {
		if got := notationOf(names.WithSurnames(written(test.marked))); got != test.want {
			t.Errorf("%s: WithSurnames = %q, want %q", name, got, test.want)
		}
	}
}

func TestMark_FindsOverlappingFullNames(t *testing.T) {
	names := NewNames([]Person{{ID: "r", Name: "Rosa Maria"}, {ID: "m", Name: "Maria Conti Bassi"}})

	const want = "viene rosa_maria=r conti_bassi=m"
	if got := notationOf(names.Mark(Plain("viene rosa maria conti bassi"))); got != want {
		t.Errorf("Mark = %q, want %q", got, want)
	}
}
