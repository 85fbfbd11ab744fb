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

func (t *speakingTime) addConstituency(code string, isPresent bool) {
	total, isKnown := t.Heard[code]
	if !isKnown {
		t.constituencies = append(t.constituencies, code)
	}
	if isPresent {
		total.People++
	}
	t.Heard[code] = total
}

func (t *speakingTime) addTurn(speaker string, seconds uint64) {
	constituency, timeByConstituency := t.Perspective[speaker], t.Heard
	total := timeByConstituency[constituency]
	total.Seconds += seconds
	timeByConstituency[constituency] = total

	t.Seconds[speaker] += seconds
	t.turnsByPerson[speaker]++
	t.turnsByConstituency[constituency]++
}

// A person's constituency comes from the attendance list, or from the group's member list if they did not attend.
func (r *sessionRecord) measureSpeaking() *speakingTime {
	speaking := &speakingTime{
		Perspective:   map[string]string{},
		Seconds:       map[string]uint64{},
		Heard:         map[string]item.Heard{},
		turnsByPerson: map[string]uint32{}, turnsByConstituency: map[string]uint32{},
	}

	meeting, group, unlisted := r.meeting.Session, r.group.Initiative, r.speakersAndHands()
	addPerson := func(participant, constituency string) {
		if unlisted[participant] {
			delete(unlisted, participant)
			speaking.people, speaking.Perspective[participant] = append(speaking.people, participant), constituency
			speaking.addConstituency(constituency, false)
		}
	}
	for i := range meeting.Seats {
		if seat := &meeting.Seats[i]; seat.MergedInto == "" {
			speaking.addConstituency(seat.Constituency, !seat.Left)
			addPerson(seat.Participant, seat.Constituency)
		}
	}
	for i := 0; i < len(group.Members) && len(unlisted) > 0; i++ {
		addPerson(group.Members[i].Participant, group.CapacityOf(&group.Members[i]).Constituency)
	}

	for _, storedItem := range r.items {
		for _, c := range storedItem.Item.ContributionsIn(r.meeting.ID) {
			speaking.addTurn(group.CanonicalID(c.By), uint64(c.Seconds))
		}
	}

	return speaking
}

// speakersAndHands returns the people who spoke in the meeting or wait to. In a large room they are few.
func (r *sessionRecord) speakersAndHands() map[string]bool {
	people := map[string]bool{}
	for _, storedItem := range r.items {
		for _, c := range storedItem.Item.ContributionsIn(r.meeting.ID) {
			people[r.group.Initiative.CanonicalID(c.By)] = true
		}
		for _, participant := range storedItem.Item.Floor(r.meeting.ID).Hands {
			people[r.group.Initiative.CanonicalID(participant)] = true
		}
	}

	return people
}

func (r *sessionRecord) talkTimes(speaking *speakingTime) (views []*apiv1.TalkTime) {
	for _, id := range speaking.people {
		if turns := speaking.turnsByPerson[id]; turns > 0 {
			views = append(views, talkTime(id, speaking.Seconds[id], turns, 1))
		}
	}

	if r.meeting.HidesSides() {
		return views
	}

	speakers := map[string]uint32{}
	for id := range speaking.turnsByPerson {
		speakers[speaking.Perspective[id]]++
	}
	for _, code := range speaking.constituencies {
		if total, turns := speaking.Heard[code], speaking.turnsByConstituency[code]; total.People > 0 || turns > 0 {
			view := talkTime("constituency:"+cmp.Or(code, present.Undeclared), total.Seconds, turns, total.People)
			view.Speakers = speakers[code]
			views = append(views, view)
		}
	}

	return views
}

func talkTime(who string, seconds uint64, turns uint32, people int) *apiv1.TalkTime {
	return &apiv1.TalkTime{
		Who: who, Seconds: uint32(min(seconds, math.MaxUint32)), Contributions: turns, People: uint32(people),
	}
}

func (r *sessionRecord) floorView(speaking *speakingTime) *apiv1.FloorView {
	current := findByID(r.items, r.meeting.Session.CurrentItem)
	if current == nil {
		return nil
	}

	speakerQueue := current.Item.Floor(r.meeting.ID)
	// If duplicate members were merged, one person may have raised a hand under two ids. List that person only once.
	if group := r.group.Initiative; len(group.Merged()) > 0 {
		var waitingSpeakerIDs []string
		for _, participant := range speakerQueue.Hands {
			if person := group.CanonicalID(participant); !slices.Contains(waitingSpeakerIDs, person) {
				waitingSpeakerIDs = append(waitingSpeakerIDs, person)
			}
		}
		speakerQueue.Speaking, speakerQueue.Hands = group.CanonicalID(speakerQueue.Speaking), waitingSpeakerIDs
	}

	suggested, reason := item.SuggestSpeaker(speakerQueue.Hands, speaking.Spoken)
	return &apiv1.FloorView{
		Speaking: speakerQueue.Speaking, Since: present.Time(speakerQueue.Since), Hands: speakerQueue.Hands,
		Suggested: suggested, SuggestedBecause: string(reason),
	}
}
