package meeting

import (
	"cmp"
	"math"
	"slices"

	"tavolo/pkg/domain/item"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
)

// speakingTime sums how long and how often each person and each constituency (stakeholder group) spoke in one session.
type speakingTime struct {
	item.Spoken
	// The people and their constituencies, in display order.
	people, constituencies             []string
	turnsByPerson, turnsByConstituency map[string]uint32
}

// addPerson registers a possible speaker with their constituency (stakeholder group). If isPresent is set, it also
// increments the constituency's head count. It ignores a person who is already registered.
func (t *speakingTime) addPerson(participant, constituency string, isPresent bool) {
	constituencyByPerson, totalsByConstituency := t.Perspective, t.Heard
	if _, isRegistered := constituencyByPerson[participant]; isRegistered {
		return
	}

	constituencyByPerson[participant] = constituency
	t.people = append(t.people, participant)
	if !slices.Contains(t.constituencies, constituency) {
		t.constituencies = append(t.constituencies, constituency)
	}

	total := totalsByConstituency[constituency]
	if isPresent {
		total.People++
	}
	totalsByConstituency[constituency] = total
}

// addTurn adds one contribution to the totals of its speaker and of the speaker's constituency.
func (t *speakingTime) addTurn(speaker string, seconds uint64) {
	constituency, totalsByConstituency := t.Perspective[speaker], t.Heard
	total := totalsByConstituency[constituency]
	total.Seconds += seconds
	totalsByConstituency[constituency] = total

	t.Seconds[speaker] += seconds
	t.turnsByPerson[speaker]++
	t.turnsByConstituency[constituency]++
}

// measureSpeaking sums the speaking time in the session, by person and by constituency (stakeholder group). A person's
// constituency comes from the attendance list, or from the group's member list if they did not attend.
func (r *sessionRecord) measureSpeaking() *speakingTime {
	speaking := &speakingTime{
		Spoken: item.Spoken{
			Perspective: map[string]string{}, Seconds: map[string]uint64{}, Heard: map[string]item.Heard{},
		},
		turnsByPerson: map[string]uint32{}, turnsByConstituency: map[string]uint32{},
	}

	for _, seat := range r.meeting.Session.Seats {
		if seat.MergedInto == "" { // not a duplicate of another attendee
			speaking.addPerson(seat.Participant, seat.Constituency, !seat.Left)
		}
	}
	for _, member := range r.group.Initiative.Members {
		const isPresent = false // attendees are already registered
		speaking.addPerson(member.Participant, member.Constituency, isPresent)
	}

	for _, topic := range r.items {
		for _, c := range topic.Item.ContributionsIn(r.meeting.ID) {
			speaker := r.group.Initiative.CanonicalID(c.By)
			speaking.addTurn(speaker, uint64(c.Seconds))
		}
	}

	return speaking
}

// views returns the totals of the people who spoke, followed by the totals of the constituencies that are present or
// spoke.
func (t *speakingTime) views() (views []*apiv1.TalkTime) {
	add := func(who string, seconds uint64, turns uint32, people int) {
		views = append(views, &apiv1.TalkTime{
			Who: who, Seconds: uint32(min(seconds, math.MaxUint32)), Contributions: turns, People: uint32(people),
		})
	}

	for _, id := range t.people {
		if turns := t.turnsByPerson[id]; turns > 0 {
			add(id, t.Seconds[id], turns, 1)
		}
	}
	totalsByConstituency := t.Heard
	for _, code := range t.constituencies {
		total, turns := totalsByConstituency[code], t.turnsByConstituency[code]
		if total.People > 0 || turns > 0 {
			add("constituency:"+cmp.Or(code, present.Undeclared), total.Seconds, turns, total.People)
		}
	}

	return views
}

// floorView returns the current speaker, the raised hands and the suggested next speaker. It returns nil if the session
// has no current agenda item.
func (r *sessionRecord) floorView(speaking *speakingTime) *apiv1.FloorView {
	current := findByID(r.items, r.meeting.Session.CurrentItem)
	if current == nil {
		return nil
	}

	floor := current.Item.Floor(r.meeting.ID)
	// If duplicate members were merged, one person may have raised a hand under two ids. List that person only once.
	if group := r.group.Initiative; len(group.Merged()) > 0 {
		var hands []string
		for _, participant := range floor.Hands {
			if person := group.CanonicalID(participant); !slices.Contains(hands, person) {
				hands = append(hands, person)
			}
		}
		floor.Speaking, floor.Hands = group.CanonicalID(floor.Speaking), hands
	}

	suggested, reason := item.SuggestSpeaker(floor.Hands, speaking.Spoken)
	return &apiv1.FloorView{
		Speaking: floor.Speaking, Since: present.Time(floor.Since), Hands: floor.Hands,
		Suggested: suggested, SuggestedBecause: string(reason),
	}
}
