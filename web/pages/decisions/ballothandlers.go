package decisions

import (
	"net/http"
	"net/url"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

func loadBallotInput(r *site.Request) (input BallotInput, err error) {
	decisionID := r.PathValue("decision")
	participantID := r.Caller().ParticipantIn(r.InitiativeOf(decisionID))
	input = BallotInput{Workspace: r.Workspace(), Me: participantID, NewCommandID: site.NewFormID}
	input.Readership = r.Readership(r.PathValue("decision"))
	if input.Decision, input.Initiative, err = loadDecision(r); err != nil {
		return input, err
	}
	if participantID == "" {
		return input, nil
	}

	response, err := rpc.GetOwnBallots.Call(r.Context(), r.API, &apiv1.GetOwnBallotsRequest{
		Workspace: r.Workspace(), Session: doc.SessionOf(decisionID), Participant: participantID,
		AtLeastSequence: r.MinSequence(),
	})
	if err != nil {
		return input, err
	}

	input.OwnBallots = response.Ballots
	input.ReplacementID, err = findReplacementVote(r, input.Decision, input.OwnBallots)
	return input, err
}

func showBallot(r *site.Request) error {
	input, err := loadBallotInput(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, ballotPage(r.Locale(), input))
}

func showRecordedBallots(r *site.Request) error {
	input, err := loadBallotInput(r)
	if err != nil {
		return err
	}
	input.Now = timestamppb.New(r.Now())
	return r.Show(http.StatusOK, recordedBallotsPage(r.Locale(), input))
}

// parseBallot reads the voter's choice or selected options from a ballot form. It also returns the vote as a canonical
// text, from which the caller derives the command id. The result ok is false if the voter chose nothing.
func parseBallot(decision *apiv1.DecisionView, form url.Values) (ballot *eventv1.BallotCast, voteText string, ok bool) {
	ballot = &eventv1.BallotCast{Participant: form.Get("participant")}
	if len(decision.Options) > 0 {
		ballot.Selection, voteText = parseSelection(decision, form)
		return ballot, voteText, ballot.Selection != nil
	}

	ballot.Choice, ok = choiceByFormValue[form.Get("choice")]
	return ballot, form.Get("choice"), ok
}

func castBallot(r *site.Request) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}
	r.PostForm = form // kept for showBallotError, which runs if this handler fails

	input, err := loadBallotInput(r)
	if err != nil {
		return err
	}
	showProblem := func(status int, problem string) error {
		input.Problem = problem
		return r.Show(status, ballotPage(r.Locale(), input))
	}

	decision := input.Decision
	ballot, voteText, hasChosen := parseBallot(decision, form)
	commandID, isValidForm := forms.CommandID(form.Get("command"), ballot.Participant, voteText)
	mayCast := slices.ContainsFunc(input.OwnBallots, func(own *apiv1.OwnBallot) bool {
		return own.Decision == decision.Id && own.Participant == ballot.Participant
	})
	switch {
	case !hasChosen:
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/choose"))
	case !isValidForm || !mayCast:
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	}

	var command proto.Message = &commandv1.CastBallots{
		Workspace: input.Workspace, Decision: decision.Id, Ballots: []*eventv1.BallotCast{ballot},
		ConsentRound: parseConsentRound(form.Get("consent")),
	}
	if decision.Charter.GetBoxed() {
		command = secretBallotCommand(input, ballot.Participant, ballot)
	}

	ctx, err := r.API.WithBallotAge(r.Context(), r.Header)
	if err != nil {
		return err
	}

	receipt, castErr := r.API.Command(ctx, command, commandID)
	if castErr != nil {
		return r.ShowFormError(castErr, http.StatusConflict, func(status int, problem string) error {
			if decider.CodeOf(castErr) == "decision/not-open" { // the vote closed in the meantime
				problem = r.Say("page/late")
			}
			if reloaded, err := loadBallotInput(r); err == nil { // the decision may have changed
				input = reloaded
			}
			return showProblem(status, problem)
		})
	}

	return r.RedirectAfter(receipt, r.URL.Path+"/recorded")
}

func secretBallotCommand(input BallotInput, voter string, ballot *eventv1.BallotCast) *commandv1.CastSecretBallot {
	return &commandv1.CastSecretBallot{
		Workspace: input.Workspace, Decision: input.Decision.Id, Participant: voter, Choice: ballot.Choice,
		Selection: ballot.Selection,
	}
}

// If the error is temporary, the page shows the voter's choice again with the same command id, so that the voter can
// safely retry.
func showBallotError(r *site.Request, err error) {
	if refusal := r.Refusal(err); reply.IsTemporary(refusal.Code) {
		form := r.PostForm
		if form == nil { // the request failed before the form was read
			form, _ = r.ReadForm(site.SmallForm) // an unreadable form gets the plain error page below
		}

		submitted := SubmittedBallot{
			FormID: form.Get("command"), Participant: form.Get("participant"), Choice: form.Get("choice"),
			ConsentRound: form.Get("consent"), Secret: form.Has("secret"), FewCanVote: form.Get("secret") == "few",
		}
		if retryPage, ok := ballotRetryPage(r.Locale(), r.Workspace(), r.PathValue("decision"), submitted); ok {
			if writeErr := r.OfferRetry(refusal, retryPage); writeErr == nil {
				return
			}
		}
	}

	r.RefuseAsPage(err)
}
