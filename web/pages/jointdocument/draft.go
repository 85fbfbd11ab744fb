package jointdocument

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// The form actions on a joint document and its passages (paragraphs). DeclareAct registers a form's texts under the
// action name that the form submits. Those names can differ from the Go names: to "table" is to put on the agenda.
var (
	actionCreateDocument = forms.DeclareAct("text-begin", forms.TextKeys{
		Title: "page/text-begin", TextLabel: "page/text-title", Button: "page/text-begin-yes", IfEmpty: "page/lacks-text",
		Readers: "page/who-reads-passage",
	})
	actionAddPassage = forms.DeclareAct("passage-add", forms.TextKeys{
		Title: "page/text-add", TextLabel: "page/text-text", Button: "page/text-add-yes", IfEmpty: "page/lacks-text",
		Readers: "page/who-reads-passage",
	})
	actionEditPassage = forms.DeclareAct("passage-write", forms.TextKeys{
		Title: "page/text-write", TextLabel: "page/text-text", Button: "page/text-write-yes", IfEmpty: "page/lacks-text",
		Readers: "page/who-reads-passage",
	})
	actionInsertPassage = forms.DeclareAct("passage-insert", forms.TextKeys{
		Title: "page/text-insert", TextLabel: "page/text-text", Button: "page/text-add-yes", IfEmpty: "page/lacks-text",
		Readers: "page/who-reads-passage",
	})
	actionRemovePassage = forms.DeclareAct("passage-remove", forms.TextKeys{
		Title: "page/text-remove", Explanation: "page/text-remove-what", Button: "page/text-remove-yes",
	})
	actionMovePassage = forms.DeclareAct("passage-move", forms.TextKeys{
		Title: "page/text-move", Button: "page/text-move-yes",
	})
	actionRaiseObjection = forms.DeclareAct("passage-dispute", forms.TextKeys{
		Title: "page/text-dispute", Explanation: "page/text-dispute-what", TextLabel: "page/text-dispute-text",
		Button: "page/text-dispute-yes", IfEmpty: "page/lacks-reason",
		Readers: "page/who-reads-dispute",
	})
	actionWithdrawObjection = forms.DeclareAct("passage-agree", forms.TextKeys{
		Title: "page/text-agree", Button: "page/text-agree-yes",
	})
	actionPutOnAgenda = forms.DeclareAct("text-table", forms.TextKeys{
		Title: "page/text-table", Explanation: "page/text-table-what", Button: "page/text-dispute-yes",
	})
	actionPublishVersion = forms.DeclareAct("text-publish", forms.TextKeys{
		Title: "page/text-publish", Explanation: "page/text-publish-what", Button: "page/text-publish-yes",
	})
	actionEndorse = forms.DeclareAct("endorse", forms.TextKeys{
		Title: "page/text-endorse", Explanation: "page/text-endorse-what", Button: "page/text-endorse-yes",
	})
	actionDeclineToEndorse = forms.DeclareAct("endorse-not", forms.TextKeys{
		Title: "page/text-endorse-not", Button: "page/text-endorse-not-yes",
	})
	actionUndoEndorsement = forms.DeclareAct("endorse-back", forms.TextKeys{
		Title: "page/text-endorse-back", Button: "page/text-endorse-back-yes",
	})
)

// documentPath returns the URL path of a published version of a joint document, or of its draft if version is 0.
func documentPath(workspace, id string, version uint32) string {
	path := "/w/" + workspace + "/t/" + id
	if version > 0 {
		path += "/" + doc.Itoa(version)
	}
	return (&url.URL{Path: path}).EscapedPath()
}

func draftPath(workspace, id string) string { return documentPath(workspace, id, 0) }

func passagePath(workspace, id string, passage uint32) string {
	return draftPath(workspace, id) + "/passages/" + doc.Itoa(passage)
}

// pageBuilder assembles a page about a group's joint documents, organisations or working groups. document is nil on
// pages that are not about a single document.
type pageBuilder struct {
	doc.People
	viewer   forms.Viewer
	group    *apiv1.InitiativeView
	document *apiv1.JointDocumentView
	page     forms.Page
}

func newPageBuilder(
	loc doc.Locale, viewer forms.Viewer, group *apiv1.InitiativeView, document *apiv1.JointDocumentView, title string,
) *pageBuilder {
	return &pageBuilder{
		People: doc.NewGroupPeople(loc, group.GetParticipants()), viewer: viewer, group: group, document: document,
		page: forms.Page{Kind: loc.Say("page/text"), Title: title, Problem: viewer.Problem},
	}
}

func (b *pageBuilder) addLink(key, href string, pairs ...any) {
	b.page.Links = append(b.page.Links, doc.Piece{Text: b.Say(key, pairs...), Href: href})
}

func (b *pageBuilder) addBlocks(blocks ...doc.Block) {
	b.page.Blocks = append(b.page.Blocks, blocks...)
}

// addForm adds the form for an action to the page, and returns the form. targetID identifies what the action applies
// to, and initialValue prefills the input. placeholders has alternating names and values for the form's texts.
func (b *pageBuilder) addForm(action, targetID, initialValue string, placeholders ...any) *forms.Form {
	return b.page.AddForm(b.Locale, b.viewer, action, targetID, "", initialValue, placeholders...)
}

func (b *pageBuilder) boldParagraph(key string, pairs ...any) doc.Block {
	return doc.Paragraph(doc.Strong(b.Say(key, pairs...)))
}

func (b *pageBuilder) viewerIsParticipant() bool { return b.viewer.Me != "" }

func (b *pageBuilder) build() forms.Page {
	groupPath := doc.InitiativeAddress(b.viewer.Workspace, b.group.GetInitiative().GetId(), "")
	backLink := b.Link("page/ask-to-group", groupPath)
	b.page.After = append(b.page.After, doc.Block{Link: &backLink})
	doc.SetLevels(b.page.Blocks, 2) // heading level 1 is the page's title
	return b.page
}

func listPage(
	loc doc.Locale, viewer forms.Viewer, group *apiv1.InitiativeView, documents []*apiv1.JointDocumentView,
) forms.Page {
	builder := newPageBuilder(loc, viewer, group, nil, loc.Say("page/texts"))
	groupID := group.GetInitiative().GetId()
	builder.page.Kind = group.GetInitiative().GetTitle()
	builder.addLink("page/text-bodies", doc.InitiativeAddress(viewer.Workspace, groupID, "/organisations"))
	builder.page.Notes = []string{builder.Say("page/texts-what")}

	var lines []doc.Line
	for _, document := range documents {
		latestVersion := uint32(len(document.Versions))
		line := doc.Line{
			{Text: document.Title, Href: documentPath(viewer.Workspace, document.Id, latestVersion)}, {Text: " – "},
		}
		if latestVersion == 0 {
			line = line.Add(builder.Say("page/text-draft"))
		} else {
			endorsements := builder.endorsementSummary(document.Versions[latestVersion-1])
			line = line.Add(builder.Say("page/text-version", "n", latestVersion) + ", " + endorsements)
		}
		lines = append(lines, line)
	}

	builder.addBlocks(builder.BulletsOr(lines, "page/texts-none"))
	if viewer.Facilitates {
		builder.addForm(actionCreateDocument, "", "")
	}

	return builder.build()
}

func (b *pageBuilder) endorsementSummary(version *apiv1.VersionView) string {
	count := 0
	for _, e := range version.Endorsements {
		if e.Endorsement == eventv1.Endorsement_ENDORSEMENT_YES {
			count++
		}
	}
	return b.Say("page/text-endorsed", "n", count)
}

func draftPage(
	loc doc.Locale, viewer forms.Viewer, group *apiv1.InitiativeView, document *apiv1.JointDocumentView,
) forms.Page {
	builder := newPageBuilder(loc, viewer, group, document, document.Title)
	builder.addDocumentLinks()
	latestVersion := uint32(len(document.Versions))
	builder.page.Notes = []string{builder.Say("page/text-draft-what")}

	if latestVersion > 0 && document.Changed {
		builder.page.Notes = append(builder.page.Notes, builder.Say("page/text-changed-since", "n", latestVersion))
	}

	canPublish := len(document.Passages) > 0
	for _, passage := range document.Passages {
		if passage.Disputed || len(passage.Texts) != 1 { // concurrent edits leave several texts
			canPublish = false
		}
		editLink := doc.Piece{
			Text: builder.Say("page/text-change", "n", passage.ShownNumber),
			Href: passagePath(viewer.Workspace, document.Id, passage.Passage),
		}
		builder.addPassage(passage, append(builder.draftPassageBlocks(passage), doc.Block{Link: &editLink}))
	}

	builder.addRemovedPassages()

	if builder.viewerIsParticipant() {
		builder.addForm(actionAddPassage, "", "")
		if len(undecidedPassages(document)) > 0 {
			builder.addForm(actionPutOnAgenda, "", "")
		}
	}

	switch {
	case viewer.Facilitates && canPublish:
		draftRevision := doc.Itoa(document.Change) // Change counts edits, so a stale form can be detected
		publishForm := builder.addForm(actionPublishVersion, draftRevision, "", "n", latestVersion+1)
		publishForm.Choice = builder.dissentChoice()
	case viewer.Facilitates && len(document.Passages) > 0:
		builder.addBlocks(builder.Notice("page/text-not-ready"))
	}

	return builder.build()
}

func (b *pageBuilder) addRemovedPassages() {
	var lines []doc.Line
	for _, passage := range b.document.Removed {
		lines = append(lines, doc.Line{{
			Text: cmp.Or(excerpt(passage), b.Say("page/text-erased")),
			Href: passagePath(b.viewer.Workspace, b.document.Id, passage.Passage) + "/history",
		}})
	}

	if len(lines) > 0 {
		collapsedList := &doc.Collapsible{Title: b.Say("page/text-removed-list"), Blocks: []doc.Block{doc.Bullets(lines)}}
		b.addBlocks(doc.Block{Fold: collapsedList})
	}
}

func excerpt(passage *apiv1.PassageView) string {
	const maxWords = 8
	words := strings.Fields(passage.Texts[0].Text)
	if len(words) > maxWords {
		words = append(words[:maxWords], "…")
	}
	return strings.Join(words, " ")
}

// positionChoice returns the field that selects a new position for the passage at index. Each option's value is the
// number of the passage to move it after, or "0" for the start of the document.
func (b *pageBuilder) positionChoice(index int) *forms.ChoiceField {
	choice := &forms.ChoiceField{Label: b.Say("page/text-move-where")}
	if index > 0 {
		choice.Options = append(choice.Options, forms.Option{Value: "0", Text: b.Say("page/text-move-first")})
	}
	for i, passage := range b.document.Passages {
		if i != index && i != index-1 { // moving it after itself or after its predecessor would change nothing
			choice.Options = append(choice.Options, forms.Option{
				Value: doc.Itoa(passage.Passage),
				Text:  b.Say("page/text-move-after", "n", passage.ShownNumber, "text", excerpt(passage)),
			})
		}
	}

	return choice
}

func (b *pageBuilder) dissentChoice() *forms.ChoiceField {
	// An option's value is the draft's revision counter, followed by the passages to keep. For example, "12 3 5" keeps
	// passages 3 and 5 of revision 12, and "12" alone keeps none.
	draftRevision := doc.Itoa(b.document.Change)
	options := []forms.Option{{Value: draftRevision, Text: b.Say("page/text-leave-out")}}
	var keepAllOptionValue strings.Builder
	keepAllOptionValue.WriteString(draftRevision)
	isWrittenByGroup := b.document.Source == ""
	for _, passage := range b.document.Passages {
		if passage.Status == eventv1.PassageStatus_PASSAGE_STATUS_REFUSED && isWrittenByGroup {
			suffix := " " + doc.Itoa(passage.Passage)
			options = append(options, forms.Option{
				Value: draftRevision + suffix, Text: b.Say("page/text-keep", "n", passage.ShownNumber),
			})
			keepAllOptionValue.WriteString(suffix)
		}
	}

	switch {
	case len(options) == 1:
		return nil
	case len(options) > 2:
		options = append(options, forms.Option{Value: keepAllOptionValue.String(), Text: b.Say("page/text-keep-all")})
	}

	return &forms.ChoiceField{Label: b.Say("page/text-rejected"), Options: options}
}

// undecidedPassages returns the numbers of the passages that can be put on a meeting's agenda. Such a passage is
// open, has no conflicting edits, and has no item that still waits for its meeting.
func undecidedPassages(document *apiv1.JointDocumentView) (numbers []uint32) {
	isWaiting := func(item *apiv1.PassageItem) bool { return !item.Concluded }
	for _, passage := range document.Passages {
		isUndecided := passage.Status == eventv1.PassageStatus_PASSAGE_STATUS_OPEN
		hasNoEditConflict := len(passage.Texts) == 1
		if isUndecided && hasNoEditConflict && !slices.ContainsFunc(passage.Items, isWaiting) {
			numbers = append(numbers, passage.Passage)
		}
	}

	return numbers
}

func (b *pageBuilder) addDocumentLinks() {
	groupID, _, _ := strings.Cut(b.document.Id, ":")
	b.addLink("page/texts", doc.InitiativeAddress(b.viewer.Workspace, groupID, "/texts"))

	if b.document.Version > 0 {
		b.addLink("page/text-draft", draftPath(b.viewer.Workspace, b.document.Id))
	}

	for _, version := range slices.Backward(b.document.Versions) {
		if version.Version != b.document.Version {
			versionPath := documentPath(b.viewer.Workspace, b.document.Id, version.Version)
			b.addLink("page/text-version", versionPath, "n", version.Version)
		}
	}

	downloadURL := url.URL{Path: "/v1/workspaces/" + b.viewer.Workspace + "/jointdocuments/" + b.document.Id}
	b.addLink("page/text-word", downloadURL.EscapedPath()+"/text.docx?version="+doc.Itoa(b.document.Version))
}

// addPassage adds a section for the passage. Its HTML anchor has the passage's permanent number, because the shown one
// can change in an early draft.
func (b *pageBuilder) addPassage(passage *apiv1.PassageView, blocks []doc.Block) {
	title := doc.Line{{Text: b.Say("page/text-passage", "n", passage.ShownNumber)}}
	b.addBlocks(doc.NewSection("p"+doc.Itoa(passage.Passage), title, blocks...))
}

// textBlocks renders the text of a passage. Concurrent edits can leave a passage with several texts; all are then
// shown, below a notice.
func (b *pageBuilder) textBlocks(texts []*apiv1.PassageText) (blocks []doc.Block) {
	if len(texts) > 1 {
		blocks = append(blocks, b.Notice("page/text-several"))
	}
	for _, text := range texts {
		blocks = append(blocks, b.textParagraph(text))
		if text.PartlyErased {
			blocks = append(blocks, b.Note("page/text-partly-erased"))
		}
	}
	return blocks
}

func (b *pageBuilder) textParagraph(text *apiv1.PassageText) doc.Block {
	if text.GetText() == "" {
		return b.Note("page/text-erased")
	}
	return doc.Paragraph(doc.UserText(text.Text))
}

func (b *pageBuilder) statusParagraph(passage *apiv1.PassageView) doc.Block {
	line := doc.Line{{Text: b.Label(passage.Status), Strong: true}}
	switch {
	case passage.StatedIn != "":
		line = line.Add(" – ", doc.UserText(passage.StatedIn)...)
	case passage.Decision != "":
		line = line.Add(" – ", b.Link("page/text-decision", doc.DecisionAddress(b.viewer.Workspace, passage.Decision)))
	}

	return doc.Paragraph(line)
}

func (b *pageBuilder) draftPassageBlocks(passage *apiv1.PassageView) []doc.Block {
	blocks := append(b.textBlocks(passage.Texts), b.statusParagraph(passage))
	for _, item := range passage.Items {
		if isOpenObjection(passage, item) {
			line := doc.Line{{Text: b.Say("page/text-disputed", "who", b.Name(item.By)) + " "}}
			line = append(line, b.Quote(item.By, item.Objection)...)
			blocks = append(blocks, doc.Paragraph(line))
		}
	}

	return blocks
}

// isOpenObjection reports whether an agenda item is an objection to a passage, and is neither withdrawn nor decided.
// The API calls an objection a dispute.
func isOpenObjection(passage *apiv1.PassageView, item *apiv1.PassageItem) bool {
	return item.Disputes && !item.Withdrawn && passage.Disputed
}

func passagePage(
	loc doc.Locale, viewer forms.Viewer, group *apiv1.InitiativeView, document *apiv1.JointDocumentView, number uint32,
) forms.Page {
	builder := newPageBuilder(loc, viewer, group, document, document.Title)
	builder.addLink("page/text-back", draftPath(viewer.Workspace, document.Id)+"#p"+doc.Itoa(number))
	builder.addLink("page/text-history", passagePath(viewer.Workspace, document.Id, number)+"/history")

	index := slices.IndexFunc(document.Passages, func(p *apiv1.PassageView) bool { return p.Passage == number })
	if index < 0 {
		builder.page.Notes = []string{builder.Say("page/text-gone")}
		return builder.build()
	}

	passage := document.Passages[index]
	builder.page.Kind = builder.Say("page/text-passage", "n", passage.ShownNumber)
	builder.addPassage(passage, builder.draftPassageBlocks(passage))

	if !builder.viewerIsParticipant() {
		return builder.build()
	}

	// The forms submit the revisions that the viewer saw, so that concurrent edits are detected.
	seenRevisions := formatRevisionNumbers(passage)
	isRetryOfEdit := viewer.Problem != "" && viewer.RejectedInput.Act == actionEditPassage
	if isRetryOfEdit { // keep the revisions that the first attempt was based on
		seenRevisions = viewer.RejectedInput.Subject
	}

	builder.addForm(actionEditPassage, seenRevisions, passage.Texts[len(passage.Texts)-1].Text)

	objectionIndex := slices.IndexFunc(passage.Items, func(item *apiv1.PassageItem) bool {
		return item.By == viewer.Me && isOpenObjection(passage, item)
	})
	if objectionIndex >= 0 {
		builder.addForm(actionWithdrawObjection, passage.Items[objectionIndex].Item, "")
	} else {
		builder.addForm(actionRaiseObjection, "", "")
	}

	builder.addForm(actionInsertPassage, "", "")
	if len(document.Passages) > 1 {
		builder.addForm(actionMovePassage, "", "").Choice = builder.positionChoice(index)
	}
	builder.addForm(actionRemovePassage, seenRevisions, "")

	return builder.build()
}

// formatRevisionNumbers encodes the revisions that a form submits, so that the server can detect concurrent edits.
func formatRevisionNumbers(passage *apiv1.PassageView) string {
	var numbers []string
	for _, text := range passage.Texts {
		numbers = append(numbers, doc.Itoa(text.Number))
	}
	return strings.Join(numbers, " ")
}

// Malformed entries are skipped.
func parseNumbers(list string) (numbers []uint32) {
	for field := range strings.FieldsSeq(list) {
		if number, err := strconv.ParseUint(field, 10, 32); err == nil {
			numbers = append(numbers, uint32(number))
		}
	}
	return numbers
}
