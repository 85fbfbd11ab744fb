package views

import (
	"context"
	"database/sql"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// wordsOf returns the keys of all words that a participant owns in an initiative. The clerk needs them to erase the
// person.
func (v *Views) wordsOf(ctx context.Context, q *apiv1.WordsOfRequest) (*apiv1.WordsOfResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, 0, true); err != nil {
		return nil, err
	}

	home, err := v.mustFold(ctx, q.Workspace, aggregate.Initiative, q.Initiative)
	if err != nil {
		return nil, err
	}

	answer := &apiv1.WordsOfResponse{Forgotten: home.Initiative.Forgot(q.Participant)}
	if q.OnlyKnown {
		return answer, nil
	}

	return answer, v.forEachInInitiative(ctx, q.Workspace, q.Initiative,
		func(_ aggregate.Key, _ []uint64, commits []*eventv1.Commit) error {
			answer.Keys = append(answer.Keys, aggregate.WordsOf(q.Participant, commits)...)
			return nil
		})
}

// forEachInInitiative calls with for every aggregate of an initiative with all its commits, in order of creation.
func (v *Views) forEachInInitiative(
	ctx context.Context, ws, initiative string,
	with func(key aggregate.Key, seqs []uint64, commits []*eventv1.Commit) error,
) error {
	return v.forEachAggregate(ctx, ws, with, `kind = ? AND key = ? OR kind <> ? AND key >= ? AND key < ?`,
		// ';' follows ':' in ASCII.
		aggregate.Initiative, initiative, aggregate.Workspace, initiative+":", initiative+";")
}

// forEachAggregate does the same for every aggregate that matches a condition.
func (v *Views) forEachAggregate(
	ctx context.Context, ws string, with func(key aggregate.Key, seqs []uint64, commits []*eventv1.Commit) error,
	where string, args ...any,
) error {
	rows, err := v.read(ws).QueryContext(ctx, `SELECT record.aggregate, kind, key, seq, body FROM record JOIN aggregate ON aggregate.id = record.aggregate
		WHERE `+where+` ORDER BY record.aggregate, seq`, args...)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()

	var last int64
	var key aggregate.Key
	var seqs []uint64
	var commits []*eventv1.Commit

	for rows.Next() {
		var of, seq int64
		var at aggregate.Key

		var body sql.RawBytes
		if err := rows.Scan(&of, &at.Kind, &at.ID, &seq, &body); err != nil {
			return err
		}

		if of != last && len(commits) > 0 {
			if err := with(key, seqs, commits); err != nil {
				return err
			}
			seqs, commits = nil, nil
		}

		last, key = of, at
		c := &eventv1.Commit{}
		if err := proto.Unmarshal(body, c); err != nil {
			return err
		}

		seqs, commits = append(seqs, uint64(seq)), append(commits, c)
	}

	if err := rows.Err(); err != nil || len(commits) == 0 {
		return err
	}

	return with(key, seqs, commits)
}
