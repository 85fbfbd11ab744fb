package operations

import (
	"bytes"
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
	. "tavolo/tests/systemtest"
)

// flipDigit changes one bit so that hexadecimal digits, numbers and JSON stay well-formed. It reports whether the second
// half of the file has a digit.
func flipDigit(t *testing.T, path string) bool {
	content := ReadFile(t, path)
	secondHalf := content[len(content)/2:]
	at := bytes.IndexAny(secondHalf, "0123456789")
	if at >= 0 {
		secondHalf[at] ^= 1
		WriteFile(t, path, content)
	}
	return at >= 0
}

func TestDrill_FailsOnDamagedKeyOfFeeds(t *testing.T) {
	t.Parallel()

	const damaged, decision = "The key for the feeds", Orari + ":dopo:voto"
	o := beginOperation(t, 1)
	only, key := o.hosts[0], filepath.Join(o.hosts[0].front.data, "feeds/key")
	o.erase(o.add("subscription revoked"), o.add("follower gone")) // each start repeats these
	o.backUp()

	flipDigit(t, key)
	o.expectRed(damaged)
	only.front.stop()
	only.front.start().await(readyText)
	o.expectRed(damaged)
	o.decide(decision)

	if status, printed := only.run(o.nightlyJob("--keep", "1")...); status == 0 || !strings.Contains(printed, damaged) {
		t.Errorf("the backup ended with %d: %s; want a failed drill", status, printed)
	}
	if names, err := backupstore.Read(o.keysDir).Names(); !slices.Contains(names, o.backups[0].name) {
		t.Fatalf("backups = %v, %v; want the good one kept", names, err)
	}

	// The message's advice.
	testCopy := t.TempDir()
	only.expect(0, "Restored", "restore", "--from", o.recordDir, "--keys-from", o.keysDir, "--data", testCopy,
		"--backup", o.backups[0].name, "--replacement=false")
	only.front.stop()
	WriteFile(t, key, ReadFile(t, filepath.Join(testCopy, "feeds/key")))
	only.front.start().await(readyText)
	o.subscriber.await(decision, 1)
	o.backUp()
}

func TestCheck_NamesDamagedValueAndItsRemoval(t *testing.T) {
	t.Parallel()

	o := beginOperation(t, 1)
	only := o.hosts[0]
	for _, kind := range []string{"subscription revoked", "webhook ended", "follower gone"} {
		o.add(kind)
	}
	o.decide(Orari + ":prima:voto")
	o.subscriber.await(Orari+":prima:voto", 1)
	only.front.stop()

	db, err := sqlite.Open(filepath.Join(only.front.data, datadir.FeedsPart), sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	err = sqlq.Write(t.Context(), db, func(tx sqlq.Conn) error {
		return errors.Join(
			tx.Exec(`UPDATE subscription SET label = substr(label, 2) WHERE id NOT IN (SELECT subscription FROM webhook)`),
			tx.Exec(`UPDATE webhook SET url = substr(url, 2) WHERE id <> ?`, o.subscriber.webhook),
			tx.Exec(`UPDATE follower SET follower = substr(follower, 2)`))
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}

	only.front.start().await(readyText)
	o.backUp()
	advice := regexp.MustCompile(`tavolo (act \w+ \w+=[\w-]+)`)
	for range 3 {
		_, findings := only.run("doctor")
		removal := advice.FindStringSubmatch(findings)
		if removal == nil {
			t.Fatalf("doctor = %s, want a command that removes a damaged value", findings)
		}
		only.expect(0, "Removed", strings.Fields(removal[1])...)
	}

	if problems := o.redChecks(); len(problems) > 0 {
		t.Errorf("problems after the removals = %q, want none", problems)
	}
	o.decide(Orari + ":dopo:voto")
	o.subscriber.await(Orari+":dopo:voto", 1)
}
