package accountdb

import (
	"database/sql"
	"errors"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// LostSeats returns the seats that the accounts have and a restored record lacks. A duplicate counts as the seat into
// which it was merged, because its person takes part as that one.
func (c Conn) LostSeats(isLost func(workspace, participant string) bool) (lost []*peoplev1.Seat, err error) {
	var workspace, initiative, participant, first string
	err = c.Query(`SELECT workspace, initiative, participant, coalesce(first, participant)
		FROM membership LEFT JOIN merged USING (workspace, initiative, participant) WHERE participant <> ''`).
		EachInto([]any{&workspace, &initiative, &participant, &first}, func() error {
			if isLost(workspace, participant) && isLost(workspace, first) {
				lost = append(lost, &peoplev1.Seat{Workspace: workspace, Initiative: initiative, Participant: participant})
			}
			return nil
		})
	return lost, err
}

// EndSeat takes a seat from its account, which can then be invited again. A block stays, and so does a right to lead,
// which needs no seat and may be older than it. The result is false if the account was blocked.
func (c Conn) EndSeat(seat *peoplev1.Seat) (hadAccess bool, err error) {
	where := []any{seat.Workspace, seat.Initiative, seat.Participant}
	query := c.Query(`SELECT account, may FROM membership WHERE workspace = ? AND initiative = ? AND participant = ?`, where...)
	members, err := query.Values(func(row *sql.Rows, m *Membership) error {
		m.Workspace, m.Initiative, m.Exists = seat.Workspace, seat.Initiative, true
		return row.Scan(&m.Account, &m.Grant)
	})
	if err != nil {
		return false, err
	}

	for _, member := range members {
		if member.Blocked() || member.Grant >= apiv1.Grant_GRANT_FACILITATE {
			err = c.SaveMembership(member)
		} else {
			err = c.DeleteMembership(member)
		}
		if err != nil {
			return false, err
		}
		hadAccess = hadAccess || !member.Blocked()
	}

	return hadAccess, c.Exec(`DELETE FROM merged WHERE workspace = ? AND initiative = ? AND ? IN (participant, first)`, where...)
}

// EndAccessToLostGroups ends the rights, invitations and tokens of the groups that a restored record lacks. They would
// otherwise open the next group that takes the same id. A block stays.
func (c Conn) EndAccessToLostGroups(isLost func(workspace, initiative string) bool) error {
	var group struct{ workspace, initiative string }
	query := c.Query(`SELECT workspace, initiative FROM membership UNION SELECT workspace, initiative FROM invitation
		UNION SELECT workspace, initiative FROM token`)
	groups, err := query.Select(&group, &group.workspace, &group.initiative)
	if err != nil {
		return err
	}

	for _, g := range groups {
		if g.initiative == "" || !isLost(g.workspace, g.initiative) {
			continue
		}
		if err := c.endAccessToGroup(g.workspace, g.initiative); err != nil {
			return err
		}
	}
	return nil
}

func (c Conn) endAccessToGroup(workspace, initiative string) error {
	const inGroup = `workspace = ?1 AND initiative = ?2`
	accounts, err := c.Query(`SELECT account FROM membership WHERE may > 0 AND `+inGroup, workspace, initiative).Strings()
	if err != nil {
		return err
	}

	for _, account := range accounts {
		member, err := c.Membership(account, workspace, initiative)
		if err != nil {
			return err
		}
		if err := c.DeleteMembership(member); err != nil {
			return err
		}
	}

	return errors.Join(
		c.Exec(`UPDATE invitation SET revoked = 1, code = NULL WHERE `+inGroup, workspace, initiative),
		c.Exec(`UPDATE token SET withdrawn = ?3 WHERE withdrawn = 0 AND `+inGroup, workspace, initiative, c.db.Now().Unix()),
	)
}

// DeleteLostOrganisations deletes the addresses and codes of the organisations that a restored record lacks.
func (c Conn) DeleteLostOrganisations(isLost func(workspace, survey string, number int) bool) error {
	var row struct {
		id, workspace, survey string
		number                int
	}
	query := c.Query(`SELECT id, workspace, questionnaire, CAST(substr(respondent, 2) AS INTEGER) FROM organisation`)
	all, err := query.Select(&row, &row.id, &row.workspace, &row.survey, &row.number)
	if err != nil {
		return err
	}

	for _, o := range all {
		if !isLost(o.workspace, o.survey, o.number) {
			continue
		}
		if err := c.Exec(`DELETE FROM organisation WHERE id = ?`, o.id); err != nil {
			return err
		}
	}
	return nil
}

// RenewMerges dates the merges of a workspace, or of all, now, and forgets their proofs. A restore may have lost their
// splits, so an erasure that was requested earlier must not follow them.
func (c Conn) RenewMerges(workspace string) error {
	return errors.Join(
		c.Exec(`UPDATE merged SET created = ? WHERE ? IN ('', workspace)`, c.db.Now().Unix(), workspace),
		c.Exec(`DELETE FROM proved_merge WHERE ? IN ('', workspace)`, workspace),
	)
}
