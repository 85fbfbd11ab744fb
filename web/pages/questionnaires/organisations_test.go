package questionnaires

import (
	"testing"

	"tavolo/pkg/formats/doc/doctest"
)

// An uploaded list is put into the form as text, and is split a second time from there.
func TestOrganisations_UploadKeepsCellsWhole(t *testing.T) {
	t.Parallel()

	for file, want := range map[string][]string{
		"DSM A, Umbria;\nDSM B, Lazio;":                     {"DSM A, Umbria", "DSM B, Lazio"},
		"\"\"\"Il Faro\"\"\";Umbria\n\"DSM; sede 2\";Lazio": {`"Il Faro"`, "DSM; sede 2"},
		"Nome;Comuni;Regione\nDSM A;a, b, c, d, e;Umbria":   {"DSM A"},
	} {
		text, err := ReadList([]byte(file))
		if err != nil {
			t.Fatal(err)
		}

		var names []string
		list, _ := readOrganisations("it", text)
		for _, organisation := range list {
			names = append(names, organisation.Name)
		}
		doctest.Want(t, file, names, want)
	}
}

func TestOrganisations_PastedFromAMac(t *testing.T) {
	t.Parallel()

	list, problems := readOrganisations("it", "\"DSM\nCitta\u0300\"\t9\tsi\u0300")
	if len(list) != 1 || list[0].Name != "DSM Città" || list[0].WithoutTerritory {
		t.Errorf("got %v, %q; want DSM Città with a territory", list, problems)
	}
}
