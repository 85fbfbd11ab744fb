package accountdb

import (
	"strings"

	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/domain/decider"
)

// This file has the table request, in which people wait for a facilitator: members on a new device, and newcomers.

// MaxRequests limits the newcomers who wait in one initiative, and apart from them the members, so that a forwarded
// link cannot keep a member out. Requests do not expire, and a large group may open its first link on one evening.
const MaxRequests = 100

// Request is a person's wish to be let into a group.
type Request struct {
	ID, Device                  string
	Workspace, Initiative, Name string
	// Invitation is the id of a newcomer's invitation. It is empty for a person who says that she is a member.
	Invitation string
}

// StoreRequest returns the request with its ID and Device. It first creates a device from client if device.ID is empty.
// It fails with account/back-full if too many people of the same kind wait in the initiative.
func (c Conn) StoreRequest(device Device, client Client, request Request) (_ Request, err error) {
	request.ID, request.Device = NewID(), device.ID
	if device.ID == "" {
		if request.Device, err = c.CreateDevice(client); err != nil {
			return request, err
		}
	}
	if err := c.Exec(`UPDATE device SET shared = max(shared, ?) WHERE id = ?`, client.Shared, request.Device); err != nil {
		return request, err
	}

	if err := c.Exec(`DELETE FROM request WHERE device = ? AND refused`, request.Device); err != nil {
		return request, err
	}
	if _, err := c.DeleteOwnRequests(request.Device, request.Name, `TRUE`); err != nil {
		return request, err
	}

	err = c.Query(`SELECT count(*) FROM request
		WHERE workspace = ? AND initiative = ? AND NOT refused AND (invitation IS NULL) = ?`,
		request.Workspace, request.Initiative, request.Invitation == "").
		RequireBelow(MaxRequests, decider.Refuse("account/back-full"))
	if err != nil {
		return request, err
	}

	encryptedName, err := c.db.Encrypt(request.ID, FieldClaimedName, request.Name)
	if err != nil {
		return request, err
	}

	return request, c.Exec(`INSERT INTO request (id, device, workspace, initiative, name, refused, created, invitation)
		VALUES (?, ?, ?, ?, ?, 0, ?, nullif(?, ''))`,
		request.ID, request.Device, request.Workspace, request.Initiative, encryptedName, c.db.Now().Unix(), request.Invitation)
}

// DeleteOwnRequests deletes those of a person's requests on a device that match an SQL condition. On a shared device, a
// request under another name is another person's.
func (c Conn) DeleteOwnRequests(device, name, condition string, args ...any) (found bool, err error) {
	var row struct {
		id            string
		encryptedName []byte
		isShared      bool
	}
	query := c.Query(`SELECT request.id, name, shared FROM request JOIN device ON device.id = device
		WHERE `+condition+` AND device = ?`, append(args, device)...)
	rows, err := query.Select(&row, &row.id, &row.encryptedName, &row.isShared)
	if err != nil {
		return false, err
	}

	for _, row := range rows {
		if row.isShared {
			waitingName, err := c.db.Decrypt(row.id, FieldClaimedName, row.encryptedName)
			if err != nil {
				return false, err
			}
			if !strings.EqualFold(waitingName, name) {
				continue
			}
		}

		found = true
		if err := c.DeleteRequest(row.id); err != nil {
			return false, err
		}
	}
	return found, nil
}

// DeleteRequest deletes the request with an id, if there is one.
func (c Conn) DeleteRequest(id string) error { return c.Exec(`DELETE FROM request WHERE id = ?`, id) }

// RefuseRequest keeps a request as a refused one, so that the person can read the answer on her device.
func (tx *Tx) RefuseRequest(id, device string) error {
	tx.Announce(device)
	return tx.Exec(`UPDATE request SET refused = 1, created = ? WHERE id = ?`, tx.db.Now().Unix(), id)
}

// IsInOtherHands reports whether a person has used a shared device, or has asked on it, since it stored a request.
func (c Conn) IsInOtherHands(request string) (bool, error) {
	return c.Query(`SELECT 1 FROM request JOIN device ON device.id = device
		WHERE request.id = ? AND shared AND (device.account IS NOT NULL AND seen > created
			OR EXISTS (SELECT 1 FROM request AS later WHERE later.device = device.id AND later.id > request.id))`,
		request).Exists()
}

// AnnounceRequests tells the open screens of an initiative that its requests have changed.
func (db *DB) AnnounceRequests(workspace, initiative string) {
	if err := db.Bus.Publish(announce.Changed(workspace, initiative), nil); err != nil {
		db.Log.Warn("people: failed to notify clients of a request to be let in", "error", err)
	}
}
