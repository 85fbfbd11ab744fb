package projector

import (
	"cmp"
	"context"
	"database/sql"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// FormerName is a name that a member had until the commit at Seq replaced or erased it.
type FormerName struct {
	Seq                     uint64
	Initiative, Participant string
	Name                    *peoplev1.SealedWords
}

// writeFormerName needs the state before the commit.
func (b *batch) writeFormerName(tx sqlq.Conn, group *aggregate.Aggregate, seq uint64, event *eventv1.Event) error {
	participant := cmp.Or(event.GetParticipantNamed().GetParticipant(), event.GetParticipantForgotten().GetParticipant())
	if participant == "" {
		return nil
	}

	members := group.Initiative.Members
	i := slices.IndexFunc(members, func(m initiative.Member) bool { return m.Participant == participant })
	if i < 0 || members[i].Name.Sealed == nil {
		return nil
	}

	name := &peoplev1.SealedWords{Commit: members[i].Name.Commit, Field: members[i].Name.Field, Sealed: members[i].Name.Sealed}
	encoded, err := proto.Marshal(name)
	if err != nil {
		return err
	}

	b.FormerNames = append(b.FormerNames, FormerName{Seq: seq, Initiative: group.ID, Participant: participant, Name: name})
	return tx.Exec(`INSERT OR IGNORE INTO former_name (seq, initiative, participant, name) VALUES (?, ?, ?, ?)`,
		int64(seq), group.ID, participant, encoded)
}

// FormerNamesAfter returns the names that the commits after seq have ended, the earliest first.
func FormerNamesAfter(ctx context.Context, db sqlq.Querier, seq uint64) ([]FormerName, error) {
	query := sqlq.On(ctx, db).Query(
		`SELECT seq, initiative, participant, name FROM former_name WHERE seq > ? ORDER BY seq`, int64(seq))
	return query.Values(func(row *sql.Rows, former *FormerName) error {
		var encoded []byte
		if err := row.Scan(&former.Seq, &former.Initiative, &former.Participant, &encoded); err != nil {
			return err
		}
		former.Name = &peoplev1.SealedWords{}
		return proto.Unmarshal(encoded, former.Name)
	})
}
