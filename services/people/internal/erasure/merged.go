package erasure

import (
	"database/sql"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// A person who joined a group twice has two seats, and each may have an account. A plan names only one of them, and the
// others are looked up when it is due, so that a split spares the person who was merged by mistake.
//
// The plan itself follows a merge that was settled before the request. Every other merged seat gets a plan of its own
// (mergedseat.go).

// mergeCondition is an SQL condition on the table "merged" and the account of the seat at its other end (holder).
type mergeCondition string

const anyMerge, noMerge mergeCondition = "TRUE", "FALSE"

// settledMerges are those that the person proved, and those from before the request that the other seat's account had
// confirmed by then. So whoever loses an account has the whole week to object.
//
// A repetition follows none, because the list names every seat that was erased.
func (p erasurePlan) settledMerges() mergeCondition {
	if p.repeated || p.isOfMergedSeat() {
		return noMerge
	}
	return mergeCondition(fmt.Sprintf(`(proved_merge.participant IS NOT NULL OR merged.created <= %[1]d AND CASE
		WHEN holder.account IS NULL THEN FALSE
		WHEN merge_notice.id IS NULL THEN known
		ELSE EXISTS (SELECT 1 FROM dismissed LEFT JOIN merge_confirmation USING (account, notice)
			WHERE account = holder.account AND notice = merge_notice.id AND device = ''
				AND coalesce(merge_confirmation.created, 0) <= %[1]d)
		END)`, p.askedAt))
}

// person has the accounts and seats that merges join.
type person struct {
	accounts []string
	seats    []*peoplev1.Seat
}

func (p *person) hasSeat(seat *peoplev1.Seat) bool {
	return slices.ContainsFunc(p.seats, func(own *peoplev1.Seat) bool { return proto.Equal(own, seat) })
}

func (p *person) addAccount(conn accountdb.Conn, account string, merges mergeCondition) error {
	if account == "" || slices.Contains(p.accounts, account) {
		return nil
	}
	p.accounts = append(p.accounts, account)

	query := conn.Query(`SELECT workspace, initiative, participant FROM membership
		WHERE account = ? AND participant <> '' ORDER BY workspace, initiative`, account)
	seats, err := query.Messages(func(row *sql.Rows, seat *peoplev1.Seat) error {
		return row.Scan(&seat.Workspace, &seat.Initiative, &seat.Participant)
	})
	if err != nil {
		return err
	}

	for _, seat := range seats {
		if err := p.addSeat(conn, seat, merges); err != nil {
			return err
		}
	}
	return nil
}

func (p *person) addSeat(conn accountdb.Conn, seat *peoplev1.Seat, merges mergeCondition) error {
	if p.hasSeat(seat) {
		return nil
	}
	p.seats = append(p.seats, seat)

	others, err := conn.Query(`SELECT iif(merged.participant = ?3, first, merged.participant) AS other FROM merged
		LEFT JOIN proved_merge USING (workspace, initiative, participant)
		LEFT JOIN merge_notice USING (workspace, initiative, participant)
		LEFT JOIN membership AS holder ON holder.workspace = ?1 AND holder.initiative = ?2 AND holder.participant = other
		WHERE merged.workspace = ?1 AND merged.initiative = ?2 AND ?3 IN (merged.participant, first) AND `+string(merges)+` ORDER BY 1`,
		seat.Workspace, seat.Initiative, seat.Participant).Strings()
	if err != nil {
		return err
	}

	for _, other := range others {
		account, err := conn.ParticipantAccount(seat.Workspace, seat.Initiative, other)
		if err != nil {
			return err
		}
		otherSeat := &peoplev1.Seat{Workspace: seat.Workspace, Initiative: seat.Initiative, Participant: other}
		if err := p.addSeat(conn, otherSeat, merges); err != nil {
			return err
		}
		if err := p.addAccount(conn, account, merges); err != nil {
			return err
		}
	}
	return nil
}

func (p erasurePlan) seat() *peoplev1.Seat {
	return &peoplev1.Seat{Workspace: p.workspace, Initiative: p.initiative, Participant: p.participant}
}

// findPerson returns all accounts of the person whom the plan names, and her seats in the workspaces that it covers.
func (p erasurePlan) findPerson(conn accountdb.Conn, merges mergeCondition) (found person, err error) {
	if p.account == "" {
		err = found.addSeat(conn, p.seat(), merges)
	} else {
		err = found.addAccount(conn, p.account, merges)
	}

	isElsewhere := func(seat *peoplev1.Seat) bool { return p.workspace != "" && seat.Workspace != p.workspace }
	found.seats = slices.DeleteFunc(found.seats, isElsewhere)
	return found, err
}

// accountsAndParticipants returns the accounts and the seats that the erasure covers. If the person has no account,
// accounts contains one empty string.
func (p erasurePlan) accountsAndParticipants(conn accountdb.Conn) (accounts []string, seats []*peoplev1.Seat, err error) {
	found, err := p.findPerson(conn, p.settledMerges())
	if len(found.accounts) == 0 {
		found.accounts = []string{""}
	}
	return found.accounts, found.seats, err
}

// plansCovering returns the erasures that would erase an account or one of its seats, whichever seat they name.
func (e *Eraser) plansCovering(conn accountdb.Conn, account string) (covering []erasurePlan, err error) {
	plans, err := readScheduledErasures(conn, `NOT again`)
	if err != nil || len(plans) == 0 {
		return nil, err
	}
	var owner person
	if err := owner.addAccount(conn, account, anyMerge); err != nil {
		return nil, err
	}

	plans = slices.DeleteFunc(plans, func(plan erasurePlan) bool {
		return !slices.Contains(owner.accounts, plan.account) && !owner.hasSeat(plan.seat())
	})
	if plans, err = e.withMergedSeats(conn, plans); err != nil {
		return nil, err
	}

	for _, plan := range plans {
		accounts, _, err := plan.accountsAndParticipants(conn)
		if err == nil && plan.isOfMergedSeat() {
			accounts[0], err = conn.ParticipantAccount(plan.workspace, plan.initiative, plan.participant)
		}
		if err != nil {
			return nil, err
		}
		if slices.Contains(accounts, account) {
			covering = append(covering, plan)
		}
	}
	return covering, nil
}

// announce refreshes the devices of the person whom the plan names.
func (p erasurePlan) announce(tx *accountdb.Tx) error {
	found, err := p.findPerson(tx.Conn, anyMerge)
	if err != nil {
		return err
	}

	for _, account := range found.accounts {
		if err := tx.AnnounceAccount(account); err != nil {
			return err
		}
	}
	return nil
}
