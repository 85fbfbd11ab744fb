package accounts

import (
	"context"
	"database/sql"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// accountView builds a person's view of their own account.
type accountView struct {
	db *accountdb.DB
	// loginLabel is the display name of the single sign-on provider, or "" if there is none.
	loginLabel string
	// viewFillers are callbacks from other packages. Each adds its own data to the view.
	viewFillers []ViewFiller
}

func (v accountView) get(ctx context.Context, req *peoplev1.MeRequest) (*peoplev1.MeResponse, error) {
	conn := v.db.Read(ctx)
	me := &apiv1.MeView{}
	resp := &peoplev1.MeResponse{Me: me}

	err := conn.Query(`SELECT NOT EXISTS (SELECT 1 FROM account)`).Scan(&me.Empty)
	if err != nil {
		return nil, err
	}

	if v.loginLabel != "" {
		linked, err := conn.Query(`SELECT 1 FROM login JOIN device USING (account) WHERE id = ?`, req.Device).Exists()
		if err != nil {
			return nil, err
		}
		me.Login = &apiv1.LoginView{Label: v.loginLabel, Linked: linked}
	}

	deviceFound, err := conn.Query(`SELECT coalesce(account, ''), shared, coalesce(administers, 0)
		FROM device LEFT JOIN account ON account.id = account WHERE device.id = ?`, req.Device).
		Find(&me.Account, &me.Shared, &me.Administers)
	if err == nil && me.Account == "" && len(req.Token) > 0 {
		me.SignedOut, err = conn.WhySignedOut(req.Token)
	}
	if err != nil || !deviceFound {
		return resp, err
	}

	if err := v.addNames(conn, req.Device, me); err != nil {
		return nil, err
	}
	if _, err := conn.Query(`SELECT code FROM language WHERE account = ?`, me.Account).Find(&me.Language); err != nil {
		return nil, err
	}
	if err := v.addSeats(conn, req.Device, me); err != nil {
		return nil, err
	}
	for _, fillView := range v.viewFillers {
		if err := fillView(conn, req.Device, me); err != nil {
			return nil, err
		}
	}

	resp.Owed, err = enrolments{v.db}.listPendingChanges(conn, me.Account)
	return resp, err
}

func (v accountView) addSeats(conn accountdb.Conn, device string, me *apiv1.MeView) error {
	scope, err := conn.Scope(me.Account, accountdb.DeviceHolder(device))
	if err != nil {
		return err
	}

	if me.Memberships, err = conn.ActiveMemberships(me.Account); err != nil {
		return err
	}
	if me.FormerMemberships, err = conn.FormerMemberships(me.Account); err != nil {
		return err
	}
	if me.MergedSeats, err = (merges{v.db}).listNotices(conn, me.Account, device); err != nil {
		return err
	}

	me.Administers = me.Administers && scope.HasAllRights()
	me.Memberships, me.FormerMemberships = scope.Restrict(me.Memberships), scope.Restrict(me.FormerMemberships)
	me.MergedSeats = slices.DeleteFunc(me.MergedSeats, func(seat *apiv1.MergedSeat) bool {
		return !scope.Covers(seat.Workspace, seat.Initiative)
	})

	if me.EndedEvaluations, err = conn.EvaluationNotices(me.Account, device); err != nil {
		return err
	}
	me.Admitted, me.Admissions, err = conn.AdmissionNotices(me.Account, device)
	return err
}

func (v accountView) setLanguage(
	ctx context.Context, req *peoplev1.LanguageRequest,
) (*peoplev1.LanguageResponse, error) {
	return &peoplev1.LanguageResponse{}, v.db.Exec(ctx,
		`INSERT OR REPLACE INTO language (account, code) SELECT id, ? FROM account WHERE id = ?`, req.Language, req.Account)
}

func (v accountView) addNames(conn accountdb.Conn, device string, me *apiv1.MeView) error {
	query := conn.Query(`SELECT account.id, name FROM device_person JOIN account ON account.id = account
		WHERE device = ? ORDER BY account.id`, device)

	return query.Each(func(row *sql.Rows) error {
		var account string
		var encryptedName []byte
		if err := row.Scan(&account, &encryptedName); err != nil {
			return err
		}

		name := v.db.DecryptName(account, encryptedName)
		if account == me.Account {
			me.Name = name
		}
		if me.Shared {
			me.People = append(me.People, &apiv1.DevicePerson{Account: account, Name: name})
		}

		return nil
	})
}
