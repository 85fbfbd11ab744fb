package people_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Ada and Bruno find themes in the same two texts. Carla comes when both have finished.
func TestThemesArePrivateUntilBothHaveFinished(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	d := openDoor(t, dir)
	d.first()
	d.invite("link", takePart, "", 0)

	who := func(name string) string {
		must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: name}))
		return d.identify("token of " + name).Account
	}

	ada, bruno, carla := who("Ada"), who("Bruno"), who("Carla")

	send := func(account, text, theme string, finish bool) (*peoplev1.CodingResponse, error) {
		req := &peoplev1.CodingRequest{Account: account, Workspace: "dsm", Sample: "orari:q1:q2", Finish: finish}
		if text != "" {
			req.Put = &peoplev1.Coded{Decision: text, Role: "theme", Reason: theme}
		}
		return ask[peoplev1.CodingResponse](d, "theming", req)
	}

	assign := func(account, text, theme string, finish bool) *peoplev1.CodingResponse {
		t.Helper()
		return must[*peoplev1.CodingResponse](t)(send(account, text, theme, finish))
	}

	_, err := send(ada, "1", " \n", false)
	wantCode(t, err, "themes/missing")
	_, err = send(ada, "1", strings.Repeat("a", 81), false)
	wantCode(t, err, "themes/too-long")
	assign(ada, "1", " Solitudine\n", false)
	assign(ada, "2", "Trasporti", true)

	if b := assign(bruno, "1", "Solitudine", false); b.Finished != 1 || len(b.Compared) != 0 || len(b.Others) != 0 {
		t.Errorf("Bruno reads what Ada found: %v", b)
	}
	if a := assign(ada, "", "", false); len(a.Compared) != 0 || a.Own.Coded[0].Reason != "Solitudine" {
		t.Errorf("Ada reads %v", a)
	}

	b := assign(bruno, "2", "Orari", true)
	if b.Finished != 2 || len(b.Compared) != 2 {
		t.Errorf("both have finished: %v", b)
	}
	if c := assign(carla, "", "", false); len(c.Compared) != 2 {
		t.Errorf("the group reads %v", c)
	}

	_, err = send(carla, "1", "Altro", false)
	wantCode(t, err, "themes/done")
	_, err = send(ada, "1", "Altro", false)
	wantCode(t, err, "coding/finished")

	samples := must[*peoplev1.CodingsResponse](t)(ask[peoplev1.CodingsResponse](d, "codings", &peoplev1.CodingsRequest{
		Account: ada, Workspace: "dsm",
	}))
	if len(samples.Codings) != 0 {
		t.Errorf("themes appear among the judged decisions: %v", samples)
	}

	for _, file := range []string{"accounts.db", "accounts.db-wal"} {
		if data, err := os.ReadFile(filepath.Join(dir, file)); err == nil && strings.Contains(string(data), "Solitudine") {
			t.Errorf("%s holds a theme in clear", file)
		}
	}
}
