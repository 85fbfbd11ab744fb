package entrycontent

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Digest returns a value that changes with what the public reads about an outcome, and with nothing else. A text counts
// by its key, because the projector cannot decrypt, so the same words are another text when they are typed anew.
func Digest(vote, agendaItem, meeting *aggregate.Aggregate, group *initiative.State) (string, error) {
	const outsider = ""
	outcome := Outcome{
		Vote: vote.WithoutSides(outsider, group).Decision, Item: agendaItem.Item,
		Meeting: meeting.WithoutSides(outsider, group).Session, At: vote.Decision.ClosedAt, WithFigures: true,
	}

	entry := &feedv1.Entry{}
	outcome.Fill(entry, func(text decider.Words) string { return hex.EncodeToString(text.Sealed.GetKeyId()) })
	// The proof changes with each correction, and the other two with the version of Tavolo.
	entry.Proof, entry.RuleInWords, entry.RoleRules = nil, nil, ""

	encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(entry)
	if err != nil {
		return "", fmt.Errorf("encode feed entry: %w", err)
	}
	sum := sha256.Sum256(encoded)
	return hex.EncodeToString(sum[:16]), nil
}
