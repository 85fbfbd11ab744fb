package erasure

import (
	"cmp"
	"database/sql"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// A person who joined a group twice has two seats, and each may have an account. Once the merge is confirmed, an erasure
// covers them all, whichever of them it names.

// heldSeat is a seat with its account, which is empty if it has none.
type heldSeat struct {
	*peoplev1.Seat
	account string
}

// seatsOfPerson returns a seat and those that confirmed merges join with it, the first seat first.
func seatsOfPerson(conn accountdb.Conn, seat *peoplev1.Seat) ([]heldSeat, error) {
	query := conn.Query(`WITH confirmed AS (SELECT participant, first FROM merged WHERE known AND workspace = ?1 AND initiative = ?2),
			person AS (SELECT coalesce((SELECT first FROM confirmed WHERE participant = ?3), ?3) AS first),
			seat AS (SELECT first AS participant, first FROM person UNION SELECT participant, first FROM confirmed JOIN person USING (first))
		SELECT seat.participant, coalesce(account, '') FROM seat
		LEFT JOIN membership ON workspace = ?1 AND initiative = ?2 AND membership.participant = seat.participant
		ORDER BY seat.participant <> first, seat.participant`, seat.Workspace, seat.Initiative, seat.Participant)

	return sqlq.Values(query, func(row *sql.Rows, held *heldSeat) error {
		held.Seat = &peoplev1.Seat{Workspace: seat.Workspace, Initiative: seat.Initiative}
		return row.Scan(&held.Participant, &held.account)
	})
}

// planForParticipant prefers an account, so that the person learns of the erasure and can cancel it.
func planForParticipant(conn accountdb.Conn, workspace, initiative, participant string) (erasurePlan, error) {
	account, err := conn.ParticipantAccount(workspace, initiative, participant)
	if err != nil {
		return erasurePlan{}, err
	}
	seats, err := seatsOfPerson(conn, &peoplev1.Seat{Workspace: workspace, Initiative: initiative, Participant: participant})
	if err != nil {
		return erasurePlan{}, err
	}

	for _, seat := range seats {
		account = cmp.Or(account, seat.account)
	}
	if account != "" {
		return erasurePlan{account: account, workspace: workspace}, nil
	}
	return erasurePlan{workspace: workspace, initiative: initiative, participant: seats[0].Participant}, nil
}

// accountsAndParticipants returns the accounts and the seats that the erasure covers. If the person has no account,
// accounts contains one empty string.
func (p erasurePlan) accountsAndParticipants(conn accountdb.Conn) (accounts []string, seats []*peoplev1.Seat, err error) {
	if p.account == "" {
		seats, err = p.seatsWithoutAccount(conn)
		return []string{""}, seats, err
	}

	accounts, seats, err = followMerges(conn, p.account)
	isElsewhere := func(seat *peoplev1.Seat) bool { return p.workspace != "" && seat.Workspace != p.workspace }
	return accounts, slices.DeleteFunc(seats, isElsewhere), err
}

// seatsWithoutAccount spares a seat whose account was merged in after the request, because its person was not told.
func (p erasurePlan) seatsWithoutAccount(conn accountdb.Conn) (seats []*peoplev1.Seat, err error) {
	all, err := seatsOfPerson(conn, &peoplev1.Seat{Workspace: p.workspace, Initiative: p.initiative, Participant: p.participant})
	for _, held := range all {
		if held.account == "" || held.Participant == p.participant {
			seats = append(seats, held.Seat)
		}
	}
	return seats, err
}

// followMerges returns all accounts and seats of the person who has an account, in all workspaces.
func followMerges(conn accountdb.Conn, account string) (accounts []string, seats []*peoplev1.Seat, err error) {
	accounts = []string{account}
	for i := 0; i < len(accounts); i++ { // accounts grows in the loop
		query := conn.Query(`SELECT workspace, initiative, participant FROM membership
			WHERE account = ? AND participant <> '' ORDER BY workspace, initiative`, accounts[i])
		own, err := sqlq.Messages(query, func(row *sql.Rows, seat *peoplev1.Seat) error {
			return row.Scan(&seat.Workspace, &seat.Initiative, &seat.Participant)
		})
		if err != nil {
			return nil, nil, err
		}

		for _, seat := range own {
			joined, err := seatsOfPerson(conn, seat)
			if err != nil {
				return nil, nil, err
			}
			for _, held := range joined {
				if held.account != "" && !slices.Contains(accounts, held.account) {
					accounts = append(accounts, held.account)
				}
				if !slices.ContainsFunc(seats, func(s *peoplev1.Seat) bool { return proto.Equal(s, held.Seat) }) {
					seats = append(seats, held.Seat)
				}
			}
		}
	}

	return accounts, seats, nil
}
