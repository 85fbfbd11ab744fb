package erasure

import (
	"database/sql"
	"slices"
	"strings"
	"time"

	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// An erasure covers every seat that is merged with one of the person's. Such a seat may be another person's, so it has a
// plan of its own, which spares its account and leaves it a whole week. Splitting the seats ends that plan.
//
// These plans are derived from the request and the merges whenever they are read. They are stored only when the request
// begins, because the merges go with it.

func (p erasurePlan) isOfMergedSeat() bool { return strings.Contains(p.id, accountdb.MergedSeatMark) }

// withMergedSeats returns the plans, and those that derive from them.
func (e *Eraser) withMergedSeats(conn accountdb.Conn, plans []erasurePlan) ([]erasurePlan, error) {
	all := slices.Clone(plans)
	for _, plan := range plans {
		derived, err := e.plansOfMergedSeats(conn, plan)
		if err != nil {
			return nil, err
		}
		all = append(all, derived...)
	}
	return all, nil
}

// plansOfMergedSeats returns none after inactivity, because each inactive seat has a request of its own.
func (e *Eraser) plansOfMergedSeats(conn accountdb.Conn, request erasurePlan) (plans []erasurePlan, err error) {
	if request.begun || request.isOfMergedSeat() || e.decryptReason(request).Unused {
		return nil, nil
	}

	covered, err := request.findPerson(conn, request.settledMerges())
	if err != nil {
		return nil, err
	}

	for _, own := range slices.Clone(covered.seats) {
		merges, err := mergesOf(conn, own)
		if err != nil {
			return nil, err
		}

		for _, merge := range merges {
			other := &peoplev1.Seat{Workspace: own.Workspace, Initiative: own.Initiative, Participant: merge.participant}
			if covered.hasSeat(other) {
				continue
			}
			covered.seats = append(covered.seats, other)

			due := request.due
			if merge.createdAt > request.askedAt {
				due = max(due, time.Unix(merge.createdAt, 0).Add(erasureCancelPeriod).Unix())
			}
			plans = append(plans, erasurePlan{
				id: request.id + accountdb.MergedSeatMark + other.Participant, askedAt: request.askedAt, due: due,
				workspace: other.Workspace, initiative: other.Initiative, participant: other.Participant,
			})
		}
	}
	return plans, nil
}

// mergedSeat is a seat, and since when it is one person with another, in Unix seconds.
type mergedSeat struct {
	participant string
	createdAt   int64
}

// mergesOf returns all seats that are one person with this one.
func mergesOf(conn accountdb.Conn, seat *peoplev1.Seat) ([]mergedSeat, error) {
	query := conn.Query(`WITH own AS (SELECT first, created FROM merged WHERE workspace = ?1 AND initiative = ?2 AND participant = ?3)
		SELECT first, created FROM own
		UNION ALL SELECT participant, max(created, coalesce((SELECT created FROM own), 0)) FROM merged
			WHERE workspace = ?1 AND initiative = ?2 AND first = coalesce((SELECT first FROM own), ?3) AND participant <> ?3
		ORDER BY 1`, seat.Workspace, seat.Initiative, seat.Participant)
	return query.Values(func(row *sql.Rows, other *mergedSeat) error { return row.Scan(&other.participant, &other.createdAt) })
}

// storeMergedSeats stores the plans that derive from a request which now begins. It returns those that are due too.
func (e *Eraser) storeMergedSeats(tx *accountdb.Tx, request erasurePlan) (due []erasurePlan, err error) {
	plans, err := e.plansOfMergedSeats(tx.Conn, request)
	if err != nil {
		return nil, err
	}

	for _, plan := range plans {
		// A restore can bring back the request as not begun, beside this plan from the list of erasures.
		isStored, err := tx.Query(`SELECT 1 FROM leaving WHERE id = ?`, plan.id).Exists()
		if err == nil && !isStored {
			err = e.insert(tx, plan, nil)
		}
		if err == nil {
			err = e.listRequest(plan)
		}
		if err != nil {
			return nil, err
		}

		if plan.due <= e.db.Now().Unix() && !isStored {
			due = append(due, plan)
		}
	}
	return due, nil
}
