package overhttp

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/peoplecall"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/tests/gatewaytest"
)

func TestRecoveryPhrase_IsParsedHashedAndRateLimited(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Refuse(server, peoplecall.Recover, "account/words-unknown")
	recoverWith := func(words string) Response {
		return server.Post(apipath.AccountServiceComeBack, `{"words":"`+words+`"}`, Anonymous...)
	}

	const phrase = "mela fiume tavolo stella libro amico"
	recoverWith("mela fiume").WantCode("account/words-number")
	recoverWith("mela fiume xxxx sole libro amico").WantCode("account/word-unknown")
	recoverWith(phrase).WantCode("account/words-unknown")
	recoverWith("back-MELA-river-tavlo-star-libro-amico").WantCode("account/words-unknown")

	got := Requests(server, peoplecall.Recover)
	if len(got) != 2 || !bytes.Equal(got[0].Secret, got[1].Secret) || len(got[0].Secret) != sha256.Size {
		t.Errorf("requests to the people service = %v, want the same hash twice", got)
	}

	for range 8 {
		recoverWith(phrase)
	}
	recoverWith(phrase).WantCode("account/too-many-tries")
	if got := len(Requests(server, peoplecall.Recover)); got != 10 {
		t.Errorf("the people service received %d phrases, want 10", got)
	}
}

// A confirmation is recorded before it takes effect, and not at all if the people service refuses it.
func TestConfirmReturn_RecordsBeforeSigningIn(t *testing.T) {
	t.Parallel()

	server := Start(t)
	giulia := server.SignIn("giulia", Member(Facilitate, "giulia"))
	const body = `{"workspace":"dsm","initiative":"orari","returnId":"device","participant":"me"}`

	var steps []string
	Respond(server, peoplecall.ConfirmRecovery, func(req *peoplev1.ConfirmRequest) (*peoplev1.ConfirmResponse, error) {
		steps = append(steps, fmt.Sprintf("dry run %v after %d commands", req.OnlyLook, len(server.Commands)))
		return &peoplev1.ConfirmResponse{}, nil
	})

	server.Post(apipath.AccountServiceConfirmReturn, body, giulia...).WantOK()
	if want := []string{"dry run true after 0 commands", "dry run false after 1 commands"}; !slices.Equal(steps, want) {
		t.Errorf("requests to the people service = %q, want %q", steps, want)
	}

	Refuse(server, peoplecall.ConfirmRecovery, "account/back-beyond-own")
	server.Post(apipath.AccountServiceConfirmReturn, body, giulia...).WantCode("account/back-beyond-own")

	want := &commandv1.ConfirmPerson{Workspace: "dsm", Initiative: "orari", Participant: "me"}
	if got := server.WantCommands(1)[0]; !proto.Equal(got.GetConfirmPerson(), want) || got.Actor.Participant != "giulia" {
		t.Errorf("command = %v, want %v by giulia", got, want)
	}
}

// Only the operator can list and sign out another person's devices, for example a stolen phone.
func TestOnlyTheOperatorListsOtherPeoplesDevices(t *testing.T) {
	t.Parallel()

	server := Start(t)
	ada := server.SignIn("ada", Member(Administer, "", ""))
	for _, procedure := range []string{apipath.AccountServiceListDevices, apipath.AccountServiceSignOut} {
		server.Post(procedure, `{"account":"account-bruno"}`, ada...).WantStatus(http.StatusForbidden)
	}
}
