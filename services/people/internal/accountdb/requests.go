package accountdb

import (
	"tavolo/internal/transport/call/announce"
	"tavolo/pkg/decider"
)

// This file has the table asked_back, in which devices wait for a facilitator: members on a new device, and newcomers.

// MaxRequests limits the requests that wait in one initiative. They do not expire, and all listed members of a large
// group may open their first link on the same evening.
const MaxRequests = 100

// StoreRequest replaces the device's last request. It first creates a device from client if device.ID is empty, and
// returns the device's id. It fails with account/back-full if too many requests wait in the initiative.
func (c Conn) StoreRequest(device Device, client Client, workspace, initiative, name string) (id string, err error) {
	if id = device.ID; id == "" {
		if id, err = c.CreateDevice(client); err != nil {
			return "", err
		}
	}
	if err := c.Exec(`UPDATE device SET shared = max(shared, ?) WHERE id = ?`, client.Shared, id); err != nil {
		return "", err
	}
	if err := c.DeleteRequest(id); err != nil {
		return "", err
	}

	err = c.Query(`SELECT count(*) FROM asked_back WHERE workspace = ? AND initiative = ? AND NOT refused`,
		workspace, initiative).RequireBelow(MaxRequests, decider.Refuse("account/back-full"))
	if err != nil {
		return "", err
	}

	encryptedName, err := c.db.Encrypt(id, FieldClaimedName, name)
	if err != nil {
		return "", err
	}

	return id, c.Exec(`INSERT INTO asked_back (device, workspace, initiative, name, refused, created)
		VALUES (?, ?, ?, ?, 0, ?)`, id, workspace, initiative, encryptedName, c.db.Now().Unix())
}

// DeleteRequest deletes the device's request, if it has one.
func (c Conn) DeleteRequest(device string) error {
	return c.Exec(`DELETE FROM asked_back WHERE device = ?`, device)
}

// RefuseRequest keeps the device's request as a refused one, so that the person can read the answer.
func (tx *Tx) RefuseRequest(device string) error {
	tx.Announce(device)
	return tx.Exec(`UPDATE asked_back SET refused = 1, created = ? WHERE device = ?`, tx.db.Now().Unix(), device)
}

// IsInOtherHands reports whether a person has used a shared device since it stored its request.
func (c Conn) IsInOtherHands(device string) (bool, error) {
	return c.Query(`SELECT 1 FROM device JOIN asked_back ON device = id
		WHERE id = ? AND shared AND account IS NOT NULL AND seen > created`, device).Exists()
}

// AnnounceRequests tells the open screens of an initiative that its requests have changed.
func (db *DB) AnnounceRequests(workspace, initiative string) {
	if err := db.Bus.Publish(announce.Changed(workspace, initiative), nil); err != nil {
		db.Log.Warn("people: failed to notify clients of a request to be let in", "error", err)
	}
}
