package accountdb

import (
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Each of a person's devices asks her about every later sign-in: "Was it you?" The new device may be an intruder's, so
// nothing that it does ends the question (docs/rules/ending-access.md). It can sign the asking device out, because that
// may be a lost phone, but the device then keeps its questions.

// questionsKept is how long a device that a new one signed out can still answer. It covers two monthly meetings.
const questionsKept = 60 * 24 * time.Hour

// AskAbout makes the account's other devices ask about a device that has just signed in.
func (c Conn) AskAbout(account, device string, how apiv1.Returned) error {
	if err := c.Exec(`UPDATE question SET kept = 0 WHERE account = ? AND asker = ?`, account, device); err != nil {
		return err
	}

	// A device that signs in again stays the elder of those about which it asks, or each could expel the other.
	return c.Exec(`INSERT OR IGNORE INTO question (account, asker, device, how, kind, shared, created, mark, kept)
		SELECT ?1, asker, id, ?3, kind, shared, ?4, ?5, kept FROM device, (
			SELECT device AS asker, 0 AS kept FROM device_person WHERE account = ?1
			UNION SELECT asker, kept FROM question WHERE account = ?1)
		WHERE id = ?2 AND asker <> ?2 AND asker NOT IN (SELECT device FROM question WHERE account = ?1 AND asker = ?2)`,
		account, device, how, c.db.Now().Unix(), NewID())
}

// IsInQuestion reports whether another device of the account still asks about a device.
func (c Conn) IsInQuestion(account, device string) (bool, error) {
	return c.Query(`SELECT 1 FROM question WHERE account = ? AND device = ?`, account, device).Exists()
}

// KeepQuestions must be called before the device by signs another one out. That one keeps its questions if one is about
// by. A shared device keeps none, because anyone could answer there. Nor does one that may not answer yet.
func (c Conn) KeepQuestions(account, device, by string) error {
	return c.Exec(`UPDATE question SET kept = ?4 WHERE account = ?1 AND asker = ?2
		AND ?3 IN (SELECT device FROM question WHERE account = ?1 AND asker = ?2)
		AND EXISTS (SELECT 1 FROM device WHERE id = ?2 AND NOT shared AND NOT `+OnProbation+`)`,
		account, device, by, c.db.Now().Unix(), c.db.Ago(LimitedRightsFor))
}

// KeptAccount returns the account whose questions a device has kept since it was signed out, or "".
func (c Conn) KeptAccount(device string) (account string, err error) {
	_, err = c.Query(`SELECT account FROM question WHERE asker = ? AND kept >= ? ORDER BY kept DESC`,
		device, c.db.Ago(questionsKept)).Find(&account)
	return account, err
}

// convertEarlierQuestions stores the questions that earlier versions derived from the order of sign-ins. It runs once.
func (c Conn) convertEarlierQuestions() error {
	if isFirstRun, err := c.Change(`INSERT OR IGNORE INTO converted (name) VALUES ('questions')`); err != nil || !isFirstRun {
		return err
	}

	return c.Exec(`INSERT OR IGNORE INTO question (account, asker, device, how, kind, shared, created, mark, kept)
		SELECT later.account, asker.device, later.device, later.how, kind, shared, later.created, later.device, 0
		FROM returned AS later JOIN device_person USING (device, account) JOIN device ON device.id = later.device
		JOIN device_person AS asker ON asker.account = later.account AND asker.device <> later.device
		LEFT JOIN returned AS own ON own.device = asker.device AND own.account = asker.account
		WHERE NOT later.known AND coalesce(own.created, 0) < later.created AND NOT EXISTS (SELECT 1 FROM dismissed
			WHERE dismissed.account = later.account AND notice = later.device AND dismissed.device IN ('', asker.device))`)
}
