package meeting

import (
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/person"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// membersWithNamesakes returns the views of a group's members in order of enrolment, and marks members with equal or
// similar names (namesakes). If selected is not empty, it returns only those members. It always decrypts all members'
// names, to compare them.
func membersWithNamesakes(group *initiative.State, selected []string, decrypt present.Decrypt) []*apiv1.ParticipantView {
	views := memberViews(group, selected, decrypt)
	namesakeNumbers := numberNamesakes(group, enrolledAs(group, false), decrypt)
	duplicates := possibleDuplicates(group, group.Members, decrypt)
	for _, view := range views {
		view.Namesake, view.Alike = namesakeNumbers[view.Participant], duplicates[view.Participant]
	}

	return views
}

func memberViews(group *initiative.State, selected []string, decrypt present.Decrypt) []*apiv1.ParticipantView {
	return enrolledViews(group, false, selected, decrypt)
}

// guestViews is membersWithNamesakes for the group's guests.
func guestViews(group *initiative.State, selected []string, decrypt present.Decrypt) []*apiv1.ParticipantView {
	views := enrolledViews(group, true, selected, decrypt)
	if len(views) > 0 {
		namesakeNumbers := numberNamesakes(group, enrolledAs(group, true), decrypt)
		for _, view := range views {
			view.Namesake = namesakeNumbers[view.Participant]
		}
	}
	return views
}

func enrolledAs(group *initiative.State, asGuest bool) map[string]bool {
	people := map[string]bool{}
	for i := range group.Members {
		people[group.Members[i].Participant] = group.Members[i].Guest == asGuest
	}
	return people
}

func enrolledViews(
	group *initiative.State, asGuest bool, selected []string, decrypt present.Decrypt,
) (views []*apiv1.ParticipantView) {
	awaitsQuestion, numbers := group.AwaitingRoomQuestion(), audience.Numbers(group)
	for _, member := range group.Members {
		id := member.Participant
		if member.Guest != asGuest || len(selected) > 0 && !slices.Contains(selected, id) {
			continue
		}

		view := participantView(group, &member, decrypt)
		view.Number, view.MergedInto = numbers[id], mergedInto(group, id)
		view.MemberSince = present.Time(member.Since)
		view.Guest, view.AwaitsRoomQuestion = member.Guest, awaitsQuestion[id]
		if !member.Forgotten {
			addAnswerSources(view, group.PersonOf(id))
		}
		if delegation, represented := group.Delegations[id]; represented {
			view.Delegation = &apiv1.DelegationView{Delegates: delegation.Delegates, Seats: delegation.Seats}
		}
		views = append(views, view)
	}

	return views
}

func attendeeViews(seats []session.Seat, group *initiative.State, decrypt present.Decrypt) (views []*apiv1.ParticipantView) {
	if len(seats) == 0 {
		return nil
	}

	numbers := audience.Numbers(group)
	members := make(map[string]*initiative.Member, len(group.Members))
	for i := range group.Members {
		members[group.Members[i].Participant] = &group.Members[i]
	}

	for _, seat := range seats {
		if seat.MergedInto != "" {
			continue
		}

		id := seat.Participant
		var member initiative.Member
		if members[id] != nil {
			member = *members[id]
		}

		view := participantView(group, &member, decrypt)
		view.Participant, view.Number = id, numbers[id]
		view.MergedInto = mergedInto(group, id)
		view.Constituency, view.EmployedByDepartment = seat.Constituency, seat.EmployedByDepartment
		view.SpeaksFor = seat.Sides()
		view.Offices = seat.Offices
		view.Present, view.Absent, view.Excused, view.Elsewhere = !seat.Left, seat.Absent, seat.Excused, seat.Elsewhere
		view.CameAt, view.LeftAt = present.Time(seat.CameAt), present.Time(seat.LeftEarlyAt())
		view.Guest = seat.Guest
		views = append(views, view)
	}

	return views
}

func participantView(group *initiative.State, member *initiative.Member, decrypt present.Decrypt) *apiv1.ParticipantView {
	side := group.CapacityOf(member)
	shortID, organisationKind := decrypt(member.Ref), member.OrganisationKind()
	view := &apiv1.ParticipantView{
		Participant: member.Participant, Ref: shortID, Name: decrypt(member.Name), Body: organisationKind,
		Constituency: side.Constituency, EmployedByDepartment: side.EmployedByDepartment,
		SpeaksFor: side.Sides(), MembershipEnd: present.MembershipEnd(member.Ending, decrypt),
	}
	if member.Forgotten { // the member's data was erased, which ends all consents
		view.Forgotten, view.ForgottenBecause = true, decrypt(member.ForgottenBecause)
		return view
	}

	view.OpenQuestions = uint32(group.OpenQuestions(member))
	answers := group.PersonOf(member.Participant)
	for _, c := range answers.Consents {
		view.Consents = append(view.Consents, &eventv1.ConsentStated{
			Participant: member.Participant, Consent: c.Code, Version: c.Version,
			Given: answers.Gives(c.Code), Unasked: c.Unasked && !answers.IsErased, InRoom: c.Source.InRoom,
		})
	}

	return view
}

func addAnswerSources(view *apiv1.ParticipantView, answers person.Person) {
	view.SideSource = answerSource(answers.Side.Source, view.Participant)
	for _, consent := range answers.Consents {
		if source := answerSource(consent.Source, view.Participant); source != nil {
			if view.ConsentSources == nil {
				view.ConsentSources = map[string]*apiv1.AnswerSource{}
			}
			view.ConsentSources[consent.Code] = source
		}
	}
}

func answerSource(source person.Source, participant string) *apiv1.AnswerSource {
	if source.Kind == person.NotAsked {
		return nil
	}
	return &apiv1.AnswerSource{
		Own: source.Kind == person.OwnAnswer, Entered: source.Kind == person.EnteredAnswer,
		ByCard: source.Kind == person.CardAnswer, EnteredBy: source.By, At: present.Time(source.At),
		InRoom: source.InRoom, OfMergedSeat: source.Seat != "" && source.Seat != participant,
	}
}

func attendanceCorrections(meeting *session.State, decrypt present.Decrypt) (views []*apiv1.AttendanceCorrection) {
	for _, c := range meeting.AttendanceCorrections {
		views = append(views, &apiv1.AttendanceCorrection{
			Participant: c.Participant, Present: c.Present, By: c.By, At: present.Time(c.At), Reason: decrypt(c.Reason),
			OnlyOutcomes: c.OnlyOutcomes,
		})
	}
	return views
}

// attendeesBySide counts the people who came to a session by side, if the reader may know that.
func attendeesBySide(meeting *aggregate.Aggregate) []*apiv1.SideView {
	if meeting.HidesSides() {
		return nil
	}

	var codes []string
	for _, seat := range meeting.Session.Seats {
		if seat.Attended() {
			codes = append(codes, seat.Constituency)
		}
	}

	return present.CountByConstituency(meeting, codes)
}

// membersBySide counts the current members of a group by side, if the reader may know that. It leaves out the members
// whom skip accepts. skip may be nil.
func membersBySide(agg *aggregate.Aggregate, skip func(participant string) bool) []*apiv1.SideView {
	if agg.HidesSides() {
		return nil
	}

	group := agg.Initiative
	var codes []string
	for _, member := range group.Members {
		if skip != nil && skip(member.Participant) {
			continue
		}
		isMergedDuplicate := group.CanonicalID(member.Participant) != member.Participant
		if !isMergedDuplicate && !member.Forgotten && !member.Ending.Ended() && !member.Guest {
			codes = append(codes, group.CapacityOf(&member).Constituency)
		}
	}

	return present.CountByConstituency(agg, codes)
}

func mergedInto(group *initiative.State, participant string) string {
	if target := group.CanonicalID(participant); target != participant {
		return target
	}

	return ""
}

func tutoringFreshness(req *apiv1.GetTutoringRequest) store.Freshness {
	return store.Freshness{AtLeast: req.AtLeastSequence, WaitForLogEnd: req.CaughtUp}
}

// During a session, people can call their tutor for help. If the request names a session, Calls says whether the
// participant is calling, and CalledBy lists who is calling the participant. The gateway has checked that the caller is
// that participant.
func getTutoring(
	ctx context.Context, ws *store.Workspace, req *apiv1.GetTutoringRequest,
) (*apiv1.GetTutoringResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.GetTutoringResponse{
		Tutor: group.Initiative.Tutor(req.Participant), ChosenBy: group.Initiative.ChosenBy(req.Participant),
	}
	if req.Session == "" {
		return resp, nil
	}

	meeting, err := ws.Get(ctx, aggregate.Session, req.Session)
	if err != nil {
		return nil, err
	}

	askingForHelp := meeting.Session.Calls
	resp.Calls = slices.Contains(askingForHelp, req.Participant)
	for _, tutee := range resp.ChosenBy {
		if slices.Contains(askingForHelp, tutee) {
			resp.CalledBy = append(resp.CalledBy, tutee)
		}
	}

	return resp, nil
}
