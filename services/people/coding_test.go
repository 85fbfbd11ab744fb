package people_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// code requests a person's coding of a sample, and adds put if it is not nil.
func (d *testService) code(account, sample string, put *peoplev1.Coded, finish bool) (*peoplev1.CodingResponse, error) {
	return ask[peoplev1.CodingResponse](d, "coding", &peoplev1.CodingRequest{Account: account, Workspace: "dsm", Sample: sample, Put: put, Finish: finish})
}

func TestCodingsArePrivateUntilBothHaveFinished(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	d := openDoor(t, dir)
	d.first()
	d.invite("link", takePart, "", 0)

	who := func(name string) string {
		must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: name}))
		return d.identify("token of " + name).Account
	}

	ada, bruno := who("Ada"), who("Bruno")
	one := &peoplev1.Coded{Decision: "orari:s:a", Role: "decisive", Reason: "Il voto poteva cambiare l'esito"}
	must[*peoplev1.CodingResponse](t)(d.code(ada, "n=1", one, false))
	must[*peoplev1.CodingResponse](t)(d.code(ada, "n=1", &peoplev1.Coded{Decision: "orari:s:a", Role: "none", Reason: "Ci ho ripensato"}, false))
	must[*peoplev1.CodingResponse](t)(d.code(bruno, "n=1", one, true))

	_, err := d.code(ada, "n=1", &peoplev1.Coded{Decision: "orari:s:b", Role: "none"}, false)
	wantCode(t, err, "coding/reason-missing")
	_, err = d.code(ada, "n=1", &peoplev1.Coded{Decision: "orari:s:b", Role: "none", Reason: strings.Repeat("a", 2001)}, false)
	wantCode(t, err, "coding/reason-too-long")
	_, err = d.code(ada, "n=1", &peoplev1.Coded{Decision: "orari:s:b", Role: "perhaps", Reason: "?"}, false)
	wantCode(t, err, "people/request-unreadable")

	if mine := must[*peoplev1.CodingResponse](t)(d.code(ada, "n=1", nil, false)); len(mine.Others) != 0 || len(mine.Own.Coded) != 1 || mine.Own.Coded[0].Reason != "Ci ho ripensato" {
		t.Errorf("before the end: %v", mine)
	}
	if other := must[*peoplev1.CodingResponse](t)(d.code(bruno, "n=1", nil, false)); len(other.Others) != 0 {
		t.Errorf("Bruno reads what Ada has not finished: %v", other)
	}
	if mine := must[*peoplev1.CodingResponse](t)(d.code(ada, "n=1", nil, true)); len(mine.Others) != 1 || mine.Others[0].Coded[0].Role != "decisive" {
		t.Errorf("after the end: %v", mine)
	}

	_, err = d.code(ada, "n=1", one, false)
	wantCode(t, err, "coding/finished")
	must[*peoplev1.CodingResponse](t)(d.code(ada, "n=1", nil, true))

	list := must[*peoplev1.CodingsResponse](t)(ask[peoplev1.CodingsResponse](d, "codings", &peoplev1.CodingsRequest{Account: ada, Workspace: "dsm"}))
	if len(list.Codings) != 1 || list.Codings[0].Done != 1 || list.Codings[0].FinishedAt == nil {
		t.Errorf("%v", list)
	}

	for _, file := range []string{"accounts.db", "accounts.db-wal"} {
		if data, err := os.ReadFile(filepath.Join(dir, file)); err == nil && (strings.Contains(string(data), "ripensato") || strings.Contains(string(data), "poteva cambiare")) {
			t.Errorf("%s holds a reason in clear", file)
		}
	}
}
