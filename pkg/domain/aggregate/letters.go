package aggregate

import (
	"crypto/sha256"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file keeps a letter and its requests consistent (docs/rules/letters.md). Letters are part of the group's aggregate.

// MaxLetterRequests keeps the sending of a letter within one atomic batch.
const MaxLetterRequests = 100

// StandingRequests loads the requests that a letter names. A corrected wording takes the place of the one that was
// sent, and what is no longer a request to the same kind of addressee is left out.
func StandingRequests(ids []string, load Load) (requests []*Aggregate, err error) {
	for _, id := range ids {
		sent, err := load(Key{Decision, id})
		if err != nil {
			return nil, err
		}
		standing, err := standingOutcome(sent, load)
		if err != nil {
			return nil, err
		}

		if vote := standing.Decision; vote.Request() != nil && vote.Charter.ToOtherBody == sent.Decision.Charter.GetToOtherBody() {
			requests = append(requests, standing)
		}
	}
	return requests, nil
}

func standingOutcome(vote *Aggregate, load Load) (*Aggregate, error) {
	if !decision.IsTakenOver(vote.Decision) {
		return vote, nil
	}
	meeting, err := load(vote.sessionKey())
	if err != nil {
		return nil, err
	}

	for _, key := range voteKeys(meeting) { // a replacement comes after what it replaces
		other, err := load(key)
		if err != nil {
			return nil, err
		}
		if other.Decision.InPlaceOf == vote.ID && other.Decision.IsAdopted() && decision.IsTakenOver(vote.Decision) {
			vote = other
		}
	}
	return vote, nil
}

// ReasonInLetter returns the group's reason for a request, which a corrected wording keeps.
func ReasonInLetter(request *Aggregate, letters initiative.Letters, load Load) (_ decider.Words, err error) {
	for {
		if reason, hasOwn := letters.Reasons[request.ID]; hasOwn || request.Decision.InPlaceOf == "" {
			return reason, nil
		}

		successorSeq := request.Decision.FirstSeq
		request, err = load(Key{Decision, request.Decision.InPlaceOf})
		if err != nil || request.Decision.FirstSeq >= successorSeq { // an id that was struck and used again could close a circle
			return decider.Words{}, err
		}
	}
}

// MayTakeBackLetter reports whether nothing has come back yet. requests are the letter's StandingRequests.
func MayTakeBackLetter(letter *initiative.Letter, requests []*Aggregate) bool {
	return !slices.ContainsFunc(requests, func(request *Aggregate) bool {
		return decision.HasReplySince(request.Decision, letter.SentAt)
	})
}

func checkLetterReferences(group *Aggregate, cmd *commandv1.Command, load Load) error {
	if !group.Initiative.Opened {
		return nil // the group's own rules refuse the command
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_ExplainRequest:
		vote, err := loadWithin(group.Key, Key{Decision, c.ExplainRequest.Decision}, load)
		if err == nil && vote.Decision.Request() == nil {
			return decider.Refuse("decision/awaits-no-answer")
		}
		return err
	case *commandv1.Command_SendLetter:
		return checkLetter(group, c.SendLetter, load)
	case *commandv1.Command_TakeBackLetter:
		if letter := group.Initiative.Letters.ByID(c.TakeBackLetter.Letter); letter != nil {
			requests, err := StandingRequests(letter.AllRequests(), load)
			if err == nil && !MayTakeBackLetter(letter, requests) {
				return decider.Refuse("initiative/letter-answered")
			}
			return err
		}
	}
	return nil
}

func checkLetter(group *Aggregate, c *commandv1.SendLetter, load Load) error {
	ids, sent := slices.Concat(c.Requests, c.Reminders), group.Initiative.Letters.ByID(c.Letter)
	if sent != nil {
		ids = sent.AllRequests()
	}

	keys := keysWithin(group.Key, Decision, ids)
	switch {
	case !isValidIDPart(c.Letter), len(keys) == 0, len(keys) < len(ids):
		return decider.Refuse("command/malformed")
	case len(keys) > MaxLetterRequests:
		return decider.Refuse("command/too-many", "count", strconv.Itoa(len(keys)), "most", strconv.Itoa(MaxLetterRequests))
	}

	toOtherBodies := 0
	for i, key := range keys {
		vote, err := load(key)
		if err != nil {
			return err
		}

		fits := decision.NeedsLetter(vote.Decision)
		if isReminder := i >= len(c.Requests); isReminder { // its addressee must have had these words
			fits = !fits && vote.Decision.Request() != nil && vote.Decision.Progress() == decision.LabelWaiting
		}
		if sent == nil && !fits {
			return decider.Refuse("initiative/letter-outdated")
		}
		if vote.Decision.Charter.GetToOtherBody() {
			toOtherBodies++
		}
	}

	isMixed, isForOtherBody := toOtherBodies > 0 && toOtherBodies < len(keys), toOtherBodies == len(keys)
	if isMixed && sent == nil || isForOtherBody && len(c.LinkHash) > 0 {
		return decider.Refuse("initiative/letter-addressee")
	}
	return nil
}

// sendRequests takes the first event of SendLetter, which sends nothing if it only adds a link.
func sendRequests(event *eventv1.Event, load Load) (changes []SideEffect, err error) {
	requests, err := StandingRequests(event.GetLetterSent().GetRequests(), load)
	for _, request := range requests {
		sending := decision.SendByLetter(request.Decision, event.OccurredAt.AsTime())
		changes = append(changes, SideEffect{Key: request.Key, Events: decider.Events(event.OccurredAt, sending)})
	}
	return changes, err
}

// unsendRequests leaves a request sent that a later letter has too.
func unsendRequests(
	letters initiative.Letters, id string, load Load, at *timestamppb.Timestamp, now time.Time,
) (changes []SideEffect, err error) {
	letter := letters.ByID(id)
	requests, err := StandingRequests(letter.Requests, load)
	for _, request := range requests {
		latest, facts := letters.ByRequest(request.ID), decision.TakeBackSending(request.Decision, letter.SentAt)
		if len(facts) > 0 && (latest == nil || latest == letter) {
			events := decider.Events(at, facts...)
			if !isSameDay(letter.SentAt, now) {
				events = append(events, lostStepEvent(request.Decision, "", now))
			}
			changes = append(changes, SideEffect{Key: request.Key, Events: events})
		}
	}
	return changes, err
}

func keysOfLetter(groupKey Key, cmd *commandv1.Command, load Load) ([]Key, error) {
	group, err := load(groupKey)
	if err != nil {
		return nil, err
	}

	ids := cmd.GetSendLetter().GetRequests()
	if letter := group.Initiative.Letters.ByID(cmd.GetTakeBackLetter().GetLetter()); letter != nil {
		ids = letter.AllRequests()
	}
	return keysWithin(groupKey, Decision, ids[:min(len(ids), MaxLetterRequests)]), nil
}

func linkOf(cmd *commandv1.Command) string {
	return cmd.GetAnswerConfirmation().GetLink() + cmd.GetTakeBackStep().GetLink()
}

// withLetters also lets the link of a letter answer for the management, if that letter has the request.
func withLetters(
	room decision.Room, vote, group *Aggregate, cmd *commandv1.Command, load Load,
) (decision.Room, error) {
	room.IsInLetter = corrects(cmd) && group.Initiative.Letters.ByRequest(vote.ID) != nil

	secret := linkOf(cmd)
	if secret == "" {
		return room, nil
	}
	hash := sha256.Sum256([]byte(secret))
	letter := group.Initiative.Letters.ByLink(hash[:])
	if letter == nil {
		return room, nil
	}

	requests, err := StandingRequests(letter.AllRequests(), load)
	if slices.ContainsFunc(requests, func(request *Aggregate) bool { return request.Key == vote.Key }) {
		room.Management.LinkHash, room.LinkedLetterSeq = hash[:], letter.Seq
	}
	return room, err
}
