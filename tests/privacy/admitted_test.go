package privacy

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// Ada has other secrets on each of two servers. The devices that the facilitator lets into her seat must read the same
// from both, through every query, route and live document.

const adasAgreement = exchangeSession + ":accordo"

// prepareGroupWithAda makes the reader "member" the first person, whose secrets the meeting exchanges.
func prepareGroupWithAda(t *testing.T) *preparedGroup {
	group := prepareGroup(t)
	ada := len(group.people) - 2
	group.people[firstPerson], group.people[ada] = group.people[ada], group.people[firstPerson]
	return group
}

func (srv *exchangeServer) browserOf(reader string) *Browser {
	return &Browser{Server: srv.Browser().Server, Client: srv.group.readers[reader]}
}

func (srv *exchangeServer) ownAgreement(device *Browser) *apiv1.OwnAgreement {
	srv.T.Helper()
	return MustCallAs[apiv1.ListOwnAgreementsResponse](device, &apiv1.ListOwnAgreementsRequest{
		Workspace: exchangeWorkspace, Session: exchangeSession, Participant: srv.group.people[firstPerson],
		AtLeastSequence: srv.LastSequence(),
	}).Agreements[0]
}

// enterOwnSecrets adds the secrets that holdMeeting does not exchange.
func (srv *exchangeServer) enterOwnSecrets(says bool) {
	srv.T.Helper()

	const workspace, group = exchangeWorkspace, exchangeGroup
	phone, ada := srv.browserOf("member"), srv.group.people[firstPerson]
	tutor := map[bool]string{true: srv.group.people[secondPerson], false: srv.group.people[thirdPerson]}[says]
	srv.asFacilitator(&commandv1.RecordAgreement{
		Workspace: workspace, Decision: adasAgreement, Item: exchangeItem, Wording: ClearText("Si apre."),
		LastWord: eventv1.LastWord_LAST_WORD_GROUP,
	})

	phone.SendAll(
		&commandv1.AnswerAgreement{
			Workspace: workspace, Decision: adasAgreement, Participant: ada, Confirmed: says,
			Version: srv.ownAgreement(phone).Version,
		},
		&commandv1.ChooseTutor{Workspace: workspace, Initiative: group, Participant: ada, Tutor: tutor},
		&commandv1.StateConsents{Workspace: workspace, Initiative: group, Participant: ada,
			Consents: []*eventv1.ConsentStated{{Participant: ada, Consent: "words_in_minutes", Given: true, Version: 1},
				{Participant: ada, Consent: "photos", Given: says, Version: 1}}},
	)
}

// admitDevices returns a device for each way in which the facilitator can give one Ada's seat.
func (srv *exchangeServer) admitDevices() map[string]*Browser {
	srv.T.Helper()

	const workspace, group = exchangeWorkspace, exchangeGroup
	facilitator, ada := srv.browserOf("facilitator"), srv.group.people[firstPerson]
	card, confirmed, merged := srv.Browser(), srv.Browser(), srv.Browser()
	invitation := MustCallAs[apiv1.InvitationMade](facilitator, &apiv1.InviteRequest{Workspace: workspace, Initiative: group})

	printed := MustCallAs[apiv1.WayBack](facilitator,
		&apiv1.MakeCardRequest{Workspace: workspace, Initiative: group, Participant: ada})
	_, words, _ := strings.Cut(printed.Link, "#")
	MustCallAs[apiv1.MeView](card, &apiv1.ComeBackRequest{Words: words})

	MustCallAs[apiv1.MeView](confirmed, &apiv1.AskBackRequest{Secret: invitation.Secret, Name: "Ada"})
	waiting := MustCallAs[apiv1.ListGrantsResponse](facilitator, &apiv1.ListGrantsRequest{Workspace: workspace, Initiative: group})
	MustCallAs[apiv1.ConfirmReturnResponse](facilitator, &apiv1.ConfirmReturnRequest{
		Workspace: workspace, Initiative: group, ReturnId: waiting.Returning[0].ReturnId, Participant: ada,
	})

	second := merged.Enter(invitation.Secret, "Ada").Memberships[0].Participant
	MustCallAs[apiv1.MergeSeatsResponse](facilitator,
		&apiv1.MergeSeatsRequest{Workspace: workspace, Initiative: group, Participant: ada, With: second})
	MustCallAs[apiv1.MeView](merged, &apiv1.KnowSeatRequest{Workspace: workspace, Initiative: group, Participant: ada})

	return map[string]*Browser{"card": card, "confirmed": confirmed, "merged": merged}
}

func TestAdmittedDevicesReadNoSecret(t *testing.T) {
	t.Parallel()

	group := prepareGroupWithAda(t)
	original := drawSecrets(0, len(group.people))
	other := original
	other.secretBallots, other.answers = exchanged(other.secretBallots), exchanged(other.answers)
	exchangeSides(&other)

	var readings [2]map[string]map[string]string
	for i, secrets := range []secrets{original, other} {
		srv := group.holdMeeting(t, secrets)
		srv.enterOwnSecrets(i == 0)
		srv.group = &preparedGroup{people: group.people, readers: maps.Clone(group.readers)}

		// No one reads before the last event, because a cached live document keeps its old sequence until it expires.
		devices := srv.admitDevices()
		readings[i] = map[string]map[string]string{"member": srv.readAll("member")}
		for _, way := range slices.Sorted(maps.Keys(devices)) {
			srv.group.readers[way] = devices[way].Client
			readings[i][way] = srv.readAll(way)
		}
	}

	for _, way := range []string{"card", "confirmed", "merged"} {
		expectSameReading(t, way, readings[0][way], readings[1][way])
	}

	// Her own phone shows that the comparison would notice each secret.
	var differing []string
	for source, text := range readings[0]["member"] {
		if got, want := withoutRandomParts(readings[1]["member"][source], text, maskShortParts); got != want {
			differing = append(differing, source)
		}
	}
	for _, source := range []string{
		"/GetInitiative ", "/GetOwnBallots ", "/ListOwnAgreements ", "/GetHome ", "/GetTutoring ", "/ballot ", "/me/data.json",
	} {
		if !slices.ContainsFunc(differing, func(s string) bool { return strings.Contains(s, source) }) {
			t.Errorf("Ada's own phone reads the same from %s on both servers, want her secrets", source)
		}
	}
}

func TestAdmittedDeviceReadsWhatItEnteredItself(t *testing.T) {
	t.Parallel()

	const workspace, initiative, vote = exchangeWorkspace, exchangeGroup, exchangeSession + ":nuovo"
	group := prepareGroupWithAda(t)
	srv := group.holdMeeting(t, drawSecrets(0, len(group.people)))
	srv.enterOwnSecrets(true)
	srv.openVoting(vote, &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}})
	phone, device, ada := srv.browserOf("member"), srv.admitDevices()["confirmed"], group.people[firstPerson]

	cast := func(choice eventv1.Choice) *commandv1.CastBallots {
		return &commandv1.CastBallots{
			Workspace: workspace, Decision: vote, Ballots: []*eventv1.BallotCast{{Participant: ada, Choice: choice}},
		}
	}
	ballot := func() *apiv1.OwnBallot {
		ballots := MustCallAs[apiv1.GetOwnBallotsResponse](device,
			&apiv1.GetOwnBallotsRequest{Workspace: workspace, Session: exchangeSession, Participant: ada}).Ballots
		return ballots[slices.IndexFunc(ballots, func(b *apiv1.OwnBallot) bool { return b.Decision == vote })]
	}

	device.SendAll(cast(eventv1.Choice_CHOICE_FOR))
	if got := ballot(); got.Choice != eventv1.Choice_CHOICE_FOR {
		t.Errorf("the ballot that the device cast = %v, want for", got)
	}
	phone.SendAll(cast(eventv1.Choice_CHOICE_AGAINST))
	if got := ballot(); !got.Withheld || got.Choice != eventv1.Choice_CHOICE_UNSPECIFIED {
		t.Errorf("the ballot that her phone replaced = %v, want it withheld", got)
	}

	// On the next day she chooses the supporter whom she had before, and states another side.
	nextDay := srv.Options.Clock().Add(25 * time.Hour)
	srv.Stop()
	srv.Options.Clock = func() time.Time { return nextDay }
	srv.Start()
	device = &Browser{Server: srv.Browser().Server, Client: device.Client}

	tutor := group.people[secondPerson]
	device.SendAll(
		&commandv1.ChooseTutor{Workspace: workspace, Initiative: initiative, Participant: ada, Tutor: tutor},
		&commandv1.DeclareCapacity{Workspace: workspace, Initiative: initiative, Participant: ada, Constituency: "citizen"})
	tutoring := &apiv1.GetTutoringRequest{Workspace: workspace, Initiative: initiative, Participant: ada}
	if got := MustCallAs[apiv1.GetTutoringResponse](device, tutoring).Tutor; got != tutor {
		t.Errorf("supporter = %q, want %q", got, tutor)
	}
	row := FindParticipant(MustCallAs[apiv1.InitiativeView](device,
		&apiv1.GetInitiativeRequest{Workspace: workspace, Initiative: initiative}), ada)
	if row.Constituency != "citizen" || !slices.Contains(row.Withheld, "words_in_minutes") {
		t.Errorf("her row = %v, want the new side, and the earlier consent withheld", row)
	}
}

func TestAdmittedDeviceChangesNoOwnAnswerOnItsFirstDay(t *testing.T) {
	t.Parallel()

	const workspace, initiative = exchangeWorkspace, exchangeGroup
	group := prepareGroupWithAda(t)
	srv, ada := group.holdMeeting(t, drawSecrets(0, len(group.people))), group.people[firstPerson]
	srv.enterOwnSecrets(false)
	devices := srv.admitDevices()

	consent := func(code string, given bool) *commandv1.StateConsents {
		return &commandv1.StateConsents{
			Workspace: workspace, Initiative: initiative, Participant: ada,
			Consents: []*eventv1.ConsentStated{{Participant: ada, Consent: code, Given: given, Version: 1}},
		}
	}
	side := &commandv1.DeclareCapacity{Workspace: workspace, Initiative: initiative, Participant: ada, Constituency: "citizen"}
	supporter := &commandv1.ChooseTutor{Workspace: workspace, Initiative: initiative, Participant: ada, Tutor: group.people[secondPerson]}
	for way, device := range devices {
		if way != "card" { // which cannot change an answer of her own at all
			device.SendAll(consent("words_in_minutes", false))
		}
		for name, command := range map[string]proto.Message{
			"reverses her no":         consent("photos", true),
			"reverses its withdrawal": consent("words_in_minutes", true),
			"shows her side":          consent("capacity_beside_name", true),
			"states another side":     side,
			"chooses a supporter":     supporter,
		} {
			ExpectCode(t, way+" "+name, device.Call(command, &commandv1.Receipt{}), "account/device-new")
		}

		// It answers a question that she was never asked, and mends a wrong tap.
		device.SendAll(consent("newsletter_"+way, false), consent("newsletter_"+way, true))
	}

	srv.browserOf("member").SendAll(consent("capacity_beside_name", true))
	device := devices["confirmed"]
	ExpectCode(t, "another side than the one that she shows", device.Call(side, &commandv1.Receipt{}), "account/device-new")
	device.SendAll(consent("capacity_beside_name", false))
}

func TestOnlyDeviceChoosesASupporterAtOnce(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	hanna, mino, phone := giulia.AddByName("Hanna", "user"), giulia.AddByName("Mino", "user"), server.Browser()
	MustCallAs[apiv1.MeView](phone, giulia.PrintCard(hanna))

	supporter := &commandv1.ChooseTutor{Workspace: DSM, Initiative: Orari, Participant: hanna, Tutor: mino}
	ExpectCode(t, "a supporter by card", phone.Call(supporter, &commandv1.Receipt{}), "")
}

func TestAdmittedDeviceOfAFacilitatorChangesNoOwnAnswer(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	phone := server.Browser()
	piera := phone.Enter(giulia.Invite(apiv1.Grant_GRANT_FACILITATE).Secret, "Piera").Memberships[0].Participant
	ExpectView(t, giulia, "Piera", func(v *apiv1.InitiativeView) bool { return FindParticipant(v, piera).Name != "" })

	device := letIn(giulia, "Piera", piera)

	side := &commandv1.DeclareCapacity{Workspace: DSM, Initiative: Orari, Participant: piera, Constituency: "citizen"}
	ExpectCode(t, "another side", device.Call(side, &commandv1.Receipt{}), "account/device-new")

	for _, given := range []bool{false, true} {
		device.SendAll(researchConsent(piera, given))
	}
}

func letIn(facilitator *Browser, name, participant string) *Browser {
	facilitator.Server.T.Helper()

	device := facilitator.Server.Browser()
	MustCallAs[apiv1.MeView](device, &apiv1.AskBackRequest{Secret: facilitator.Invite(0).Secret, Name: name})
	waiting := MustCallAs[apiv1.ListGrantsResponse](facilitator, &apiv1.ListGrantsRequest{Workspace: DSM, Initiative: Orari})
	MustCallAs[apiv1.ConfirmReturnResponse](facilitator, &apiv1.ConfirmReturnRequest{
		Workspace: DSM, Initiative: Orari, ReturnId: waiting.Returning[0].ReturnId, Participant: participant,
	})
	return device
}

func researchConsent(participant string, given bool) *commandv1.StateConsents {
	return &commandv1.StateConsents{
		Workspace: DSM, Initiative: Orari, Participant: participant,
		Consents: []*eventv1.ConsentStated{{Participant: participant, Consent: "research", Given: given, Version: 5}},
	}
}

func TestDeviceForAListedSeatIsAFurtherOneOfItsMergedPhone(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	ilde, phone := giulia.AddByName("Ilde", "user"), server.Browser()
	second := phone.Enter(giulia.Invite(0).Secret, "Ilde B.").Memberships[0].Participant
	ExpectView(t, giulia, "Ilde B.", func(v *apiv1.InitiativeView) bool { return FindParticipant(v, second).Name != "" })
	MustCallAs[apiv1.MergeSeatsResponse](giulia,
		&apiv1.MergeSeatsRequest{Workspace: DSM, Initiative: Orari, Participant: ilde, With: second})
	phone.SendAll(researchConsent(ilde, false))

	expectWait := func(way string, admitted *Browser) {
		ExpectCode(t, way, admitted.Call(researchConsent(ilde, true), &commandv1.Receipt{}), "account/device-new")
		MustCallAs[apiv1.MeView](admitted, &apiv1.SignOutRequest{})
	}
	expectWait("confirmed", letIn(giulia, "Ilde", ilde))

	card := server.Browser()
	MustCallAs[apiv1.MeView](card, giulia.PrintCard(ilde))
	expectWait("card", card)
	if notices := phone.Me().Admissions; len(notices) != 2 {
		t.Errorf("her phone is told of %v, want both devices", notices)
	}
}

func TestAdmittedDeviceReversesNoWithdrawalOfAFormerMember(t *testing.T) {
	t.Parallel()

	server, giulia := StartWithExample(t)
	phone := server.Browser()
	nadia := phone.Enter(giulia.Invite(0).Secret, "Nadia").Memberships[0].Participant
	ExpectView(t, giulia, "Nadia", func(v *apiv1.InitiativeView) bool { return FindParticipant(v, nadia).Name != "" })
	device := letIn(giulia, "Nadia", nadia)
	device.SendAll(researchConsent(nadia, true))

	phone.SendAll(&commandv1.EndMembership{Workspace: DSM, Initiative: Orari, Participant: nadia})
	phone.ExpectPage("/w/"+DSM+"/i/"+Orari+"/consents", url.Values{"research": {"on"}, "command": {NewID()}}, http.StatusOK)
	giulia.SendAll(&commandv1.ResumeMembership{Workspace: DSM, Initiative: Orari, Participant: nadia})

	ExpectCode(t, "a yes", device.Call(researchConsent(nadia, true), &commandv1.Receipt{}), "account/device-new")
}
