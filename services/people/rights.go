package people

// Rights that administrators oversee: those in a whole workspace, which can have a last day, and those of the
// facilitators of groups. lastday.go has the rules.

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// rightSchema of accounts.db. The tables are created if they are missing, so rights of earlier versions have no last day.
const rightSchema = `
CREATE TABLE IF NOT EXISTS right_term (
	account    TEXT NOT NULL REFERENCES account (id) ON DELETE CASCADE, -- also by an earlier version
	workspace  TEXT NOT NULL,
	initiative TEXT NOT NULL,     -- '': the whole workspace
	ends       INTEGER NOT NULL,  -- Unix seconds; 0: no last day
	used       TEXT NOT NULL,     -- day of the last use, yyyy-mm-dd; '': not known
	PRIMARY KEY (account, workspace, initiative)
) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS right_term_by_end ON right_term (ends) WHERE ends > 0;

CREATE TABLE IF NOT EXISTS invitation_term (
	invitation TEXT PRIMARY KEY REFERENCES invitation (id) ON DELETE CASCADE,
	ends       INTEGER NOT NULL   -- when the right ends that it gives
) STRICT, WITHOUT ROWID;
`

func (a *accounts) rightEndpoints() map[string]bus.Handler {
	return map[string]bus.Handler{
		"people.rights": typedHandler(a.rights), "people.withdraw_right": typedHandler(a.withdrawRight),
		"people.renew_right": typedHandler(a.renewRight), "people.right_used": typedHandler(a.recordRightUse),
	}
}

// checkLastDay returns the end of a right in Unix seconds, 0 without one. Refusal: account/last-day.
func (a *accounts) checkLastDay(at *timestamppb.Timestamp) (int64, error) {
	if at == nil {
		return 0, nil
	}
	if in := at.AsTime().Sub(a.now()); at.CheckValid() != nil || in <= 0 || in > maxRightAge {
		return 0, decider.Refuse("account/last-day")
	}
	return at.AsTime().Unix(), nil
}

// endOf returns the API's form of an end.
func endOf(ends int64) *timestamppb.Timestamp {
	if ends == 0 {
		return nil
	}
	return timestamppb.New(time.Unix(ends, 0))
}

// rights lists who administers, facilitates or reads a whole workspace, and who facilitates its groups.
func (a *accounts) rights(ctx context.Context, req *apiv1.ListRightsRequest) (*apiv1.ListRightsResponse, error) {
	if err := a.endRights(ctx); err != nil {
		return nil, err
	}

	resp := &apiv1.ListRightsResponse{}
	return resp, each(ctx, a.db.Read(), func(rows *sql.Rows) error {
		r, sealed, ends := &apiv1.RightView{}, []byte(nil), int64(0)
		err := rows.Scan(&r.Account, &sealed, &r.Initiative, &r.Grant, &r.Everywhere, &ends, &r.UsedOn)
		r.Name, r.EndsAt = a.nameOf(r.Account, sealed), endOf(ends)
		resp.Rights = append(resp.Rights, r)
		return err
	}, `SELECT id, name, held.initiative, held.may, administers, coalesce(ends, 0), coalesce(used, '') FROM (
			SELECT id AS account, '' AS initiative, ?2 AS may FROM account WHERE administers
			UNION ALL
			SELECT account, initiative, may FROM membership JOIN account ON id = account
			WHERE workspace = ?1 AND NOT administers AND may >= CASE initiative WHEN '' THEN 1 ELSE ?3 END
		) AS held JOIN account ON id = held.account
		LEFT JOIN right_term AS t ON t.account = id AND t.workspace = ?1 AND t.initiative = held.initiative
		ORDER BY held.initiative, held.may DESC, id`,
		req.Workspace, apiv1.Grant_GRANT_ADMINISTER, apiv1.Grant_GRANT_FACILITATE)
}

// withdrawRight withdraws a right at once. Repeating it changes nothing. The invitations with which the person came also
// end, because they would give the right back. Unlike a blocked person, this one can accept a new invitation.
//
// Refusal: account/last-administrator.
func (a *accounts) withdrawRight(
	ctx context.Context, req *apiv1.WithdrawRightRequest,
) (*apiv1.ListRightsResponse, error) {
	var devices []string
	err := a.write(ctx, func(tx *sql.Tx) error {
		m, err := limitedMembership(tx, req.Account, req.Workspace, req.Initiative)
		if err != nil || !m.exists || m.blocked() || req.Initiative != "" && m.grant < apiv1.Grant_GRANT_FACILITATE {
			return err
		}

		if req.Initiative == "" {
			if err := keepAnAdministrator(tx, m); err != nil {
				return err
			}
		}

		if _, err := tx.Exec(
			`UPDATE invitation SET revoked = 1, code = NULL WHERE may > ?4 AND `+invitationsOfScope+`
				AND id IN (SELECT invitation FROM entry WHERE account = ?3)`,
			req.Workspace, req.Initiative, req.Account, remainingGrant(m),
		); err != nil {
			return err
		}

		if err := endMembership(tx, m, a.now()); err != nil {
			return err
		}

		devices, err = devicesOf(ctx, tx, req.Account)
		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(devices...)
	return a.rights(ctx, &apiv1.ListRightsRequest{Workspace: req.Workspace})
}

// limitedMembership returns a membership that can end. Refusal: account/last-administrator for a person who administers
// all workspaces.
func limitedMembership(tx *sql.Tx, account, workspace, initiative string) (membership, error) {
	var everywhere bool
	err := tx.QueryRow(`SELECT administers FROM account WHERE id = ?`, account).Scan(&everywhere)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return membership{}, nil
	case err != nil:
		return membership{}, err
	case everywhere:
		return membership{}, decider.Refuse("account/last-administrator")
	}

	return readMembership(tx, account, workspace, initiative)
}

// remainingGrant returns what remains of a membership whose right ends: participants keep their seat.
func remainingGrant(m membership) apiv1.Grant {
	if m.participant != "" {
		return apiv1.Grant_GRANT_TAKE_PART
	}
	return apiv1.Grant_GRANT_UNSPECIFIED
}

// endMembership ends the right of a membership.
func endMembership(tx *sql.Tx, m membership, now time.Time) error {
	if _, err := tx.Exec(
		`DELETE FROM right_term WHERE account = ? AND workspace = ? AND initiative = ?`, m.account, m.workspace, m.initiative,
	); err != nil {
		return err
	}

	if m.grant = remainingGrant(m); m.grant > 0 {
		return m.write(tx, now)
	}

	_, err := tx.Exec(
		`DELETE FROM membership WHERE account = ? AND workspace = ? AND initiative = ?`, m.account, m.workspace, m.initiative,
	)

	return err
}

// renewRight sets the last day of a right in a whole workspace. Refusals: account/last-day,
// account/person-unknown, account/last-administrator.
func (a *accounts) renewRight(ctx context.Context, req *apiv1.RenewRightRequest) (*apiv1.ListRightsResponse, error) {
	ends, err := a.checkLastDay(req.EndsAt)
	if err != nil || ends == 0 {
		return nil, errors.Join(err, decider.Refuse("account/last-day"))
	}

	var devices []string
	err = a.write(ctx, func(tx *sql.Tx) error {
		m, err := limitedMembership(tx, req.Account, req.Workspace, "")
		if err != nil {
			return err
		}

		if !m.exists || m.blocked() {
			return decider.Refuse("account/person-unknown")
		}
		if err := setEnd(tx, m, ends); err != nil {
			return err
		}

		devices, err = devicesOf(ctx, tx, req.Account)
		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(devices...)
	return a.rights(ctx, &apiv1.ListRightsRequest{Workspace: req.Workspace})
}

func setEnd(tx *sql.Tx, m membership, ends int64) error {
	_, err := tx.Exec(`INSERT INTO right_term (account, workspace, initiative, ends, used) VALUES (?, ?, ?, ?, '')
		ON CONFLICT DO UPDATE SET ends = excluded.ends`, m.account, m.workspace, m.initiative, ends)
	return err
}

// extendTerm sets the last day of a right in a whole workspace after its owner accepted the invitation. grant is what
// they had before.
func (i invitation) extendTerm(tx *sql.Tx, m membership, grant apiv1.Grant) error {
	if m.initiative != "" {
		return nil
	}

	held := term{grant: grant}
	err := tx.QueryRow(
		`SELECT ends FROM right_term WHERE account = ? AND workspace = ? AND initiative = ''`, m.account, m.workspace,
	).Scan(&held.ends)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return err
	}

	if ends := endAfterInvitation(held, term{grant: i.may, ends: i.rightEnds}); ends != held.ends {
		return setEnd(tx, m, ends)
	}

	return nil
}

// recordRightUse notes the day on which a person used a right. It is deleted with the right and with the account.
func (a *accounts) recordRightUse(
	ctx context.Context, req *peoplev1.RightUsedRequest,
) (*peoplev1.RightUsedResponse, error) {
	return &peoplev1.RightUsedResponse{}, a.db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec(`INSERT INTO right_term (account, workspace, initiative, ends, used)
			SELECT id, ?2, ?3, 0, ?4 FROM account WHERE id = ?1 AND (administers OR EXISTS (
				SELECT 1 FROM membership WHERE account = ?1 AND workspace = ?2 AND initiative = ?3 AND may > 0))
			ON CONFLICT DO UPDATE SET used = excluded.used`,
			req.Account, req.Workspace, req.Initiative, a.now().UTC().Format(time.DateOnly))
		return err
	})
}

// endRights ends the rights whose last day is over. The pages of their owners end at once.
func (a *accounts) endRights(ctx context.Context) error {
	if ended, err := a.endedRights(ctx, a.db.Read()); err != nil || len(ended) == 0 {
		return err
	}

	var devices []string
	err := a.write(ctx, func(tx *sql.Tx) error {
		ended, err := a.endedRights(ctx, tx)
		if err != nil {
			return err
		}

		for _, m := range ended {
			if err := endMembership(tx, m, a.now()); err != nil {
				return err
			}
			at, err := devicesOf(ctx, tx, m.account)
			if devices = append(devices, at...); err != nil {
				return err
			}
		}

		return nil
	})
	if err == nil {
		a.announceDeviceChange(devices...)
	}

	return err
}

// endedRights returns the memberships of all workspaces that end now.
func (a *accounts) endedRights(ctx context.Context, r reader) (ended []membership, err error) {
	now := a.now().Unix()
	held := map[string][]term{}

	err = each(ctx, r, func(rows *sql.Rows) error {
		var workspace string
		var t term
		err := rows.Scan(&workspace, &t.account, &t.grant, &t.ends, &t.used)
		held[workspace] = append(held[workspace], t)
		return err
	}, `SELECT workspace, account, may, coalesce(ends, 0), coalesce(used, '') FROM membership
		LEFT JOIN right_term USING (account, workspace, initiative)
		WHERE initiative = '' AND may > 0 AND workspace IN (SELECT workspace FROM right_term WHERE ends > 0 AND ends <= ?)`, now)

	for workspace, all := range held {
		for _, t := range endedTerms(all, now) {
			ended = append(ended, membership{account: t.account, workspace: workspace, grant: t.grant, exists: true})
		}
	}

	return ended, err
}
