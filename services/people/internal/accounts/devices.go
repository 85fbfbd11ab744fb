package accounts

import (
	"context"
	"database/sql"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// sharedIdleTimeout is the time without activity after which a person is signed out of a shared device.
const sharedIdleTimeout = 30 * time.Minute

// devices handles the requests about who is signed in where.
type devices struct{ db *accountdb.DB }

// The response is empty for an unknown or expired token. identify also records the use, and signs an idle person out of
// a shared device.
func (d devices) identify(ctx context.Context, req *peoplev1.IdentifyRequest) (*peoplev1.IdentifyResponse, error) {
	resp := &peoplev1.IdentifyResponse{}
	if !valid.IsSHA256(req.Token) {
		return resp, nil
	}

	// created and lastUse are the device's times, in Unix seconds.
	var created, lastUse int64
	found, err := d.db.Read(ctx).Query(
		`SELECT device.id, coalesce(account, ''), NOT shared, since, seen, coalesce(administers, 0), `+
			accountdb.OnProbation+`, `+accountdb.HoldsCard+`
			FROM device LEFT JOIN account ON account.id = account WHERE token = ?`,
		d.db.Ago(accountdb.LimitedRightsFor), req.Token,
	).Find(&resp.Device, &resp.Account, &resp.Personal, &created, &lastUse, &resp.Administers, &resp.OnFirstDay,
		&resp.HoldsCard)
	if err != nil || !found {
		return resp, err
	}
	resp.LetIn = resp.OnFirstDay || resp.HoldsCard

	now := d.db.Now()
	isShared := !resp.Personal
	lastUse = max(lastUse, d.db.LastUses.BufferedLastUse(resp.Device)) // a later use may still be buffered
	if accountdb.DeviceExpired(isShared, created, lastUse, now) {
		return &peoplev1.IdentifyResponse{}, d.db.DeleteExpiredDevices(ctx)
	}
	if isShared && resp.Account != "" && now.Sub(time.Unix(lastUse, 0)) > sharedIdleTimeout {
		if err := d.signOutIdlePerson(ctx, resp.Device, lastUse); err != nil {
			return nil, err
		}
		resp.Account, resp.Administers = "", false
		resp.LetIn, resp.OnFirstDay, resp.HoldsCard = false, false, false
	}

	// The last use is stored to the hour for a personal device, and to the minute for a shared device.
	thisHour, thisMinute := now.Truncate(time.Hour).Unix(), now.Truncate(time.Minute).Unix()
	isUserAction := req.Acts
	switch {
	case !isShared && thisHour > lastUse:
		d.db.LastUses.Record(resp.Device, thisHour)
	case isShared && isUserAction && thisMinute > lastUse: // the idle timeout needs minutes
		if err := d.db.LastUses.Write(ctx, map[string]int64{resp.Device: thisMinute}); err != nil {
			return nil, err
		}
	}

	if resp.Account == "" {
		return resp, nil
	}
	return resp, addRights(d.db.Read(ctx), resp)
}

func addRights(conn accountdb.Conn, identity *peoplev1.IdentifyResponse) error {
	scope, err := conn.Scope(identity.Account, accountdb.DeviceHolder(identity.Device))
	if err != nil {
		return err
	}
	memberships, err := conn.ActiveMemberships(identity.Account)
	if err != nil {
		return err
	}

	identity.Memberships = scope.Restrict(memberships)
	identity.Administers = identity.Administers && scope.HasAllRights()
	identity.NotesSecrets, err = conn.SharesSeat(identity.Account)
	return err
}

// signOutIdlePerson signs the current person out of a shared device, unless there was activity after lastUse.
func (d devices) signOutIdlePerson(ctx context.Context, device string, lastUse int64) error {
	return d.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		tx.Announce(device)
		return tx.Exec(`UPDATE device SET account = NULL WHERE id = ? AND seen = ?`, device, lastUse)
	})
}

// switchPerson fails with account/person-unknown if the person is not registered on the device. An empty req.Account
// leaves no one signed in.
func (d devices) switchPerson(ctx context.Context, req *peoplev1.SwitchRequest) (*peoplev1.SwitchResponse, error) {
	return &peoplev1.SwitchResponse{}, d.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		err := tx.Query(`SELECT 1 FROM device_person JOIN device ON device.id = device
			WHERE device = ? AND shared AND ? IN ('', device_person.account)`, req.Device, req.Account).
			RequireRow(decider.Refuse("account/person-unknown"))
		if err != nil {
			return err
		}

		tx.Announce(req.Device)
		return tx.Exec(`UPDATE device SET account = nullif(?, ''), seen = max(seen, ?) WHERE id = ?`,
			req.Account, d.db.Now().Unix(), req.Device)
	})
}

// signOut removes a person from a device. Other people who share the device stay registered. If no person is left, the
// device is deleted and its token becomes invalid, unless it keeps a question about the requesting device.
func (d devices) signOut(ctx context.Context, req *peoplev1.SignOutRequest) (*peoplev1.SignOutResponse, error) {
	resp := &peoplev1.SignOutResponse{}
	return resp, d.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		err := tx.Query(`SELECT 1 FROM device_person WHERE device = ? AND account = ?`, req.Device, req.Account).
			RequireRow(decider.Refuse("account/device-unknown"))
		if err != nil {
			return err
		}
		requestingDevice := req.RequestingDevice()
		if req.Device != requestingDevice { // a device with limited rights may sign out only itself
			if err := tx.RequireFullRights(requestingDevice, req.Account); err != nil {
				return err
			}
			if err := tx.NoteSignOut(apiv1.SignedOut_SIGNED_OUT_ELSEWHERE, `id = ?`, req.Device); err != nil {
				return err
			}
			if err := tx.KeepQuestions(req.Account, req.Device, requestingDevice); err != nil {
				return err
			}
		}

		if err := tx.SignOut(req.Device, req.Account); err != nil {
			return err
		}

		// Gone tells the gateway that the requesting device itself was deleted.
		return tx.Query(`SELECT NOT EXISTS (SELECT 1 FROM device WHERE id = ?)`, requestingDevice).Scan(&resp.Gone)
	})
}

// list returns the devices on which a person is registered, most recently used first. The field Here marks the
// requesting device. The field Returned is the sign-in method, such as a passkey; it comes from the column "how".
func (d devices) list(ctx context.Context, req *peoplev1.DevicesRequest) (*apiv1.ListDevicesResponse, error) {
	if err := d.db.LastUses.Flush(ctx); err != nil {
		return nil, err
	}

	query := d.db.Read(ctx).Query(`SELECT device.id, device.id = ?, kind, shared, since, seen, coalesce(how, 0)
		FROM device JOIN device_person ON device_person.device = device.id
		LEFT JOIN returned ON returned.device = device.id AND returned.account = device_person.account
		WHERE device_person.account = ? ORDER BY seen DESC, device.id DESC`, req.RequestingDevice(), req.Account)
	personDevices, err := query.Messages(func(row *sql.Rows, device *apiv1.Device) error {
		return row.Scan(&device.Id, &device.Here, &device.Kind, &device.Shared,
			sqlq.Time(&device.Since), sqlq.Time(&device.SeenAt), &device.Returned)
	})
	if err != nil {
		return nil, err
	}

	return &apiv1.ListDevicesResponse{Devices: personDevices}, d.db.Read(ctx).AddAdmissions(req.Account, personDevices)
}
