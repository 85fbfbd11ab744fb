package views

import (
	"context"
	"slices"
	"strconv"

	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// personalRecord returns everything that the record has about a participant: their actions and words, and the events
// that name them. Each event appears once, with the participant's own words and the group's, but without other people.
func (v *Views) personalRecord(ctx context.Context, q *apiv1.OfOneRequest) (*apiv1.OfOneResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, 0, true); err != nil {
		return nil, err
	}

	home, err := v.mustFold(ctx, q.Workspace, aggregate.Initiative, q.Initiative)
	if err != nil {
		return nil, err
	}

	others := map[string]bool{}
	for _, m := range home.Initiative.Members {
		others[m.Participant] = m.Participant != q.Participant
	}

	if _, member := others[q.Participant]; !member {
		return nil, decider.Refuse("initiative/not-enrolled", "participant", q.Participant)
	}

	type entry struct {
		*apiv1.OfOneEntry
		seq   uint64
		title decider.Words
		texts []decider.Words
		// of is the questionnaire that the entry answers, or nil.
		of      *questionnaire.State
		answers []*eventv1.NamedAnswer
	}

	var all []*entry
	err = v.forEachInInitiative(ctx, q.Workspace, q.Initiative,
		func(key aggregate.Key, seqs []uint64, commits []*eventv1.Commit) error {
			a := aggregate.ToRead(key)
			var here []*entry
			own := aggregate.WordsOf(q.Participant, commits)
			for i, c := range commits {
				for _, e := range c.Events {
					fact, texts, involved := aggregate.OfOne(q.Participant, c, e, own, others)
					if !involved {
						continue
					}

					facts, err := protojson.Marshal(fact)
					if err != nil {
						return err
					}

					x := &entry{
						OfOneEntry: &apiv1.OfOneEntry{
							At: e.OccurredAt, Event: e.Name(), Kind: string(key.Kind), Id: key.ID, Facts: string(facts),
						},
						seq: seqs[i], texts: texts,
					}

					if answers := e.GetAnswersSubmitted(); answers != nil {
						x.of, x.answers = a.Questionnaire, answers.Answers
					}

					here = append(here, x)
				}

				if err := a.Apply(seqs[i], c); err != nil {
					return err
				}
			}

			for _, x := range here {
				x.title = a.Title()
			}

			all = append(all, here...)
			return nil
		})
	if err != nil {
		return nil, err
	}

	slices.SortStableFunc(all, func(a, b *entry) int { return int(int64(a.seq) - int64(b.seq)) })
	answer := &apiv1.OfOneResponse{}

	err = v.words(q.Workspace).unrestricted().twice(ctx, func(open func(decider.Words) string) {
		answer.Title, answer.Entries = open(home.Initiative.Title), nil
		for _, x := range all {
			x.Title, x.Texts = open(x.title), answeredTexts(x.of, x.answers, open)
			for _, t := range x.texts {
				x.Texts = append(x.Texts, &apiv1.OfOneText{Field: t.Field, Text: open(t)})
			}
			answer.Entries = append(answer.Entries, x.OfOneEntry)
		}
	})

	return answer, err
}

// answeredTexts returns each answered question with the chosen options. Degrees of a scale, "none of these" and numbers are
// codes, which every client has words for.
func answeredTexts(q *questionnaire.State, answers []*eventv1.NamedAnswer, open opener) (texts []*apiv1.OfOneText) {
	add := func(field, text string) { texts = append(texts, &apiv1.OfOneText{Field: field, Text: text}) }
	for _, a := range answers {
		at := slices.IndexFunc(q.Questions, func(x questionnaire.Question) bool { return x.Code == a.Question })
		if at < 0 {
			continue
		}

		add("question", open(q.Questions[at].Text))
		for _, o := range q.Questions[at].Options {
			switch {
			case !slices.Contains(a.Options, o.Code):
			case o.Title.Sealed != nil:
				add("option", open(o.Title))
			case o.Code == questionnaire.NoneOfThese:
				add("none", o.Code)
			default:
				add("degree", o.Code)
			}
		}

		if a.Number != nil {
			add("number", strconv.Itoa(int(*a.Number)))
		}
	}

	return texts
}
