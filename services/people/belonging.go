package people

// These handlers let people manage their own account and devices,
// and let administrators change the permissions of others.

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// rename changes a person's name. The log gets the new name for each of the person's seats.
func (a *accounts) rename(ctx context.Context, req *peoplev1.RenameRequest) (*peoplev1.RenameResponse, error) {
	name, err := checkName(req.Name)
	if err != nil {
		return nil, err
	}

	sealed, err := a.encrypt(req.Account, "name", name)
	if err != nil {
		return nil, err
	}

	err = a.write(ctx, func(tx *sql.Tx) error {
		if _, err := tx.Exec(`UPDATE account SET name = ? WHERE id = ?`, sealed, req.Account); err != nil {
			return err
		}

		var seats []membership
		err := each(ctx, tx, func(rows *sql.Rows) error {
			m := membership{account: req.Account}
			err := rows.Scan(&m.workspace, &m.initiative, &m.participant, &m.grant, &m.owed)
			seats = append(seats, m)
			return err
		}, `SELECT workspace, initiative, participant, may, owed FROM membership WHERE account = ? AND participant <> ''`, req.Account)
		if err != nil {
			return err
		}

		for _, m := range seats {
			o, err := a.readPending(&m)
			if err != nil {
				return err
			}

			if o == nil || o.Ref == "" {
				o = &peoplev1.Owed{}
			}

			o.Name = name
			if err := errors.Join(a.storePending(&m, o), m.write(tx, a.now())); err != nil {
				return err
			}
		}

		return nil
	})

	return &peoplev1.RenameResponse{}, err
}

// switchPerson changes who is signed in on a shared device. It refuses people who are not registered on the device
// (account/person-unknown).
func (a *accounts) switchPerson(ctx context.Context, req *peoplev1.SwitchRequest) (*peoplev1.SwitchResponse, error) {
	err := a.write(ctx, func(tx *sql.Tx) error {
		var at bool
		if err := tx.QueryRow(`SELECT EXISTS (SELECT 1 FROM device_person JOIN device ON device.id = device WHERE device = ? AND shared
			AND (? = '' OR device_person.account = ?))`, req.Device, req.Account, req.Account).Scan(&at); err != nil {
			return err
		}
		if !at {
			return decider.Refuse("account/person-unknown")
		}
		_, err := tx.Exec(`UPDATE device SET account = nullif(?, ''), seen = max(seen, ?) WHERE id = ?`, req.Account, a.now().Unix(), req.Device)
		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(req.Device)
	return &peoplev1.SwitchResponse{}, nil
}

// signOut removes a person from a device. Others who share the device stay signed in. Without any person left, the
// device is deleted and its token becomes invalid.
func (a *accounts) signOut(ctx context.Context, req *peoplev1.SignOutRequest) (*peoplev1.SignOutResponse, error) {
	resp := &peoplev1.SignOutResponse{}
	err := a.write(ctx, func(tx *sql.Tx) error {
		var theirs bool
		if err := tx.QueryRow(`SELECT EXISTS (SELECT 1 FROM device_person WHERE device = ? AND account = ?)`, req.Device, req.Account).Scan(&theirs); err != nil {
			return err
		}
		if !theirs {
			return decider.Refuse("account/device-unknown")
		}

		if req.Device != req.Here {
			if err := a.requireKnownDevice(ctx, tx, req.Here, req.Account); err != nil {
				return err
			}
		}

		_, err := tx.Exec(`DELETE FROM device_person WHERE device = ? AND account = ?`, req.Device, req.Account)
		if err != nil {
			return err
		}

		if _, err := tx.Exec(`UPDATE device SET account = NULL WHERE id = ? AND account = ?`, req.Device, req.Account); err != nil {
			return err
		}
		if _, err := tx.Exec(`DELETE FROM device WHERE id = ? AND NOT EXISTS (SELECT 1 FROM device_person WHERE device = id)`, req.Device); err != nil {
			return err
		}

		return tx.QueryRow(`SELECT NOT EXISTS (SELECT 1 FROM device WHERE id = ?)`, req.Here).Scan(&resp.Gone)
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(req.Device)
	return resp, nil
}

// devices returns the devices on which a person is signed in, the last used first.
func (a *accounts) devices(ctx context.Context, req *peoplev1.DevicesRequest) (*apiv1.ListDevicesResponse, error) {
	if err := a.writeUses(ctx); err != nil {
		return nil, err
	}

	resp := &apiv1.ListDevicesResponse{}
	err := each(ctx, a.db.Read(), func(rows *sql.Rows) error {
		d := &apiv1.Device{}
		var since, seen int64
		err := rows.Scan(&d.Id, &d.Kind, &d.Shared, &since, &seen, &d.Returned)
		d.Here, d.Since, d.SeenAt = d.Id == req.Here, timestamppb.New(time.Unix(since, 0)), timestamppb.New(time.Unix(seen, 0))
		resp.Devices = append(resp.Devices, d)
		return err
	}, `SELECT device.id, kind, shared, since, seen, coalesce(how, 0) FROM device JOIN device_person ON device_person.device = device.id
		LEFT JOIN returned ON returned.device = device.id AND returned.account = device_person.account WHERE device_person.account = ? ORDER BY seen DESC, device.id DESC`, req.Account)

	return resp, err
}

// grants returns the people of an initiative who can sign in, in the order in which they joined. Blocked people are
// included, so that an administrator can unblock them.
func (a *accounts) grants(ctx context.Context, req *apiv1.ListGrantsRequest) (*apiv1.ListGrantsResponse, error) {
	resp := &apiv1.ListGrantsResponse{}
	err := each(ctx, a.db.Read(), func(rows *sql.Rows) error {
		l := &apiv1.GrantLine{}
		var sealed []byte
		err := rows.Scan(&l.Account, &sealed, &l.Participant, &l.Grant)
		l.Name = a.nameOf(l.Account, sealed)
		resp.Grants = append(resp.Grants, l)
		return err
	}, `SELECT id, name, coalesce(max(participant), ''), max(coalesce(max(may), 0), administers * ?) FROM account LEFT JOIN membership ON account = id AND workspace = ? AND initiative IN ('', ?)
		WHERE administers OR workspace IS NOT NULL GROUP BY id ORDER BY id`, apiv1.Grant_GRANT_ADMINISTER, req.Workspace, req.Initiative)
	if err != nil {
		return resp, err
	}

	waiting, err := a.recoveryRequests(ctx, &peoplev1.ReturnsRequest{Workspace: req.Workspace, Initiative: req.Initiative})
	for _, r := range waiting.GetReturns() {
		resp.Returning = append(resp.Returning, &apiv1.Returning{ReturnId: r.Id, Name: r.Name, At: r.At})
	}

	return resp, err
}

// setGrant changes a person's permissions in an initiative, or in the whole workspace if none is given. A higher
// grant for the whole workspace is lowered too. Since this affects other initiatives, the caller needs at least the
// same grant for the whole workspace.
//
// Refusals: account/person-unknown; account/grant-beyond-own if a grant exceeds the caller's own;
// account/last-administrator.
func (a *accounts) setGrant(ctx context.Context, req *peoplev1.SetGrantRequest) (*apiv1.ListGrantsResponse, error) {
	q := req.GetChange()
	if !isID(q.GetWorkspace()) || q.Grant < 0 || q.Grant > apiv1.Grant_GRANT_ADMINISTER {
		return nil, decider.Refuse("people/request-unreadable")
	}

	var devices []string
	err := a.write(ctx, func(tx *sql.Tx) error {
		here, err := readMembership(tx, q.Account, q.Workspace, q.Initiative)
		if err != nil {
			return err
		}

		whole, err := readMembership(tx, q.Account, q.Workspace, "")
		if err != nil {
			return err
		}

		var administers bool
		err = tx.QueryRow(`SELECT administers FROM account WHERE id = ?`, q.Account).Scan(&administers)
		has := max(here.grant, whole.grant)
		switch {
		case errors.Is(err, sql.ErrNoRows), err == nil && !administers && !here.exists && !whole.exists:
			return decider.Refuse("account/person-unknown")
		case err != nil:
			return err
		case administers: // the first facilitator's permissions cannot be reduced here
			return decider.Refuse("account/last-administrator")
		case q.Grant > req.Own || has > req.Own:
			return decider.Refuse("account/grant-beyond-own")
		}

		if whole.exists && whole.grant > q.Grant {
			if whole.grant > req.OwnInWorkspace {
				return decider.Refuse("account/grant-beyond-own")
			}
			if err := keepAnAdministrator(tx, whole); err != nil {
				return err
			}
			whole.grant = q.Grant
			if err := whole.write(tx, a.now()); err != nil {
				return err
			}
		}

		if q.Grant == apiv1.Grant_GRANT_UNSPECIFIED {
			if _, err := tx.Exec(`DELETE FROM right_term WHERE account = ? AND workspace = ? AND initiative IN ('', ?)`,
				q.Account, q.Workspace, q.Initiative); err != nil {
				return err
			}
		}

		here.grant = q.Grant
		if err := here.write(tx, a.now()); err != nil {
			return err
		}

		devices, err = devicesOf(ctx, tx, q.Account)
		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(devices...)
	return a.grants(ctx, &apiv1.ListGrantsRequest{Workspace: q.Workspace, Initiative: q.Initiative})
}

// keepAnAdministrator refuses to remove the last administrator of a workspace.
func keepAnAdministrator(tx *sql.Tx, m membership) error {
	if m.grant < apiv1.Grant_GRANT_ADMINISTER {
		return nil
	}

	var another bool
	err := tx.QueryRow(`SELECT EXISTS (SELECT 1 FROM account WHERE administers) OR
		EXISTS (SELECT 1 FROM membership WHERE workspace = ? AND initiative = '' AND may >= ? AND account <> ?)`,
		m.workspace, apiv1.Grant_GRANT_ADMINISTER, m.account).Scan(&another)
	if err == nil && !another {
		return decider.Refuse("account/last-administrator")
	}

	return err
}

// makeAdministrator makes a person the administrator of a workspace that they founded, or in which they opened an initiative.
func (a *accounts) makeAdministrator(
	ctx context.Context, req *peoplev1.BelongRequest,
) (*peoplev1.BelongResponse, error) {
	if !isUUID(req.Account) || !isID(req.Workspace) {
		return nil, decider.Refuse("people/request-unreadable")
	}

	var devices []string
	err := a.write(ctx, func(tx *sql.Tx) error {
		m, err := readMembership(tx, req.Account, req.Workspace, "")
		if err != nil || m.grant >= apiv1.Grant_GRANT_ADMINISTER {
			return err
		}
		m.grant = apiv1.Grant_GRANT_ADMINISTER
		if err := m.write(tx, a.now()); err != nil {
			return err
		}
		devices, err = devicesOf(ctx, tx, req.Account)
		return err
	})

	a.announceDeviceChange(devices...)
	return &peoplev1.BelongResponse{}, err
}
