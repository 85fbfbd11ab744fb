package minutesdraft_test

import (
	"slices"
	"testing"
)

func TestApologies_AreReadOnlyWhereStated(t *testing.T) {
	t.Parallel()

	for _, text := range []string{
		"Presenti: Ada Riva\nAssenti giustificati: Pia Conti\nAssenti: Ugo Prato",
		"Presenti: Ada Riva\nAssenti non giustificati: Ugo Prato\nScusati: Pia Conti",
		"Presenti: Ada Riva\nAssenti: Pia Conti (giustificata), Ugo Prato (ingiustificato)",
		"Present: Ada Riva\nApologies: Pia Conti\nAbsent: Ugo Prato",
		"Nome\tPresente\nAda Riva\tP\nPia Conti\tAG\nUgo Prato\tA",
		"Nome\tPresente\tAssente\tAssente giustificato\nAda Riva\tx\t\t\nPia Conti\t\t\tx\nUgo Prato\t\tx\t",
		"Nome\t12/04/2025\t12/05/2025\nAda Riva\tP\tP\nPia Conti\tP\tAG\nUgo Prato\tAG\tA",
	} {
		var excused []string
		for _, person := range readText(t, text).People {
			if person.Excused {
				excused = append(excused, person.Name)
			}
		}
		if !slices.Equal(excused, []string{"Pia Conti"}) {
			t.Errorf("%q: got apologies of %q, want only Pia Conti's", text, excused)
		}
	}
}
