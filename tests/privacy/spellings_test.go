package privacy

import "testing"

func TestNoSpellingOfANameIsPublished(t *testing.T) {
	t.Parallel()
	r := openWordingRecord(t, "Riunione", "Notizie")
	for _, name := range []string{"GIOSUE CALABRO", "Nicolò Re", "JAN WALEK", "Wei Hu", "Sara Neri", "RITA DALESSIO", "Hans Müller"} {
		r.operator.AddByName(name, "user")
	}

	r.operator.SendAll(
		agreeOn(firstOutcome, "Sarà aperto. Vengono Giosuè Calabrò, Nicolo' e Wałek. La signora Hu cucina. "+
			"Hu saluta D'Alessio e Mueller"), closeWordingSession)
	r.awaitPublished("Sarà aperto. Vengono […], […] e […]. […] cucina. […] saluta […] e […]")
}
