package meeting

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// actionWriteInAdvance is the form action with which a member comments on an agenda item before it is discussed.
var actionWriteInAdvance = forms.DeclareAct("write-beforehand", forms.TextKeys{
	Title: "page/beforehand-write", TextLabel: "page/beforehand-text",
	Button: "page/beforehand-send", IfEmpty: "page/lacks-text",
	Readers: "page/who-reads-words",
})

// loadAdvanceFormPage returns the page on which a member writes a statement on an agenda item before the meeting
// discusses that item (docs/rules/ownership.md). The query parameter "item" preselects the agenda item.
func loadAdvanceFormPage(r *site.Request, reader forms.Viewer) (site.FormPage, error) {
	view, err := site.LoadSession(r)

	return site.FormPage{
		Page: func(reader forms.Viewer) forms.Page {
			return advancePage(r.Locale(), reader, view, r.URL.Query().Get("item"))
		},
		Command: func(form forms.Submission) proto.Message {
			if form.Act != actionWriteInAdvance || reader.Me == "" {
				return nil
			}
			return &commandv1.RecordContributions{
				Workspace: reader.Workspace, Item: form.Subject, Session: view.GetSession().GetId(),
				Contributions: []*commandv1.Contribution{{
					By: reader.Me, Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT,
					Text: rpc.ClearText(form.Text), Beforehand: true,
				}},
			}
		},
	}, err
}

func advancePage(loc doc.Locale, reader forms.Viewer, view *apiv1.SessionView, selectedItem string) forms.Page {
	sessionURL := "/w/" + reader.Workspace + "/s/" + view.GetSession().GetId()
	page := forms.Page{
		Kind: loc.Say("page/beforehand"), Title: view.GetSession().GetTitle(), Problem: reader.Problem,
		Links: doc.Line{loc.Link("page/beforehand-meeting", sessionURL)},
	}

	if written := advanceContributionLines(loc, reader.Me, view); len(written) > 0 {
		correctionLink := doc.Paragraph(doc.Line{loc.Link("page/beforehand-correct", sessionURL+"/words")})
		page.Blocks = []doc.Block{loc.Section("written", "page/beforehand-written", doc.Bullets(written), correctionLink)}
		doc.SetLevels(page.Blocks, 2)
	}

	wasRefused := reader.Problem != "" && reader.RejectedInput.Act == actionWriteInAdvance
	if wasRefused {
		selectedItem = reader.RejectedInput.Subject
	}

	itemOptions := upcomingItemOptions(view, selectedItem)
	switch {
	case reader.Me == "":
		page.Notes = []string{loc.Say("page/beforehand-members")}
	case len(itemOptions) > 0:
		form := page.AddForm(loc, reader, actionWriteInAdvance, selectedItem, noQuote, noInitialValue)
		form.Explanation = loc.Say("page/beforehand-what")
		form.Choice = &forms.ChoiceField{Label: loc.Say("page/beforehand-item"), Options: itemOptions}
	default:
		page.Notes = []string{loc.Say("page/beforehand-none")}
		if wasRefused { // show the refused text, so that the user can copy it or read it out
			page.Notes = append(page.Notes, reader.RejectedInput.Text)
		}
	}

	return page
}

func upcomingItemOptions(view *apiv1.SessionView, selectedItem string) (options []forms.Option) {
	if !isPlannedOrOpen(view) {
		return nil
	}

	for _, item := range view.Items {
		option := forms.Option{Value: item.Id, Text: item.Title}
		switch {
		case item.ReachedAt != nil:
		case item.Id == selectedItem:
			options = slices.Insert(options, 0, option)
		default:
			options = append(options, option)
		}
	}

	return options
}

func advanceContributionLines(loc doc.Locale, participant string, view *apiv1.SessionView) (lines []doc.Line) {
	for _, item := range view.GetItems() {
		for _, contribution := range item.Contributions {
			isWithdrawn := contribution.WordsGone == apiv1.WordsGone_WORDS_GONE_WITHDRAWN
			if !contribution.Beforehand || contribution.By != participant || isWithdrawn {
				continue
			}

			text := doc.UserText(contribution.Text)
			if contribution.WordsGone == apiv1.WordsGone_WORDS_GONE_WITHHELD {
				text = loc.Plain("page/beforehand-withheld")
			} else if placeholder := loc.MissingWords(contribution.WordsGone); placeholder != "" {
				text = doc.Plain(placeholder)
			}
			itemTitle := doc.Line{{Text: item.Title, Verbatim: true, Strong: true}}
			lines = append(lines, itemTitle.Add(": ", text...))
		}
	}

	return lines
}
