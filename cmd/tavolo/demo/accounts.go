package demo

import (
	"context"
	"slices"
	"uuid"

	"github.com/nats-io/nats.go"
	"go.yaml.in/yaml/v3"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// The invented people get their accounts as real ones do, by a card or an invitation, so the people service knows
// nothing of the demo.

const deviceKind = "computer"

// inventedSeats returns the pseudonyms of the demo's group by name. Of two namesakes, the first is the invented one.
func inventedSeats(ctx context.Context, nc *nats.Conn) (map[string]string, error) {
	log, err := eventlog.New(nc)
	if err != nil {
		return nil, err
	}
	last, err := log.Last(ctx, Workspace)
	if err != nil {
		return nil, err
	}

	group, err := apiclient.OverNATS(nc).GetInitiative(ctx, &apiv1.GetInitiativeRequest{
		Workspace: Workspace, Initiative: Initiative, AtLeastSequence: last,
	})
	if decider.CodeOf(err) == "initiative/unknown" {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	seats := map[string]string{}
	for _, member := range slices.Backward(group.Participants) {
		seats[member.Name] = member.Participant
	}
	if !looksInvented(seats) {
		return nil, nil
	}
	return seats, nil
}

// looksInvented asks only for most of the names, because earlier demos had fewer, and visitors rename and erase people.
func looksInvented(seats map[string]string) bool {
	var year scenario
	if err := yaml.Unmarshal(yearFile, &year); err != nil {
		return false
	}

	missing := slices.DeleteFunc(year.names(), func(name string) bool { return seats[name] != "" })
	return 3*len(missing) < len(year.names())
}

// ensureAccount returns "" for a member who has no seat.
func ensureAccount(ctx context.Context, nc *nats.Conn, person Link, seat string) (string, error) {
	isEvaluator := person.grant == apiv1.Grant_GRANT_READ
	if isEvaluator != (seat == "") {
		return "", nil
	}
	if account, err := findAccount(ctx, nc, person.Name, seat); err != nil || account != "" {
		return account, err
	}

	if isEvaluator {
		return createEvaluator(ctx, nc, person.Name)
	}
	return createMember(ctx, nc, person, seat)
}

func findAccount(ctx context.Context, nc *nats.Conn, name, seat string) (string, error) {
	request := &apiv1.ListGrantsRequest{Workspace: Workspace, Initiative: Initiative}
	list, err := bus.Call(ctx, nc, peoplecall.ListGrants, request)
	for _, line := range list.GetGrants() {
		if line.Participant == seat && (seat != "" || line.Name == name) {
			return line.Account, nil
		}
	}
	return "", err
}

func createMember(ctx context.Context, nc *nats.Conn, person Link, seat string) (string, error) {
	_, err := bus.Call(ctx, nc, peoplecall.KeepCard, &peoplev1.KeepCardRequest{
		Card: &apiv1.MakeCardRequest{Workspace: Workspace, Initiative: Initiative, Participant: seat},
		Name: person.Name, Secret: randomHash(),
	})
	if err != nil {
		return "", err
	}
	account, err := findAccount(ctx, nc, person.Name, seat)
	if err != nil || account == "" {
		return "", err
	}

	_, err = bus.Call(ctx, nc, peoplecall.SetGrant, &peoplev1.SetGrantRequest{
		Own:    apiv1.Grant_GRANT_ADMINISTER,
		Change: &apiv1.SetGrantRequest{Workspace: Workspace, Initiative: Initiative, Account: account, Grant: person.grant},
	})
	return account, err
}

func createEvaluator(ctx context.Context, nc *nats.Conn, name string) (string, error) {
	secret := randomHash()
	_, err := bus.Call(ctx, nc, peoplecall.Invite, &peoplev1.InviteRequest{
		Secret: secret, Code: randomHash(),
		Invitation: &apiv1.InviteRequest{
			Workspace: Workspace, Also: []string{ExampleWorkspace}, Grant: apiv1.Grant_GRANT_READ, Uses: 1, Hours: 1,
		},
	})
	if err != nil {
		return "", err
	}

	_, err = bus.Call(ctx, nc, peoplecall.Enter, &peoplev1.EnterRequest{
		Invitation: &peoplev1.LookRequest{Secret: secret}, NewToken: randomHash(), Kind: deviceKind,
		Entry: &apiv1.EnterRequest{Id: uuid.NewV7().String(), Name: name},
	})
	if err != nil {
		return "", err
	}
	return findAccount(ctx, nc, name, "")
}

// signIn returns the token of a new device. It replaces the person's card or recovery words with ones that no one knows.
func signIn(ctx context.Context, nc *nats.Conn, account string) (string, error) {
	words, token := randomHash(), access.NewSecret(access.TokenBytes)
	_, err := bus.Call(ctx, nc, peoplecall.SetRecoveryWords, &peoplev1.KeepWayBackRequest{Account: account, Secret: words})
	if err != nil {
		return "", err
	}

	entered, err := bus.Call(ctx, nc, peoplecall.Recover, &peoplev1.ComeBackRequest{
		Secret: words, NewToken: access.HashSecret(token), Kind: deviceKind,
	})
	if err != nil {
		return "", err
	}
	return token, dismissNotices(ctx, nc, account, entered.Device)
}

// dismissNotices spares the visitor the warnings about a card and a device that she never asked for.
func dismissNotices(ctx context.Context, nc *nats.Conn, account, device string) error {
	list, err := bus.Call(ctx, nc, peoplecall.ListDevices, &peoplev1.DevicesRequest{Account: account})
	if err != nil {
		return err
	}
	for _, earlier := range list.Devices {
		request := &peoplev1.KnowRequest{Account: account, Here: earlier.Id, Device: device}
		// A device that a visitor let in today may not answer yet.
		if _, err := bus.Call(ctx, nc, peoplecall.ApproveDevice, request); err != nil && decider.CodeOf(err) != "account/device-new" {
			return err
		}
	}

	view, err := bus.Call(ctx, nc, peoplecall.Me, &peoplev1.MeRequest{Device: device})
	for _, admission := range view.GetMe().GetAdmissions() {
		request := &peoplev1.DismissRequest{Account: account, Here: device, Admission: admission.Id}
		if _, err := bus.Call(ctx, nc, peoplecall.DismissAdmission, request); err != nil {
			return err
		}
	}
	return err
}

func identify(ctx context.Context, nc *nats.Conn, token string) (*peoplev1.IdentifyResponse, error) {
	return bus.Call(ctx, nc, peoplecall.Identify, &peoplev1.IdentifyRequest{Token: access.HashSecret(token)})
}

func randomHash() []byte { return access.HashSecret(access.NewSecret(access.TokenBytes)) }
