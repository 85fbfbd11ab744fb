package durability

import (
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"sync"
	"time"

	"tavolo/cmd/tavolo/bench"
	"tavolo/pkg/eventlog/logproof"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// What people do in a life of the fault laboratory (life_test.go), and the facts that follow from it.

func (l *life) round() {
	var acts []func()
	busy := map[*person]bool{}
	for range 1 + l.random.IntN(5) {
		var free []*person
		for _, p := range l.people {
			if !p.signedOut && !busy[p] {
				free = append(free, p)
			}
		}

		if len(free) < 3 || l.random.IntN(6) == 0 {
			l.latecomers++
			// A unique name, so that the checks can count its seats.
			acts = append(acts, l.enterAction(fmt.Sprint("Persona ", l.latecomers)))
			continue
		}

		p := free[l.random.IntN(len(free))]
		busy[p] = true
		switch l.random.IntN(12) {
		case 0:
			acts = append(acts, func() { l.signOut(p) })
		case 1:
			acts = append(acts, func() { l.rename(p) })
		case 2:
			acts = append(acts, l.keepCheckpoint)
		case 3:
			acts = append(acts, l.repeatOldCommand)
		default:
			item, redact := l.items[l.random.IntN(len(l.items))], l.random.IntN(5) == 0
			acts = append(acts, func() { l.speak(p, item, redact) })
		}
	}

	runTogether(acts)
}

func runTogether(acts []func()) {
	var list sync.WaitGroup
	for _, act := range acts {
		list.Go(act)
	}
	list.Wait()
}

// enterAction lets a new person enter. It adds two facts: their device is signed in under this name, and they have one
// seat.
func (l *life) enterAction(name string) func() {
	return func() {
		invitation, me := &apiv1.InvitationMade{}, &apiv1.MeView{}
		if code, ok := Call(l.operator, l.base, &apiv1.InviteRequest{Workspace: DSM, Initiative: Orari}, invitation); !ok {
			l.noteRefusal("invite", code)
			return
		}

		jar, _ := cookiejar.New(nil) // never returns an error
		client := &http.Client{Jar: jar, Timeout: time.Minute}

		arrival := entry{
			sentAt:  l.disk.Now(),
			request: &apiv1.EnterRequest{Secret: invitation.Secret, Name: name, Constituency: "user", Id: NewID()},
		}
		if code, ok := Call(client, l.base, arrival.request, me); !ok {
			l.noteRefusal("enter", code)
			return
		}

		arrival.from = l.disk.Now()
		base, _ := url.Parse(l.base)
		var cookies []string
		for _, c := range jar.Cookies(base) {
			cookies = append(cookies, c.Name+"="+c.Value)
		}

		newcomer := &person{
			name: name, pseudonym: me.Memberships[0].Participant,
			client: &http.Client{Transport: Cookie(strings.Join(cookies, "; ")), Timeout: time.Minute},
		}
		newcomer.signedIn = l.addNameFact(newcomer, name)

		l.fact("the seat of "+name, func(r *reopened) string {
			if n := r.seats()[newcomer.pseudonym]; n != 1 {
				return fmt.Sprintf("%d seats, want 1", n)
			}
			return ""
		})

		l.mu.Lock()
		l.entries = append(l.entries, arrival)
		l.people = append(l.people, newcomer)
		l.mu.Unlock()
	}
}

func (l *life) arrive(count int) {
	var acts []func()
	for i := range count {
		acts = append(acts, l.enterAction(fmt.Sprint("Prima ", i)))
	}
	runTogether(acts)
}

func (l *life) noteRefusal(method, code string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.expectsRefusals {
		l.refusals = append(l.refusals, fmt.Sprintf("%s: %q", method, code))
	}
}

func (l *life) addNameFact(p *person, name string) *fact {
	return l.fact(name+" is in", func(r *reopened) string {
		me := &apiv1.MeView{}
		code, ok := Call(p.client, r.base, &apiv1.GetMeRequest{}, me)
		if !ok {
			return code
		}
		return describeMismatch("name", me.Name, name)
	})
}

func (l *life) rename(p *person) {
	l.endFact(p.signedIn)
	name := p.name + " bis"
	if code, ok := Call(p.client, l.base, &apiv1.RenameRequest{Name: name}, &apiv1.MeView{}); !ok {
		l.noteRefusal("rename", code)
		return
	}
	p.name, p.signedIn = name, l.addNameFact(p, name)
}

// signOut signs a device out. It must never get access again.
func (l *life) signOut(p *person) {
	l.endFact(p.signedIn)
	p.signedOut = true
	if code, ok := Call(p.client, l.base, &apiv1.SignOutRequest{}, &apiv1.MeView{}); !ok {
		l.noteRefusal("sign out", code)
		return
	}

	l.fact(p.name+" signed out", func(r *reopened) string {
		me := &apiv1.MeView{}
		Call(p.client, r.base, &apiv1.GetMeRequest{}, me)
		return describeMismatch("account of the device", me.Account, "")
	})
}

// speak records a unique text. With redact, the operator then has it redacted.
func (l *life) speak(p *person, item string, redact bool) {
	l.mu.Lock()
	l.textsWritten++
	text := fmt.Sprintf("parole %d di %s", l.textsWritten, p.pseudonym)
	l.mu.Unlock()

	command := &commandv1.RecordContributions{Workspace: DSM, Session: l.session, Item: item,
		Contributions: []*commandv1.Contribution{
			{By: p.pseudonym, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: ClearText(text)}}}
	receipt, ok := l.send(p.client, command)
	if !ok {
		return
	}

	textFact := l.fact(text, func(r *reopened) string {
		if n := len(r.contributions(text)); n != 1 {
			return fmt.Sprintf("recorded %d times, want once", n)
		}
		return ""
	})

	if !redact {
		return
	}

	room := &apiv1.SessionView{}
	if code, ok := Call(l.operator, l.base, &apiv1.GetSessionRequest{
		Workspace: DSM, Session: l.session, AtLeastSequence: receipt.Sequence,
	}, room); !ok {
		l.noteRefusal("read session", code)
		return
	}

	for _, c := range ContributionsWithText(room, text) {
		l.endFact(textFact)
		if _, ok := l.send(l.operator, &commandv1.ForgetContribution{
			Workspace: DSM, Session: l.session, Item: item, Number: c.Number, Reason: ClearText("Nomina qualcuno"),
		}); ok {
			l.fact("forgotten: "+text, func(r *reopened) string {
				if len(r.contributions(text)) > 0 {
					return "can be read again"
				}
				return ""
			})
		}
	}
}

// keepCheckpoint stores a checkpoint, as a browser does. Every later record must begin with it.
func (l *life) keepCheckpoint() {
	body, status := Get(l.operator, l.base+"/v1/workspaces/"+DSM+"/checkpoint")
	text := bench.JSONString([]byte(body), "key") + "\n\n" + bench.JSONString([]byte(body), "checkpoint")
	found, err := logproof.Find([]byte(strings.ReplaceAll(text, `\n`, "\n")), "")
	if status != http.StatusOK || err != nil {
		l.noteRefusal("checkpoint", fmt.Sprint(status, " ", err, " ", body))
		return
	}

	l.fact(fmt.Sprint("checkpoint of ", found.Checkpoint.Size), func(r *reopened) string {
		current, err := r.history()
		if err == nil {
			err = current.Begins(found.Checkpoint.Checkpoint)
		}
		if err != nil {
			return err.Error()
		}
		return ""
	})
}

// holdVote holds an open or a secret vote, with all ballots at the same time and the close right after them.
func (l *life) holdVote(nth int, secret bool) {
	var voters []*person
	for _, p := range l.people {
		if !p.signedOut {
			voters = append(voters, p)
		}
	}

	for len(voters) < MinSecretVoters {
		l.arrive(1)
		voters = append(voters, l.people[len(l.people)-1])
	}

	decision := fmt.Sprint(l.session, ":voto-", nth)
	if !l.openVote(decision, voters, secret) {
		return
	}

	var acts []func()
	for i, p := range voters {
		choice := eventv1.Choice_CHOICE_FOR
		if i%3 == 0 {
			choice = eventv1.Choice_CHOICE_AGAINST
		}
		acts = append(acts, func() { l.castBallot(p, decision, choice, secret) })
	}

	runTogether(acts)
	for _, p := range voters {
		l.endFact(p.lastBallot) // after the close a secret ballot cannot be attributed
	}

	if _, ok := l.send(l.operator, &commandv1.CloseVoting{Workspace: DSM, Decision: decision}); !ok {
		return
	}

	against := uint64((len(voters) + 2) / 3)
	l.fact("the count of "+decision, func(r *reopened) string {
		for _, i := range r.session().Items {
			for _, d := range i.Decisions {
				if d.Id == decision && d.Outcome == eventv1.Outcome_OUTCOME_ADOPTED &&
					(secret || d.Tally.GetAgainst() == against) {
					return ""
				}
			}
		}
		return "differs from the acknowledged result"
	})
}

func (l *life) openVote(decision string, voters []*person, secret bool) bool {
	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}
	l.send(l.operator, &commandv1.PoseDecision{
		Workspace: DSM, Decision: decision, Item: l.items[0], Question: ClearText("Si fa?"),
	})
	l.send(l.operator, &commandv1.WriteCharter{
		Workspace: DSM, Decision: decision, Charter: &eventv1.Charter{Rule: rule, Boxed: secret},
	})
	open := &commandv1.OpenVoting{Workspace: DSM, Decision: decision}

	for _, p := range voters {
		open.Electors = append(open.Electors, BindingElector(p.pseudonym))
	}

	_, ok := l.send(l.operator, open)
	return ok
}

func (l *life) castBallot(p *person, decision string, choice eventv1.Choice, secret bool) {
	var receipt *commandv1.Receipt
	var ok bool
	if secret {
		receipt, ok = l.send(p.client, &commandv1.CastSecretBallot{
			Workspace: DSM, Decision: decision, Participant: p.pseudonym, Choice: choice,
		})
	} else {
		receipt, ok = l.send(p.client, &commandv1.CastBallots{
			Workspace: DSM, Decision: decision, Ballots: []*eventv1.BallotCast{{Participant: p.pseudonym, Choice: choice}},
		})
	}

	if !ok {
		return
	}

	what := "the ballot of "
	if secret {
		what = "the secret ballot of "
	}

	p.lastBallot = l.fact(what+p.name+" in "+decision, func(r *reopened) string {
		response := &apiv1.GetOwnBallotsResponse{}
		if code, ok := Call(p.client, r.base, &apiv1.GetOwnBallotsRequest{
			Workspace: DSM, Session: l.session, Participant: p.pseudonym, AtLeastSequence: r.sequence,
		}, response); !ok {
			return code
		}
		for _, b := range response.Ballots {
			if b.Decision == decision && b.Participant == p.pseudonym &&
				(secret && b.Receipt == receipt.GetBallot() || !secret && b.Choice == choice) {
				return ""
			}
		}
		return "missing"
	})
}
