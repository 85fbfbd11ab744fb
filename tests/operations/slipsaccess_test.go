package operations

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/systemtest"
)

// The accounts, wishes, rights and followers that people add and take away during the sequences.

// holds is the value of a thing that is either there or gone.
const holds = "holds"

func holdsIf(condition bool) string {
	if condition {
		return holds
	}
	return ""
}

func erasedPerson(m *runningMeeting) erasable {
	p := m.enter()
	onPhone, inGroup := m.watchNames(p)
	words, _ := m.contribute(p)
	photo, _ := m.addPhoto(p)

	return erasable{
		things: slices.Concat([]*thing{inGroup, onPhone}, words.things, photo.things),
		erase: m.request(nil, &apiv1.ForgetPersonRequest{
			Workspace: DSM, Initiative: Orari, Participant: p.participant, Reason: "Chiesto per iscritto", AtOnce: true,
		}),
		loggedAtEnd: "clerk: erased a person",
		correct: func() {
			name := m.newMarker("Ospite")
			m.send(p.phone, &apiv1.RenameRequest{Name: name})
			m.set(onPhone, name, lostByRestore)
			m.set(inGroup, name, mayOutlastRestore) // newer accounts may bring their name into an older record
			words.correct()
			m.check()
		},
	}
}

func (m *runningMeeting) watchWish(p person, value string) *thing {
	return m.watchAccount("wish of "+p.name, value, func(r *reading) string {
		switch me := r.me(p); {
		case me.Account == "":
			return "signed out"
		case me.ForgottenAt != nil:
			return "leaves"
		default:
			return "stays"
		}
	})
}

func requestedErasure(m *runningMeeting) erasable {
	p := m.enter()
	wish := m.watchWish(p, "stays")
	wish.gone = "leaves"

	return erasable{things: []*thing{wish}, erase: m.request(p.phone, &apiv1.AskToBeForgottenRequest{}), undo: func() {
		m.send(p.phone, &apiv1.StayRequest{})
		m.set(wish, "stays", outlastsRestore)
	}}
}

func cancelledRequest(m *runningMeeting) erasable {
	p := m.enter()
	wish := m.watchWish(p, "stays")
	wish.gone = "stays"
	ask := func() {
		m.send(p.phone, &apiv1.AskToBeForgottenRequest{})
		m.set(wish, "leaves", outlastsRestore)
	}
	ask()

	return erasable{things: []*thing{wish}, erase: m.request(p.phone, &apiv1.StayRequest{}), undo: ask}
}

func signedOutDevice(m *runningMeeting) erasable {
	p := m.enter()
	return erasable{things: []*thing{m.watchPhone(p)}, erase: m.request(p.phone, &apiv1.SignOutRequest{})}
}

func replacedWords(m *runningMeeting) erasable {
	p, signIn := m.enter(), &apiv1.ComeBackRequest{}
	for _, word := range m.send(p.phone, &apiv1.MakeWayBackRequest{}).(*apiv1.WayBack).Words {
		signIn.Words += word.It + " "
	}

	// Each installation, which has an operator of its own, is asked once: a success adds a device, and failures are limited.
	answers := map[*http.Client]string{}
	read := func(r *reading) string {
		if answer, isKnown := answers[r.operator]; isKnown {
			return answer
		}
		code, err := TryCall(NewPhone(), r.base, signIn, &apiv1.MeView{})
		if err != nil || code != "" && code != "account/words-unknown" {
			return fmt.Sprint(code, err)
		}
		answers[r.operator] = holdsIf(code == "")
		return answers[r.operator]
	}

	return erasable{things: []*thing{m.watchAccount("words of "+p.name, holds, read)}, erase: anew(func() attempt {
		clear(answers)
		return m.request(p.phone, &apiv1.MakeWayBackRequest{})
	})}
}

func replacedCard(m *runningMeeting) erasable {
	p := m.enter()
	m.send(m.operator, &apiv1.MakeCardRequest{Workspace: DSM, Initiative: Orari, Participant: p.participant})
	card := m.watchAccount("card of "+p.name, holds, func(r *reading) string { return holdsIf(r.me(p).Card != nil) })
	return erasable{things: []*thing{card}, erase: m.request(p.phone, &apiv1.MakeWayBackRequest{})}
}

func removedAddress(m *runningMeeting) erasable {
	p := m.enter()
	address := strings.ToLower(p.name) + "@example.org"
	way := m.send(p.phone, &apiv1.AskForNewsRequest{Mail: address, Language: "it"}).(*apiv1.NewsView).Ways[0]

	read := func(r *reading) string {
		news, err := r.request(p.phone, &apiv1.GetNewsRequest{})()
		if err != nil {
			return err.Error()
		}
		return holdsIf(len(news.(*apiv1.NewsView).Ways) > 0)
	}
	return erasable{
		things: []*thing{m.watchAccount("address of "+p.name, holds, read)},
		erase:  m.request(p.phone, &apiv1.StopNewsRequest{Id: way.Id}),
	}
}

func (m *runningMeeting) watchGrant(p person, grant apiv1.Grant) *thing {
	held := m.watchAccount("grant of "+p.name, holds, func(r *reading) string {
		return holdsIf(slices.ContainsFunc(r.me(p).Memberships, func(in *apiv1.Membership) bool { return in.Grant >= grant }))
	})
	held.needsSeat = grant == apiv1.Grant_GRANT_TAKE_PART
	return held
}

func loweredGrant(m *runningMeeting) erasable {
	const facilitate = apiv1.Grant_GRANT_FACILITATE
	p := m.enterWith(&apiv1.InviteRequest{Workspace: DSM, Initiative: Orari, Grant: facilitate, Uses: 1})
	grant := m.watchGrant(p, facilitate)
	set := func(to apiv1.Grant) attempt {
		return m.request(nil, &apiv1.SetGrantRequest{Workspace: DSM, Initiative: Orari, Account: p.account, Grant: to})
	}

	return erasable{
		things: []*thing{grant},
		erase:  anew(func() attempt { return set(apiv1.Grant_GRANT_TAKE_PART) }),
		undo: func() {
			m.repeat(set(facilitate))
			m.set(grant, holds, mayOutlastRestore)
		},
	}
}

func endedMembership(m *runningMeeting) erasable {
	p := m.enter()
	return erasable{
		things: []*thing{m.watchGrant(p, apiv1.Grant_GRANT_TAKE_PART)},
		erase:  m.request(p.phone, &commandv1.EndMembership{Workspace: DSM, Initiative: Orari, Participant: p.participant}),
	}
}

func withdrawnRight(m *runningMeeting) erasable {
	p := m.enterWith(&apiv1.InviteRequest{Workspace: DSM, Grant: apiv1.Grant_GRANT_READ, Uses: 1})
	return erasable{
		things: []*thing{m.watchGrant(p, apiv1.Grant_GRANT_READ)},
		erase:  m.request(nil, &apiv1.WithdrawRightRequest{Workspace: DSM, Account: p.account}),
	}
}

func revokedInvitation(m *runningMeeting) erasable {
	id := m.send(m.operator, &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari}).(*apiv1.InvitationMade).Id
	valid := m.watchAccount(id, id, func(r *reading) string {
		return r.findText(&apiv1.ListInvitationsRequest{Workspace: DSM, Initiative: Orari}, id)
	})
	return erasable{
		things: []*thing{valid},
		erase:  m.request(nil, &apiv1.RevokeInvitationRequest{Workspace: DSM, Initiative: Orari, Id: id}),
	}
}

func withdrawnToken(m *runningMeeting) erasable {
	made := m.send(m.operator, &apiv1.CreateTokenRequest{
		Workspace: DSM, Name: m.newMarker("programma"), Right: apiv1.TokenRight_TOKEN_RIGHT_FIGURES,
		ExpiresAt: timestamppb.New(time.Now().AddDate(1, 6, 0)),
	}).(*apiv1.CreateTokenResponse)

	valid := m.watchAccount(made.Token.Name, holds, func(r *reading) string {
		_, err := r.request(&http.Client{Transport: Bearer(made.Secret)}, &apiv1.GetTable3Request{Workspace: DSM})()
		return holdsIf(err == nil)
	})
	return erasable{
		things: []*thing{valid},
		erase:  m.request(nil, &apiv1.WithdrawTokenRequest{Workspace: DSM, Token: made.Token.Id}),
	}
}

// switchable returns something of the record that is switched on now, and again by undo.
func (m *runningMeeting) switchable(name string, isOn func(*reading) bool, turn func(on bool) attempt) erasable {
	m.repeat(turn(true))
	state := m.watch(name, holds, func(r *reading) string { return holdsIf(isOn(r)) })

	return erasable{things: []*thing{state}, erase: anew(func() attempt { return turn(false) }), undo: func() {
		m.repeat(turn(true))
		m.set(state, holds, mayOutlastRestore)
	}}
}

func withdrawnConsent(m *runningMeeting) erasable {
	p := m.enter()
	isGiven := func(r *reading) bool {
		return slices.ContainsFunc(r.participant(p).Consents, func(c *eventv1.ConsentStated) bool {
			return c.Consent == initiative.NameInMinutes && c.Given
		})
	}
	return m.switchable("consent of "+p.name, isGiven, func(on bool) attempt {
		return m.request(p.phone, &commandv1.StateConsents{
			Workspace: DSM, Initiative: Orari, Participant: p.participant,
			Consents: []*eventv1.ConsentStated{{Participant: p.participant, Consent: initiative.NameInMinutes, Version: 1, Given: on}},
		})
	})
}

func (m *runningMeeting) addPublicGroup() (id string, read func(*reading) *apiv1.InitiativeView) {
	id = m.newMarker("gruppo")
	m.record(
		&commandv1.OpenInitiative{Workspace: DSM, Initiative: id, Title: ClearText("Gite")},
		&commandv1.SetPublication{Workspace: DSM, Initiative: id, Public: true, WithPast: true},
	)
	return id, func(r *reading) *apiv1.InitiativeView {
		return query[*apiv1.InitiativeView](r, r.operator, &apiv1.GetInitiativeRequest{Workspace: DSM, Initiative: id})
	}
}

func privateGroup(m *runningMeeting) erasable {
	id, read := m.addPublicGroup()
	return m.switchable(id, func(r *reading) bool { return read(r).Public }, func(on bool) attempt {
		return m.request(nil, &commandv1.SetPublication{Workspace: DSM, Initiative: id, Public: on, WithPast: true})
	})
}

func privatePlaces(m *runningMeeting) erasable {
	id, read := m.addPublicGroup()
	return m.switchable(id, func(r *reading) bool { return read(r).Initiative.PublicPlaces }, func(on bool) attempt {
		return m.request(nil, &commandv1.PublishPlaces{Workspace: DSM, Initiative: id, Public: on})
	})
}

func minutesWithoutNames(m *runningMeeting) erasable {
	id, read := m.addPublicGroup()
	return m.switchable(id, func(r *reading) bool { return !read(r).MinutesWithoutNames }, func(on bool) attempt {
		return m.request(nil,
			&commandv1.SetPublication{Workspace: DSM, Initiative: id, Public: true, WithPast: true, MinutesWithoutNames: new(!on)})
	})
}

func (m *runningMeeting) addSubscription() (id string, find func(*reading) *feedv1.Subscription) {
	request := &apiv1.CreateSubscriptionRequest{Label: m.newMarker("Associazione")}
	id = m.send(m.operator, request).(*apiv1.SubscriptionMade).Subscription.Id

	return id, func(r *reading) *feedv1.Subscription {
		for _, s := range query[*apiv1.ListSubscriptionsResponse](r, r.operator, &apiv1.ListSubscriptionsRequest{}).Subscriptions {
			if s.Id == id {
				return s
			}
		}
		return nil
	}
}

func revokedSubscription(m *runningMeeting) erasable {
	id, find := m.addSubscription()
	valid := m.watch(id, holds, func(r *reading) string { return holdsIf(find(r) != nil && find(r).RevokedAt == nil) })
	return erasable{things: []*thing{valid}, erase: m.request(nil, &apiv1.RevokeSubscriptionRequest{Subscription: id})}
}

func endedWebhook(m *runningMeeting) erasable {
	id, find := m.addSubscription()
	added := m.send(m.operator, &apiv1.AddWebhookRequest{Subscription: id, Url: m.subscriber.url}).(*feedv1.WebhookAdded)

	webhook := m.watch(added.Webhook.Id, holds, func(r *reading) string { return holdsIf(len(find(r).GetWebhooks()) > 0) })
	return erasable{things: []*thing{webhook}, erase: m.request(nil, &apiv1.EndWebhookRequest{Webhook: added.Webhook.Id})}
}

var (
	followerLink = regexp.MustCompile(`/summaries/[\w-]{20,}`)
	// The buttons of a follower's page. Released versions have the first of each pair.
	confirmButton, stopButton = regexp.MustCompile(`"(news-confirm|lists-choose)"`), regexp.MustCompile(`"(news|list)-stop"`)
)

func goneFollower(m *runningMeeting) erasable {
	address := m.newMarker("lettrice") + "@example.org"
	m.mail.Take()
	m.repeat(m.post("/summaries?department="+DSM, url.Values{"address": {address}, "frequency": {"monthly"}}))

	var link string
	Until(m.t, address+" has her link", func() bool {
		for _, link = range followerLink.FindAllString(m.mail.Take(), -1) { // other followers get summaries meanwhile
			if page, _ := Get(http.DefaultClient, m.base+link); confirmButton.MatchString(page) {
				return true
			}
		}
		return false
	})
	m.repeat(m.post(link, url.Values{"do": {"news-confirm"}}))

	follows := m.watch(address, holds, func(r *reading) string {
		page, status := Get(http.DefaultClient, r.base+link)
		if status != http.StatusOK {
			return fmt.Sprint("status ", status)
		}
		return holdsIf(stopButton.MatchString(page))
	})
	return erasable{things: []*thing{follows}, erase: m.post(link, url.Values{"do": {"news-stop"}})}
}
