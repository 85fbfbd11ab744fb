package backups

import (
	"testing"
	"time"

	"tavolo/cmd/tavolo/backups/inventory"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/erasurelist"
)

func TestDrill_FailsForEveryGapWithoutExcuse(t *testing.T) {
	began := time.Date(2027, 3, 2, 2, 30, 0, 0, time.UTC)
	list := listOf(t, erasurelist.Entry{Keys: [][]byte{[]byte("listed")}}, erasurelist.Withdrawal(erasurelist.File, "dsm", "s", "photo"))
	all := excuses{
		list:         list,
		keysLostUpTo: map[string]uint64{"dsm": 7}, givenUp: monitor.GivenUp{},
		copyBegan: began, copyEnded: began.Add(time.Minute),
	}
	all.givenUp.Add([]byte("given up"))
	destroyedAfter := func(wait time.Duration, keyID string) inventory.Gap {
		return inventory.Gap{Cause: inventory.KeyDestroyed, DestroyedAt: began.Add(wait), KeyID: []byte(keyID)}
	}

	const lost, corrected = "backup/content-lost", "backup/corrected-meanwhile"
	for name, test := range map[string]struct {
		gap  inventory.Gap
		want string
	}{
		"missing file":                 {inventory.Gap{Cause: inventory.FileMissing}, lost},
		"damaged file":                 {inventory.Gap{Cause: inventory.FileDamaged}, lost},
		"listed file":                  {inventory.Gap{Cause: inventory.FileMissing, Workspace: "dsm", File: "files/dsm/s/photo"}, ""},
		"file that was given up":       {inventory.Gap{Cause: inventory.FileMissing, KeyID: []byte("given up")}, ""},
		"key of an accepted loss":      {inventory.Gap{Cause: inventory.KeyMissing, Workspace: "dsm", Seq: 7}, ""},
		"key after an accepted loss":   {inventory.Gap{Cause: inventory.KeyMissing, Workspace: "dsm", Seq: 8}, lost},
		"key of another workspace":     {inventory.Gap{Cause: inventory.KeyMissing, Workspace: "other", Seq: 7}, lost},
		"damage beside accepted loss":  {inventory.Gap{Cause: inventory.KeyDamaged, Workspace: "dsm", Seq: 7}, lost},
		"erased before there was list": {destroyedAfter(-time.Second, ""), ""},
		"erased under a fast clock":    {destroyedAfter(time.Hour, ""), ""},
		"erased during the backup":     {destroyedAfter(0, "listed"), ""},
		"corrected during the backup":  {destroyedAfter(0, ""), corrected},
	} {
		if got := decider.CodeOf(all.check("b", []inventory.Gap{test.gap})); got != test.want {
			t.Errorf("%s: check = %q, want %q", name, got, test.want)
		}
	}
}

func listOf(t *testing.T, entries ...erasurelist.Entry) *erasurelist.List {
	t.Helper()

	dir := t.TempDir()
	writer, err := erasurelist.Open(erasurelist.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()

	addErr := writer.Add(entries...)
	list, err := erasurelist.Read(erasurelist.In(dir))
	if addErr != nil || err != nil {
		t.Fatalf("write the list: %v, %v", addErr, err)
	}
	return list
}
