package meeting

import (
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// The actions that correct, withdraw or erase the text of a contribution.
var (
	actionCorrectWords = forms.DeclareAct("correct", forms.TextKeys{
		Title: "page/do-correct", Explanation: "page/do-correct-what", TextLabel: "page/do-correct-text",
		Button: "page/do-correct-yes", IfEmpty: "page/lacks-text",
		Readers: "page/who-reads-words",
	})
	actionWithdrawWords = forms.DeclareLastingAct("withdraw", forms.TextKeys{
		Title: "page/do-withdraw", Explanation: "page/do-withdraw-what", Button: "page/do-withdraw-yes",
	})
	actionEraseWords = forms.DeclareLastingAct("forget", forms.TextKeys{
		Title: "page/do-forget", Explanation: "page/do-forget-what", TextLabel: "page/do-forget-text",
		Button: "page/do-forget-yes", IfEmpty: "page/lacks-reason",
	})
)

func contributionsPage(loc doc.Locale, reader forms.Viewer, view *apiv1.SessionView) forms.Page {
	people := doc.NewGroupPeople(loc, view.GetSeats())
	page := newSessionPage(loc, "page/my-words", reader, view.GetSession())
	minutesHaveApproval := len(view.ApprovedBy) > 0 || view.GetSession().GetApproval().GetApprovedAt() != nil

	for _, item := range view.GetItems() {
		for _, contribution := range item.Contributions {
			isMine := reader.Me != "" && contribution.By == reader.Me
			typedForOther := reader.Me != "" && contribution.EnteredBy == reader.Me && !isMine
			// Users may always correct their own words. What they typed for others is fixed after the first approval.
			mayCorrect := isMine || (typedForOther && !minutesHaveApproval)
			target := item.Id + " " + doc.Itoa(contribution.Number)
			titleArgs := []any{"item", item.Title, "n", contribution.Number}

			if reader.AdministersData && !isMine && hasStoredText(contribution) {
				page.AddForm(loc, reader, actionEraseWords, target, contribution.Text, noInitialValue, titleArgs...)
			}

			if mayCorrect && contribution.Text != "" {
				// The form quotes no text, because its text field is prefilled with the current wording.
				form := page.AddForm(loc, reader, actionCorrectWords, target,
					noQuote, contribution.Text, titleArgs...)
				if typedForOther {
					form.Explanation = loc.Say("page/do-correct-typing", "who", people.Name(contribution.By))
					form.Readers = nil // the speaker's consents apply, not the typist's
				}
			}

			if isMine && hasStoredText(contribution) {
				hiddenReason := contribution.HiddenReason
				form := page.AddForm(loc, reader, actionWithdrawWords, target, hiddenReason, noInitialValue, titleArgs...)
				if whyTextIsMissing := people.MissingWords(contribution.WordsGone); whyTextIsMissing != "" {
					form.Explanation = whyTextIsMissing + " " + form.Explanation
				}
			}
		}
	}

	return page.NoteIfEmpty(loc)
}

// Hidden or withheld text is stored, although the view does not include it.
func hasStoredText(contribution *apiv1.ContributionView) bool {
	return contribution.Text != "" || contribution.WordsGone == apiv1.WordsGone_WORDS_GONE_HIDDEN ||
		contribution.WordsGone == apiv1.WordsGone_WORDS_GONE_WITHHELD
}

func loadContributionFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	view, err := site.LoadSession(r)
	if err == nil {
		err = site.LoadOmitted(r, view) // adds the contributions that the view of a very long session omits
	}
	workspace, sessionID := reader.Workspace, view.GetSession().GetId()

	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page { return contributionsPage(r.Locale(), reader, view) },
		Command: func(form forms.Submission) proto.Message {
			itemID, contribution := findContribution(view, form.Subject)
			number, speaker := contribution.GetNumber(), contribution.GetBy()
			if number == 0 {
				return nil
			}

			text := rpc.ClearText(form.Text)
			switch form.Act {
			case actionCorrectWords:
				return &commandv1.WordContribution{
					Workspace: workspace, Item: itemID, Session: sessionID, Number: number, By: speaker, Text: text,
				}
			case actionEraseWords:
				return &commandv1.ForgetContribution{
					Workspace: workspace, Item: itemID, Session: sessionID, Number: number, Reason: text,
				}
			case actionWithdrawWords:
				return &commandv1.WithdrawContribution{
					Workspace: workspace, Item: itemID, Session: sessionID, Number: number, By: speaker,
				}
			}
			return nil
		},
	}, err
}

// findContribution looks up the contribution that a form refers to. subject has the form "itemID number". It returns
// the item's id and the contribution, or "" and nil if there is no such contribution.
func findContribution(view *apiv1.SessionView, subject string) (string, *apiv1.ContributionView) {
	itemID, digits, _ := strings.Cut(subject, " ")
	number, err := strconv.ParseUint(digits, 10, 32)
	if err != nil {
		return "", nil
	}

	for _, item := range view.GetItems() {
		for _, contribution := range item.Contributions {
			if item.Id == itemID && uint64(contribution.Number) == number {
				return itemID, contribution
			}
		}
	}

	return "", nil
}
