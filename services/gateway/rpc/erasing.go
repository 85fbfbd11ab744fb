package rpc

import (
	"context"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
)

// listingTimeout is how long the receipt of an erasure waits for the list of erasures.
const listingTimeout = 3 * time.Second

// erasingVerbs begin the names of the commands that always erase or withdraw something.
var erasingVerbs = []string{"Forget", "Withdraw", "Delete", "TakeBack", "Revoke"}

// awaitListed holds back the receipt of an erasure until the views have projected it, because they list it first. A
// person who reads "erased" can then rely on that, even if the data disk fails in the next moment. If the views are
// late, the command is still recorded, and they list it when they catch up.
func (api *API) awaitListed(ctx context.Context, req *access.Request, receipt *commandv1.Receipt) {
	if receipt.GetCommits() == 0 || !mayErase(req.Message) {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, listingTimeout)
	defer cancel()
	_, _ = bus.Call(ctx, api.Conn, query.GetInitiative, &apiv1.GetInitiativeRequest{
		Workspace: req.Target().Workspace, Initiative: req.Target().Initiative, AtLeastSequence: receipt.Sequence,
		People: []string{""}, WithoutNamesakes: true, // selects no one, so that nothing is decrypted
	})
}

func mayErase(command proto.Message) bool {
	switch c := command.(type) {
	case *commandv1.SetPublication, *commandv1.PublishPlaces, *commandv1.EndDates, *commandv1.StrikeDecision,
		*commandv1.NameManagement, *commandv1.RequestConfirmation, // they can end a link
		*commandv1.RecordFollowUp: // a follow-up can take back a mistaken one, and erase its reason
		return true
	case interface{ GetReplace() bool }: // an outcome that takes the place of a mistaken one
		return c.GetReplace()
	case *commandv1.SubmitAnswers: // new texts correct the earlier ones, and answers without any erase them
		return !slices.ContainsFunc(c.Answers, func(answer *commandv1.GivenAnswer) bool { return hasText(answer.Text) })
	case *commandv1.StateConsents:
		return slices.ContainsFunc(c.Consents, func(a *eventv1.ConsentStated) bool { return !a.Given && !a.Unasked })
	case *commandv1.TakeNotes:
		return slices.ContainsFunc(c.Edits, func(edit *commandv1.ParagraphEdit) bool { return !hasText(edit.Text) })
	}

	name := string(command.ProtoReflect().Descriptor().Name())
	return slices.ContainsFunc(erasingVerbs, func(verb string) bool { return strings.HasPrefix(name, verb) })
}

func hasText(text *commandv1.Text) bool { return text.GetSealed() != nil || text.GetClear() != "" }
