package accountdb

import (
	"log/slog"
	"os"
	"testing"
	"time"

	"tavolo/pkg/privacy/erasurelist"
)

const withdrawableRows = `
INSERT INTO account VALUES ('a', x'', 1, 1);
INSERT INTO membership VALUES ('a', 'w', 'g', 'p', 3, NULL, 1);
INSERT INTO membership VALUES ('a', 'limited', '', '', 3, NULL, 1), ('a', 'unlimited', '', '', 3, NULL, 1);
INSERT INTO right_term VALUES ('a', 'limited', '', 200, '');
INSERT INTO device VALUES ('d', x'01', '', 0, 'a', unixepoch(), unixepoch());
INSERT INTO device_person VALUES ('d', 'a');
INSERT INTO passkey VALUES (x'01', 'a', x'', '', 1, 1);
INSERT INTO card VALUES ('a', x'01', '', 1);
INSERT INTO way_back VALUES ('a', x'01', 1);
INSERT INTO login VALUES ('a', x'01');
INSERT INTO way VALUES ('c', 'a', 0, x'', '', 0, 0, 0, 0, 0, 1);
INSERT INTO invitation VALUES ('i', x'01', x'01', 1, 'w', 'g', '', 1, 1, 0, 0, 0);
INSERT INTO token VALUES ('t', x'01', x'', 1, 'w', '', 1, 0, 0, 0);
INSERT INTO organisation VALUES ('o', 'w', 'q', '#1', x'01', x'', '', 0, 0, 0, 1);`

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openWithRows(t *testing.T, list *erasurelist.Writer) *DB {
	t.Helper()
	dir := t.TempDir()
	must(t, os.Chmod(dir, 0o700))
	db, err := Open(dir, Env{Log: slog.New(slog.DiscardHandler), Now: time.Now})
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })

	must(t, db.Exec(t.Context(), withdrawableRows))
	db.Erased = list
	return db
}

func TestWithdrawalsOutlastARestore(t *testing.T) {
	const signOut, signIn = `DELETE FROM device_person;`, `INSERT INTO device_person VALUES ('d', 'a');`
	tested := map[erasurelist.Kind]bool{}
	for name, test := range map[string]struct {
		kind erasurelist.Kind
		// change follows the backup. want is a condition on the restored database.
		change, want string
	}{
		"sign-out":     {erasurelist.SignIn, signOut, `NOT EXISTS (SELECT 1 FROM device)`},
		"signed in":    {erasurelist.SignIn, signOut + signIn, `(SELECT account FROM device_person) = 'a'`},
		"expired":      {erasurelist.SignIn, `DELETE FROM device`, `(SELECT account FROM device_person) = 'a'`},
		"passkey":      {erasurelist.Passkey, `DELETE FROM passkey`, `NOT EXISTS (SELECT 1 FROM passkey)`},
		"card":         {erasurelist.Card, `DELETE FROM card`, `NOT EXISTS (SELECT 1 FROM card)`},
		"other login":  {erasurelist.Login, `UPDATE login SET person = x'02'`, `NOT EXISTS (SELECT 1 FROM login)`},
		"channel":      {erasurelist.Channel, `DELETE FROM way`, `NOT EXISTS (SELECT 1 FROM way)`},
		"invitation":   {erasurelist.Invitation, `UPDATE invitation SET revoked = 1`, `(SELECT revoked AND code IS NULL FROM invitation)`},
		"token":        {erasurelist.Token, `UPDATE token SET withdrawn = 5`, `(SELECT withdrawn FROM token) > 0`},
		"organisation": {erasurelist.Organisation, `UPDATE organisation SET address = NULL`, `(SELECT address IS NULL FROM organisation)`},
		"invited again": {
			erasurelist.Organisation, `UPDATE organisation SET address = NULL; UPDATE organisation SET address = x'02'`,
			`(SELECT address FROM organisation) = x'01'`,
		},
		"new words": {
			erasurelist.RecoveryWords, `DELETE FROM way_back; INSERT INTO way_back VALUES ('a', x'02', 1)`,
			`NOT EXISTS (SELECT 1 FROM way_back)`,
		},
		"right deleted": {erasurelist.Right, `DELETE FROM membership`, `NOT EXISTS (SELECT 1 FROM membership)`},
		"blocked":       {erasurelist.Right, `UPDATE membership SET may = 0`, `(SELECT may FROM membership) = 0`},
		"installation":  {erasurelist.Right, `UPDATE account SET administers = 0`, `NOT (SELECT administers FROM account)`},
		"partly given again": {
			erasurelist.Right, `UPDATE membership SET may = 0; UPDATE membership SET may = 2`, `(SELECT may FROM membership) = 2`,
		},
		"earlier last day": {erasurelist.LastDay, `UPDATE right_term SET ends = 100`, `(SELECT ends FROM right_term) = 100`},
		"later last day":   {erasurelist.LastDay, `UPDATE right_term SET ends = 300`, `(SELECT ends FROM right_term) = 200`},
		"first last day": {
			erasurelist.LastDay, `INSERT INTO right_term VALUES ('a', 'unlimited', '', 100, '')`,
			`(SELECT ends FROM right_term WHERE workspace = 'unlimited') = 100`,
		},
		"last day lifted": {
			erasurelist.LastDay, `INSERT INTO right_term VALUES ('a', 'unlimited', '', 100, ''); DELETE FROM right_term`,
			`(SELECT group_concat(ends) FROM right_term) = '200'`,
		},
		"given more": {
			erasurelist.Right, `UPDATE membership SET may = 0; UPDATE membership SET may = 4`, `(SELECT may FROM membership) = 3`,
		},
	} {
		tested[test.kind] = true
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			list, err := erasurelist.Open(erasurelist.Options{Dir: t.TempDir()})
			must(t, err)
			live, restored := openWithRows(t, list), openWithRows(t, list)
			must(t, live.Exec(t.Context(), test.change))

			for range 2 {
				must(t, restored.RepeatWithdrawals(t.Context()))
				var holds bool
				must(t, restored.Read(t.Context()).Query(`SELECT coalesce(`+test.want+`, 0)`).Scan(&holds))
				if !holds {
					t.Fatalf("after %s and a restore: want %s", test.change, test.want)
				}
			}
		})
	}

	for _, w := range withdrawables {
		if !tested[w.kind] {
			t.Errorf("no case withdraws the kind %s", w.kind)
		}
	}
}
