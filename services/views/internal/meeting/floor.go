package views

import (
	"math"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The running meeting: speaking times, the current speaker, the raised hands and the suggested next speaker. After
// the meeting: who approved the current minutes.

// speakingTime is the speaking time of people and constituencies in one session.
type speakingTime struct {
	item.Spoken
	// People who spoke, and constituencies that were present or spoke, in display order.
	people, perspectives []string
	// contributions counts the contributions of people, contributionsByConstituency those of constituencies.
	contributions, contributionsByConstituency map[string]uint32
}

// measureSpeaking measures a session. The constituency comes from the seat, or from the roll for people without a seat.
func measureSpeaking(s *aggregate.Aggregate, home *initiative.State, items []*aggregate.Aggregate) *speakingTime {
	t := &speakingTime{
		Spoken: item.Spoken{
			Perspective: map[string]string{}, Seconds: map[string]uint64{}, Heard: map[string]item.Heard{},
		},
		contributions: map[string]uint32{}, contributionsByConstituency: map[string]uint32{},
	}

	var order []string
	place := func(participant, code string, here int) {
		if _, known := t.Perspective[participant]; known {
			return
		}

		t.Perspective[participant] = code
		order = append(order, participant)

		if !slices.Contains(t.perspectives, code) {
			t.perspectives = append(t.perspectives, code)
		}

		h := t.Heard[code]
		h.People += here
		t.Heard[code] = h
	}

	for _, seat := range s.Session.Seats {
		if seat.MergedInto != "" {
			continue
		}
		here := 1
		if seat.Left {
			here = 0
		}
		place(seat.Participant, seat.Constituency, here)
	}

	for _, m := range home.Members {
		place(m.Participant, m.Constituency, 0)
	}

	for _, i := range items {
		for _, c := range i.Item.In(s.ID) {
			by := home.Person(c.By)
			code := t.Perspective[by]
			h := t.Heard[code]
			h.Seconds += uint64(c.Seconds)
			t.Heard[code] = h
			t.Seconds[by] += uint64(c.Seconds)
			t.contributions[by]++
			t.contributionsByConstituency[code]++
		}
	}

	for _, p := range order {
		if t.contributions[p] > 0 {
			t.people = append(t.people, p)
		}
	}

	t.perspectives = slices.DeleteFunc(t.perspectives, func(code string) bool {
		return t.Heard[code].People == 0 && t.contributionsByConstituency[code] == 0
	})

	return t
}

// undeclared is the code shared by people who declared no constituency.
const undeclared = "undeclared"

func (t *speakingTime) view() []*apiv1.TalkTime {
	var view []*apiv1.TalkTime
	for _, p := range t.people {
		view = append(view, &apiv1.TalkTime{
			Who: p, Seconds: clampSeconds(t.Seconds[p]), Contributions: t.contributions[p], People: 1,
		})
	}

	for _, code := range t.perspectives {
		h := t.Heard[code]
		line := &apiv1.TalkTime{
			Who: "constituency:" + code, Seconds: clampSeconds(h.Seconds), Contributions: t.contributionsByConstituency[code],
			People: uint32(h.People),
		}
		if code == "" {
			line.Who += undeclared
		}
		view = append(view, line)
	}

	return view
}

func clampSeconds(seconds uint64) uint32 { return uint32(min(seconds, math.MaxUint32)) }

// floorView returns the floor of the current item, or nil if there is none.
func floorView(
	s *aggregate.Aggregate, home *initiative.State, items []*aggregate.Aggregate, t *speakingTime,
) *apiv1.FloorView {
	at := slices.IndexFunc(items, func(a *aggregate.Aggregate) bool { return a.ID == s.Session.CurrentItem })
	if at < 0 {
		return nil
	}

	f := items[at].Item.Floor(s.ID)
	if len(home.Merged()) > 0 {
		var hands []string
		for _, who := range f.Hands {
			if who = home.Person(who); !slices.Contains(hands, who) {
				hands = append(hands, who)
			}
		}
		f.Speaking, f.Hands = home.Person(f.Speaking), hands
	}

	who, because := item.Suggest(f.Hands, t.Spoken)
	return &apiv1.FloorView{Speaking: f.Speaking, Since: timestamp(f.Since), Hands: f.Hands, Suggested: who, SuggestedBecause: string(because)}
}

// minutesSequence returns the last commit that changed the content of the minutes: the session, its contributions,
// its decisions and their follow-up.
func minutesSequence(s *aggregate.Aggregate, items, decisions []*aggregate.Aggregate) uint64 {
	last := s.Session.MinutesSeq
	for _, i := range items {
		last = max(last, i.Item.SaidSeq[s.ID])
	}

	for _, d := range decisions {
		last = max(last, d.Seq)
	}

	return last
}

// approvedBy returns the people who approved the minutes after a sequence. Earlier approvals refer to older minutes.
func approvedBy(s *session.State, since uint64) []string {
	var by []string
	for _, a := range s.Approvals {
		if a.Seq > since {
			by = append(by, a.Participant)
		}
	}
	return by
}
