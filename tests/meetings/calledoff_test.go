package meetings

import (
	"net/http"
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

func TestMinutesHaveWordsFromCalledOffMeeting(t *testing.T) {
	t.Parallel()

	const snowedIn, other = Orari + ":neve", Orari + ":altro"
	e := announceNotedMeeting(t, notedOptions(), nil)
	marta := e.devices["Marta"]
	for _, session := range []string{snowedIn, other} {
		e.send(marta, &commandv1.PrepareSession{Workspace: DSM, Session: session},
			&commandv1.SetAgenda{Workspace: DSM, Session: session, Items: []string{tripItem}})
	}
	write := func(name, session, text string) {
		e.send(e.devices[name], &commandv1.RecordContributions{
			Workspace: DSM, Session: session, Item: tripItem, Contributions: []*commandv1.Contribution{{
				By: e.ids[name], Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT, Text: ClearText(text), Beforehand: true,
			}},
		})
	}
	write("Ada", snowedIn, "Preferisco il treno")
	write("Olga", snowedIn, "Porto i panini")
	write("Mino", snowedIn, "Costa troppo")
	write("Piero", snowedIn, "Non so nuotare")
	write("Ada", other, "Meglio in aprile")
	e.send(marta, &commandv1.CallOffSession{Workspace: DSM, Session: snowedIn, Reason: ClearText("Neve.")},
		&commandv1.OpenSession{Workspace: DSM, Session: notedSession}, e.everyone(notedSession),
		e.showOfHands("Andiamo al lago."), &commandv1.CloseSession{Workspace: DSM, Session: notedSession},
		&commandv1.OpenSession{Workspace: DSM, Session: other},
		&commandv1.AdoptMinutes{Workspace: DSM, Session: notedSession, InSession: other, Read: decidertest.LatestMinutes()})

	marta.ExpectPage(notedMinutes, nil, http.StatusOK, "written for a meeting that was called off", "Preferisco il treno",
		"Porto i panini", "!Olga", "!Costa troppo", "!Non so nuotare", "!Meglio in aprile")
	view := MustCallAs[apiv1.SessionView](e.operator.Evaluator("Eva"), &apiv1.GetSessionRequest{Workspace: DSM, Session: notedSession})
	if got := view.Items[0].FromCalledOff; got != nil {
		t.Errorf("the evaluator reads %v, want nothing", got)
	}

	e.send(e.devices["Ada"], &commandv1.WithdrawContribution{Workspace: DSM, Session: snowedIn, Item: tripItem, Number: 1, By: e.ids["Ada"]})
	marta.ExpectPage(notedMinutes, nil, http.StatusOK, "!Preferisco il treno", "Porto i panini")
}
