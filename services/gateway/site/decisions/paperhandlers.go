package decisions

import (
	"encoding/hex"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tavolo/internal/transport/call/ballotcall"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

func redirectFromCodes(r *site.Request) error {
	return r.Redirect(strings.TrimSuffix(r.URL.EscapedPath(), "/codes"))
}

// New codes are shown only once.
func issueOrRevokeCodes(r *site.Request) error {
	form, err := r.ReadForm(site.TextForm) // the larger size limit, because the form can list many voters
	if err != nil {
		return err
	}
	viewer, err := site.LoadViewer(r)
	if err != nil {
		return err
	}
	vote, group, err := loadDecision(r)
	if err != nil {
		return err
	}
	if !viewer.Leads {
		return site.NotPermitted(&commandv1.GivePaperCodes{})
	}

	action := form.Get("do")
	isKnownAction := action == "give" || action == "take-back"
	voterIDs := slices.Sorted(slices.Values(form["who"]))
	commandID, isValidForm := forms.CommandID(form.Get("command"), action, strings.Join(voterIDs, "\n"))
	if len(voterIDs) == 0 || !isValidForm || !isKnownAction {
		return decider.Refuse("command/malformed")
	}

	command := r.NewCommand(commandID, r.Caller().Actor(r.InitiativeOf(vote.Id)))
	if action == "take-back" {
		command.Of = &commandv1.Command_TakeBackPaperCodes{TakeBackPaperCodes: &commandv1.TakeBackPaperCodes{
			Workspace: viewer.Workspace, Decision: vote.Id, Participants: voterIDs,
		}}
		receipt, err := r.API.Send(r.Context(), viewer.Workspace, command)
		if err != nil {
			return err
		}
		return r.RedirectAfter(receipt, doc.DecisionAddress(viewer.Workspace, vote.Id))
	}

	command.Of = &commandv1.Command_GivePaperCodes{GivePaperCodes: &commandv1.GivePaperCodes{
		Workspace: viewer.Workspace, Decision: vote.Id, Participants: voterIDs,
	}}
	codes, err := site.GiveCodes(r, command, voterIDs)
	if err != nil {
		return err
	}

	server := strings.TrimPrefix(strings.TrimRight(r.AccessContext().Base, "/"), "https://")
	return r.Show(http.StatusOK, CodesPage{
		Title: feedv1.Wording(vote), Codes: printedCodes(r.Locale(), group, codes),
		Address: server + r.Locale().InLanguage("/voto", "/vote"),
	})
}

// loadInputForPaperCode loads the vote and the voter that a printed voting code belongs to. It also reports whether the
// code was already used. The code is the only authorization; it does not matter who is signed in on the device.
func loadInputForPaperCode(r *site.Request, code string) (input BallotInput, isUsed bool, err error) {
	issuedCode, err := site.LookUpCode(r, code)
	if err != nil {
		return input, false, err
	}
	input = BallotInput{Workspace: issuedCode.Workspace, Me: issuedCode.Participant, NewCommandID: site.NewFormID}

	r.ReadAsMemberOf(issuedCode.Workspace, issuedCode.Decision)
	request := &apiv1.GetDecisionRequest{Workspace: issuedCode.Workspace, Decision: issuedCode.Decision}
	if input.Decision, err = rpc.GetDecision.Unredacted(r.Context(), r.API, request); err != nil {
		return input, false, err
	}

	input.Initiative, err = site.LoadUnredactedInitiative(r, issuedCode.Workspace, issuedCode.Decision)
	return input, issuedCode.Used, err
}

func showCodeEntry(r *site.Request) error {
	return r.Show(http.StatusOK, codeEntryPage(r.Locale(), "", ""))
}

// voteWithCode handles the two steps of voting with a printed code. In step 1 the voter submits only the code and gets
// the ballot. In step 2 the voter submits the code with the vote and gets a receipt.
func voteWithCode(r *site.Request) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}

	votingCode := typed.Line(form.Get("code"))
	isSubmittingVote := form.Get("command") != ""
	ballotInput, isUsed, loadErr := loadInputForPaperCode(r, votingCode)
	// Codes expire when voting closes. A voter who resubmits a counted ballot should still get the receipt.
	if isSubmittingVote && decider.CodeOf(loadErr) == "ballots/code-unknown" {
		if receipt := receiptOfResubmission(r, form, votingCode); receipt != "" {
			return r.Show(http.StatusOK, receiptPage(r.Locale(), receipt))
		}
	}

	showCodeFormWithError := func(err error) error {
		return r.ShowFormError(err, site.StatusFromErrorCode, func(status int, problem string) error {
			return r.Show(status, codeEntryPage(r.Locale(), votingCode, problem))
		})
	}
	showBallotForm := func(status int, problem string) error {
		ballotInput.Problem = problem
		return r.Show(status, codeBallotPage(r.Locale(), votingCode, ballotInput))
	}

	switch {
	case loadErr != nil:
		return showCodeFormWithError(loadErr)
	case !isSubmittingVote && isUsed:
		return showCodeFormWithError(decider.Refuse("ballots/code-used"))
	case !isSubmittingVote:
		return showBallotForm(http.StatusOK, "")
	}

	ballot, _, hasChosen := parseBallot(ballotInput.Decision, form)
	commandID, isValidForm := paperCommandID(form, votingCode)
	switch {
	case !hasChosen:
		return showBallotForm(http.StatusUnprocessableEntity, r.Say("page/choose"))
	case !isValidForm:
		return showBallotForm(http.StatusUnprocessableEntity, r.Say("page/stale"))
	}

	receipt, err := castWithCode(r, commandID, votingCode, secretBallotCommand(ballotInput, ballotInput.Me, ballot))
	switch decider.CodeOf(err) {
	case "decision/own-ballot":
		return showCodeFormWithError(decider.Refuse("ballots/voted-otherwise"))
	case "ballots/code-used", "ballots/code-unknown", "decision/not-open", "decision/too-late", "decision/cancelled":
		return showCodeFormWithError(err)
	}
	if err != nil {
		return r.ShowFormError(err, site.StatusFromErrorCode, showBallotForm)
	}

	return r.Show(http.StatusOK, receiptPage(r.Locale(), receipt))
}

// paperCommandID derives the command id for a vote with a printed code, and reports whether the form is valid.
// Resubmitting the same vote gives the same id, so it is idempotent. A different vote gives a different id and is
// rejected, because the code has been used.
func paperCommandID(form url.Values, code string) (string, bool) {
	voteFields := url.Values{}
	for name, values := range form {
		if name == "choice" || name == "option" || strings.HasPrefix(name, "mark-") {
			voteFields[name] = values
		}
	}
	codeHash := hex.EncodeToString(site.HashCode(code))
	return forms.CommandID(form.Get("command"), codeHash, voteFields.Encode())
}

func castWithCode(r *site.Request, commandID, code string, ballot *commandv1.CastSecretBallot) (string, error) {
	voter := &eventv1.Actor{Participant: ballot.Participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	command := r.NewCommand(commandID, voter)
	command.Box = &commandv1.BoxWork{Code: site.HashCode(code)}
	command.Of = &commandv1.Command_CastSecretBallot{CastSecretBallot: ballot}

	response, err := bus.Call(r.Context(), r.Conn, ballotcall.Execute, command)
	return response.GetBallot(), err
}

// receiptOfResubmission returns the receipt of a ballot that was already counted, or "" if it was not counted. code is
// the voter's printed voting code. Such codes expire when voting closes, but a voter may resubmit the form after that.
func receiptOfResubmission(r *site.Request, form url.Values, code string) string {
	commandID, isValidForm := paperCommandID(form, code)
	if !isValidForm {
		return ""
	}

	workspace, decisionID, _ := strings.Cut(form.Get("of"), " ")
	// Repeating the command id returns the original receipt, so the ballot can be empty.
	emptyBallot := &commandv1.CastSecretBallot{Workspace: workspace, Decision: decisionID}
	receipt, err := castWithCode(r, commandID, code, emptyBallot)
	if err != nil {
		return ""
	}

	return receipt
}
