// Package personal answers the queries about personal data: all data about one person, the wordings that can be erased,
// and the data that is older than the department's retention periods.
package personal

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strconv"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// Endpoints returns the queries of this package.
func Endpoints(s *store.Store) []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(query.PersonalRecord, store.CaughtUp(s, getPersonalRecord)),
		bus.Handle(query.OwnMeetings, store.CaughtUp(s, listOwnMeetings)),
		bus.Handle(query.PersonalTexts, store.CaughtUp(s, listTextKeys)),
		bus.Handle(query.UncutNotes, store.CaughtUp(s, listUncutNotes)),
		bus.Handle(query.ListWordings, store.AtSequence(s, listWordings)),
		bus.Handle(query.WordingKeys, store.CaughtUp(s, listWordingKeys)),
		bus.Handle(query.GetRetention, store.WithReader(s, getRetention)),
		bus.Handle(query.Overdue, store.CaughtUp(s, listOverdue)),
	}
}

// listTextKeys returns the ids of the encryption keys of all texts ("words") that belong to a participant in an
// initiative. The background service that erases people (the clerk) destroys these keys.
func listTextKeys(ctx context.Context, ws *store.Workspace, req *apiv1.WordsOfRequest) (*apiv1.WordsOfResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	// After this response the clerk may have all of the person's keys destroyed, and the search needs that of her name.
	if err := ws.AwaitNameSearch(ctx); err != nil {
		return nil, err
	}

	resp := &apiv1.WordsOfResponse{Forgotten: group.Initiative.IsErased(req.Participant)}

	if req.OnlyKnown {
		return resp, nil
	}

	return resp, eachStreamOfInitiative(ctx, ws, group.ID, func(s stream) error {
		resp.Keys = append(resp.Keys, aggregate.KeysToErase(req.Participant, s.commits)...)
		return nil
	})
}

// personalEntry is an event that involves a person, with its texts still encrypted.
type personalEntry struct {
	*apiv1.OfOneEntry
	seq       uint64
	agg       *aggregate.Aggregate
	texts     []decider.Words
	answers   []*eventv1.NamedAnswer // the person's answers, if the event submits a questionnaire
	selection *eventv1.Selection
}

// getPersonalRecord returns, in log order, the events of an initiative that a participant caused or that mention them.
// It is used to export a person's data, so it removes all data about other people. The API's names for this export
// start with "OfOne", meaning "about one person".
func getPersonalRecord(
	ctx context.Context, ws *store.Workspace, req *apiv1.OfOneRequest,
) (*apiv1.OfOneResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	isOtherMember := map[string]bool{} // has every member's id; false only for the requested participant
	for _, member := range group.Initiative.Members {
		isOtherMember[member.Participant] = member.Participant != req.Participant
	}
	if _, enrolled := isOtherMember[req.Participant]; !enrolled {
		return nil, decider.Refuse("initiative/not-enrolled", "participant", req.Participant)
	}

	var entries []personalEntry
	var written groupTexts
	err = eachStreamOfInitiative(ctx, ws, group.ID, func(s stream) error {
		agg := aggregate.NewReadOnly(s.key)
		streamEntries, err := s.personalEntries(agg, group.Initiative, req.Participant, isOtherMember)
		entries = append(entries, streamEntries...)
		written.add(agg)
		return err
	})
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(entries, func(a, b personalEntry) int { return cmp.Compare(a.seq, b.seq) })

	withdrawnEarly, err := ws.WithdrawnEarly(ctx, written.items)
	if err != nil {
		return nil, err
	}
	isTakenBackByOther := func(agg *aggregate.Aggregate) bool {
		return agg.Kind == aggregate.Item && slices.Contains(withdrawnEarly, agg.ID) && agg.Item.ProposedBy != req.Participant
	}
	written.items = slices.DeleteFunc(written.items, isTakenBackByOther)

	resp, decrypter := &apiv1.OfOneResponse{}, ws.Decrypter()
	return resp, decrypter.Build(ctx, func(decrypt present.Decrypt) {
		resp.Title = decrypt(group.Initiative.Title)
		resp.Mentions = written.mentions(req.Participant, group.Initiative, decrypter, decrypt)
		resp.Entries = nil // Build runs this twice: to collect the encrypted texts, then to fill them in
		for _, entry := range entries {
			if !isTakenBackByOther(entry.agg) {
				entry.Title = decrypt(entry.agg.Title())
			}

			entry.Texts = answerTexts(entry.agg.Questionnaire, entry.answers, decrypt)
			entry.Texts = append(entry.Texts, selectionTexts(entry.agg.Decision, entry.selection, decrypt)...)
			for _, text := range entry.texts {
				shown := audience.FinishPassage(decrypt(text)) // in a passage, a hidden name is still a mask
				entry.Texts = append(entry.Texts, &apiv1.OfOneText{Field: text.Field, Text: shown})
			}
			resp.Entries = append(resp.Entries, entry.OfOneEntry)
		}
	})
}

// personalEntries folds the stream into agg, and returns the events that involve a participant. isOtherMember is true
// for the ids of all other members. Those ids are removed from the events.
func (s stream) personalEntries(
	agg *aggregate.Aggregate, group *initiative.State, participant string, isOtherMember map[string]bool,
) (entries []personalEntry, err error) {
	ownKeyIDs := aggregate.TextKeyIDs(participant, s.commits)
	for i, commit := range s.commits {
		if err := agg.Apply(s.seqs[i], commit); err != nil {
			return nil, err
		}

		for _, event := range commit.Events {
			// texts are the encrypted texts that
			// the participant may see. involved is false if the event does not concern the participant.
			redactedEvent, texts, involved := aggregate.PersonalEvent(participant, commit, event, ownKeyIDs, isOtherMember)
			if !involved {
				continue
			}

			if ballot, ok := redactedEvent.(*eventv1.BallotCast); ok && ballot.Participant == participant {
				// The event does not store who cast the ballot, which follows from the commit's actor.
				ballot.Origin = cmp.Or(ballot.Origin, agg.Decision.Ballots[participant].Origin)
			}

			clearSidesOfOtherSeats(redactedEvent.ProtoReflect(), group, participant)
			encoded, err := protojson.Marshal(redactedEvent)
			if err != nil {
				return nil, err
			}

			entry := &apiv1.OfOneEntry{
				At: event.OccurredAt, Event: event.Name(), Kind: string(s.key.Kind), Id: s.key.ID, Facts: string(encoded),
			}
			entries = append(entries, personalEntry{
				OfOneEntry: entry, seq: s.seqs[i], agg: agg,
				texts: texts, answers: event.GetAnswersSubmitted().GetAnswers(), selection: selectionIn(redactedEvent),
			})
		}
	}

	return entries, nil
}

// answerTexts lists a person's questionnaire answers for their data export: each question, followed by the answer. A
// point on a scale (the field "degree") and "none of these" are returned as codes, which the client translates.
func answerTexts(
	state *questionnaire.State, answers []*eventv1.NamedAnswer, decrypt present.Decrypt,
) (texts []*apiv1.OfOneText) {
	addText := func(field, text string) { texts = append(texts, &apiv1.OfOneText{Field: field, Text: text}) }
	for _, answer := range answers {
		i := slices.IndexFunc(state.Questions, func(q questionnaire.Question) bool { return q.Code == answer.Question })
		if i < 0 {
			continue
		}

		question := state.Questions[i]
		addText("question", decrypt(question.Text))
		for _, option := range question.Options {
			switch {
			case !slices.Contains(answer.Options, option.Code):
				continue
			case option.Title.Sealed != nil:
				addText("option", decrypt(option.Title))
			case option.Code == questionnaire.NoneOfThese:
				addText("none", option.Code)
			default:
				addText("degree", option.Code)
			}
		}
		if answer.Number != nil {
			addText("number", strconv.Itoa(int(*answer.Number)))
		}
	}

	return texts
}

// stream holds all commits of one aggregate. seqs has the log sequence of each.
type stream struct {
	key     aggregate.Key
	seqs    []uint64
	commits []*eventv1.Commit
}

func eachStreamOfInitiative(ctx context.Context, ws *store.Workspace, id string, visit func(stream) error) error {
	// The keys of the initiative's aggregates start with "<id>:". The range selects them, because ';' follows ':'.
	const isInitiative, belongsToIt = `kind = ? AND key = ?`, `kind <> ? AND key >= ? AND key < ?`
	return eachStream(ctx, ws, visit, isInitiative+` OR `+belongsToIt,
		aggregate.Initiative, id, aggregate.Workspace, id+":", id+";")
}

func eachStream(
	ctx context.Context, ws *store.Workspace, visit func(stream) error, condition string, args ...any,
) error {
	query := sqlq.On(ctx, ws.DB).Query(`SELECT kind, key, seq, body
		FROM record JOIN aggregate ON aggregate.id = record.aggregate
		WHERE `+condition+` ORDER BY record.aggregate, seq`, args...)

	var current stream
	var key aggregate.Key
	var seq uint64
	var body sql.RawBytes
	err := query.EachInto([]any{&key.Kind, &key.ID, &seq, &body}, func() error {
		if key != current.key && len(current.commits) > 0 {
			if err := visit(current); err != nil {
				return err
			}
			current = stream{}
		}

		commit := &eventv1.Commit{}
		current.key = key
		current.seqs = append(current.seqs, seq)
		current.commits = append(current.commits, commit)
		return proto.Unmarshal(body, commit)
	})
	if err != nil || len(current.commits) == 0 {
		return err
	}

	return visit(current)
}
