package minutes

import (
	"cmp"
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/readmodel/requeststage"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/outcometext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func (b builder) panel() Panel {
	session := b.current().GetSession()

	panel := Panel{
		Links: doc.Line{
			b.Link("page/print-large", b.path("/minutes/large?print")), b.fileLink("page/for-word", "minutes-only.docx"),
		},
		MoreLinks: doc.Line{b.fileLink("page/as-odt", "minutes-only.odt"), b.fileLink("page/as-markdown", "minutes-only.md")},
	}
	if session.GetOpenedAt() == nil {
		panel.Links[0] = b.Link("page/print-invitation", b.path("/invitation?print"))
	} else {
		panel.MoreLinks = append(panel.MoreLinks, b.Link("page/as-json", b.filePath("minutes.json")))
		if session.GetApproval().GetApprovedAt() != nil {
			panel.MoreLinks = append(panel.MoreLinks, b.Link("page/as-json-today", b.filePath("minutes.json?with_later_changes")))
		}
	}
	if mayLeaveGroup(session) {
		panel.Outside = b.path("/minutes/outside")
	}

	addRow := func(titleKey, whatKey, page string) {
		panel.Rows = append(panel.Rows, doc.Row{Title: b.Say(titleKey), Href: b.path(page), Lines: []string{b.Say(whatKey)}})
	}
	if b.input.Reader.Facilitates && !b.groupHasEnded() {
		if session.GetClosedAt() != nil {
			panel.Send = b.path("/minutes/send")
		}

		var hasRequests bool
		if panel.Unsent, hasRequests = b.unsentLetters(); hasRequests && panel.Unsent == nil {
			href := doc.InitiativeAddress(b.input.Workspace, b.input.Initiative.GetInitiative().GetId(), "/letter")
			panel.Rows = []doc.Row{{Title: b.Say("page/letters"), Href: href, Lines: []string{b.Say("page/letters-what")}}}
		}
		addRow("page/letterhead", "page/letterhead-what", "/minutes/letterhead")
	}
	addRow("page/annex", "page/annex-what", "/minutes/annex")

	state := State(b.Locale, session.GetApproval())
	switch session.GetApproval().GetState() {
	case apiv1.MinutesState_MINUTES_STATE_DRAFT:
		panel.Status = &doc.Status{Text: b.stateOnPaper(), Tone: "wait", Icon: "wait"}
		panel.Text = cmp.Or(b.lapseText(), b.Say("page/draft-what"))
	case apiv1.MinutesState_MINUTES_STATE_CONTESTED:
		panel.Status = &doc.Status{Text: state, Tone: "stop", Icon: "warn"}
		panel.Text = b.lapseText()
	case apiv1.MinutesState_MINUTES_STATE_APPROVED:
		panel.Status = &doc.Status{Text: state, Tone: "go", Icon: "check"}
		panel.Text = b.Say("page/approved-what")
	}

	isDraft := session.GetOpenedAt() != nil && session.Approval.GetApprovedAt() == nil
	if b.input.Reader.Leads && isDraft && !b.groupHasEnded() {
		panel.Links = append(panel.Links, b.Link("page/to-notebook", b.path("?notes")))
	}
	if session.GetApproval().GetApprovedAt() != nil && b.input.Reader.Facilitates && !b.groupHasEnded() {
		panel.Links = append(panel.Links, b.Link("page/correction-add", b.path("/minutes/correction")))
	}
	if audience.ReadableLaterNotes(b.input.Notes) != nil {
		panel.Links = append(doc.Line{b.Link("page/correction-read", "#after-approval")}, panel.Links...)
	}
	panel.Links = slices.Concat(panel.Links, b.missingSidesLinks(), b.reviewLinks())
	panel.MoreLinks = append(panel.MoreLinks, b.formLinks()...)

	return panel
}

// unsentLetters has one link for each addressee of the meeting's unsent requests.
func (b builder) unsentLetters() (links doc.Line, hasRequests bool) {
	var addressees []string
	unsent := map[string][]*apiv1.DecisionView{}
	for _, item := range b.current().GetItems() {
		for _, view := range item.Decisions {
			request := view.Summary.GetRequest()
			hasRequests = hasRequests || request != nil
			if !requeststage.NeedsSending(view.Summary) {
				continue
			}

			to := requeststage.Addressee(view.Id, request.ToOtherBody, request.Body)
			if unsent[to] = append(unsent[to], view); len(unsent[to]) == 1 {
				addressees = append(addressees, to)
			}
		}
	}

	for _, to := range addressees {
		first := unsent[to][0]
		name := usertext.Isolate(b.OutcomeWords(first.Summary, outcometext.Names{}).To)
		links = append(links, doc.Piece{
			Text: b.Say("page/letter-unsent", "n", len(unsent[to]), "to", name), Href: doc.RequestAddress(b.input.Workspace, first.Id),
		})
	}
	return links, hasRequests
}

// asksWhatIsWrong is false for a facilitator, who corrects the minutes herself.
func (b builder) asksWhatIsWrong() bool {
	return b.input.Reader.Me != "" && !b.input.Reader.Facilitates && b.current().GetSession().GetOpenedAt() != nil
}

// reviewLinks leaves a member's own words to the page "Is something wrong?". A typist may edit what she typed, and an
// administrator may erase any words.
func (b builder) reviewLinks() doc.Line {
	viewer := b.input.Reader
	mayEdit := func(c *apiv1.ContributionView) bool {
		if viewer.Me != "" && c.By == viewer.Me {
			return !b.asksWhatIsWrong()
		}
		return viewer.AdministersData || viewer.Me != "" && c.EnteredBy == viewer.Me
	}
	if !b.hasWords(mayEdit) {
		return nil
	}
	return doc.Line{b.Link("page/to-words", b.path("/words"))}
}

// hasWords ignores a turn for which only the speaking time is recorded. Hidden and withheld words are still stored.
func (b builder) hasWords(matches func(*apiv1.ContributionView) bool) bool {
	isStored := func(c *apiv1.ContributionView) bool {
		isUnseen := c.WordsGone == apiv1.WordsGone_WORDS_GONE_HIDDEN || c.WordsGone == apiv1.WordsGone_WORDS_GONE_WITHHELD
		return (c.Text != "" || isUnseen) && matches(c)
	}
	return slices.ContainsFunc(b.current().GetItems(), func(item *apiv1.ItemView) bool {
		return slices.ContainsFunc(item.Contributions, isStored)
	})
}

func (b builder) formLinks() (links doc.Line) {
	viewer, session := b.input.Reader, b.current().GetSession()

	isClosed := session.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CLOSED
	isOver := isClosed || session.GetClosedAt() != nil || session.GetPhase() == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF
	isParticipant := viewer.Me != ""
	if !isOver && (isParticipant || viewer.Facilitates) {
		links = append(links, b.Link("page/to-lead", b.path("/lead")))
	}
	if isParticipant || viewer.Facilitates {
		links = append(links, b.Link("page/to-documents", b.path("/documents")))
	}
	if !b.groupHasEnded() && (mayApprove(viewer, b.current()) || mayAdoptPreviousMinutes(viewer, b.current())) {
		links = append(links, b.Link("page/approval", b.path("/approval")))
	}
	if viewer.Facilitates && session.GetImported() && !b.groupHasEnded() {
		links = append(links, b.Link("page/day-correct", b.path("/minutes/day")))
	}
	if viewer.AdministersData {
		links = append(links, b.Link("page/erase", b.path("/erase")))
	}
	switch {
	case !viewer.Leads || b.groupHasEnded():
	case isClosed && session.GetClosedAt() == nil:
		links = append(links, b.Link("page/do-state-end", b.path("/change")))
	case session.GetClosedAt() == nil:
		links = append(links, b.Link("page/to-change-session", b.path("/change")))
	case session.MayReopen:
		links = append(links, b.Link("page/do-reopen", b.path("/change")))
	}

	return links
}
