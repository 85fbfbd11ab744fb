package decisions

import (
	"cmp"
	"io"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/requeststage"
	"tavolo/pkg/wording/outcometext"
	"tavolo/pkg/wording/roletext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
)

// Input is the data for the page of a decision.
type Input struct {
	Workspace string
	Decision  *apiv1.DecisionView
	// Initiative describes the working group that takes the decision. The API calls a group an initiative.
	Initiative *apiv1.InitiativeView
	// Origin says who proposed the agenda item and in which meeting it was discussed.
	Origin *apiv1.DecisionOrigin
	// Roles lists the role that each person and stakeholder group had in the decision.
	Roles            []*apiv1.Judgement
	RoleRulesVersion string
	Readership       doc.Readership
	// ServiceUsers has their marks, for an administrator who is not in the group.
	ServiceUsers []doc.Block
	// ForEvaluators says what a visit found, and who took the decision.
	ForEvaluators []doc.Block
	// Matter is the one under which figures count the decision, whether stated or assumed.
	Matter eventv1.Matter
	// Me is the reader's participant id, or "" if the reader is not a participant.
	Me string
	// OwnRole says whether a reader without a role missed the meeting, and whether the item was theirs.
	OwnRole roletext.Case
	// Public is true if anyone may read the page. It then contains no names of people.
	Public bool
	// MayTakePart is true if the reader may take part in the group. Leads is true if the reader leads the meeting.
	MayTakePart, Leads, Facilitates bool
	// FormID is for the page's buttons.
	FormID string
	// MayErase is true if the reader administers the group.
	MayErase bool
	// IsAddressee is true if the decision is a request that the reader can answer.
	IsAddressee bool
	// HasLaterNote is true if the reader can read a note below the approved minutes of the decision's meeting.
	HasLaterNote bool
	// GroupHasEnded is true if the group is read-only.
	GroupHasEnded bool
	// ReplacementID is the id of the open vote that replaces this one if it was cancelled. It is empty unless the
	// reader may vote in the replacement.
	ReplacementID string
}

// Page is the page of a decision.
type Page struct {
	Status              *doc.Status
	Title, StateSummary string
	// Notices appear above the timeline: warnings and the full proposal.
	Notices []doc.Block
	// MainAction is the primary button, such as "Vote". NoScriptHref, if set, is its URL in browsers without JavaScript.
	MainAction   doc.Link
	NoScriptHref string
	// FormHref is the address of the form "What happened?", to which the buttons of the timeline post too.
	FormHref, FormID string
	OffersForm       bool
	// Seen is nil if the reader is not asked whether it was really done.
	Seen *seenQuestion
	// Steps is the decision's timeline.
	Steps []timelineStep
	Tasks []doc.Row
	Roles []sidePanelRole
	// RoleNotes say what the roles leave open.
	RoleNotes    []string
	ServiceUsers []doc.Block
	// RolesExplanationHref is the URL of the page that explains the roles. It is empty on public pages.
	RolesExplanationHref string
	Details              []doc.Collapsible
	Links                []doc.Link
}

var pageTemplate = doc.NewTemplate(templates, "decision.html")

// Render writes the page as HTML.
func (p Page) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, pageTemplate, doc.Head{Title: p.Title}, p)
}

// Decision builds the page of a decision.
func Decision(loc doc.Locale, input Input) Page {
	b := newBuilder(loc, input)
	page := Page{
		Status: loc.StatusOf(b.Decision), Title: b.title(),
		StateSummary: b.stateSummary(),
		Notices:      append(b.topNotices(), input.ForEvaluators...), Steps: b.timeline(input), Roles: b.sidePanelRoles(input.Me),
		Tasks: b.taskRows(input.Workspace), Details: b.detailSections(input), ServiceUsers: input.ServiceUsers,
		RoleNotes: b.RoleNotes(),
	}
	if !input.Public {
		page.setMainAction(loc, input)
		page.addLinks(loc, input)
		page.addForms(input)
		page.Seen = b.seenQuestion(input)
	}
	if input.HasLaterNote {
		href := doc.SessionAddress(input.Workspace, doc.SessionOf(b.Decision.Id)) + "/minutes#after-approval"
		page.Notices = append(page.Notices, doc.Block{Link: &doc.Piece{Text: loc.Say("page/correction-read"), Href: href}})
	}

	doc.SetLevels(page.Notices, 2)
	return page
}

func newBuilder(loc doc.Locale, input Input) Builder {
	people := doc.NewGroupPeople(loc, doc.MembersAndGuests(input.Initiative))
	people.Anonymous = input.Public

	builder := Builder{People: people, Decision: input.Decision, Roles: input.Roles, isPage: true}
	builder.reader, builder.ownRole = input.Me, input.OwnRole
	builder.facilitates, builder.mayWrite = input.Facilitates, input.MayTakePart && !input.GroupHasEnded
	if input.Public {
		builder.Roles = access.RedactPublicRoles(input.Roles)
	}

	return builder
}

// labelExplanationKeys has a sentence for each label that the outcome's own words do not explain.
var labelExplanationKeys = map[decision.Label]string{
	decision.LabelPreparing: "page/means-preparing", decision.LabelVoting: "page/means-voting",
	decision.LabelNoDecision: "page/means-no-decision", decision.LabelRejected: "page/settled-rejected",
	decision.LabelReplaced: "page/means-replaced", decision.LabelReversed: "page/means-reversed",
	decision.LabelNotDone: "page/means-not-done", decision.LabelStruck: "page/struck",
	decision.LabelQuestioned: "page/agreement-denied",
}

func (b Builder) stateSummary() string {
	if b.Decision.Stopped || b.Decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		return b.State()
	}

	words := b.Words()
	words.Reason = "" // the timeline has it, and the answer too
	if answer := b.Decision.Summary.GetRequest().GetAnswer(); answer == "in_part" && b.label() == decision.LabelDone {
		words.Course = b.Say("page/means-done-in-part")
	} else if answer != "" {
		words.Course = ""
	}
	if words.Whose != "" && decision.Kind(b.Decision.Summary.GetKind()) == decision.KindDecision && !b.hadNoVote() {
		words.Whose = b.passed() + "."
	}
	if b.Decision.Summary.GetDoubted() { // see topNotices
		words.Result = ""
	}

	text := words.SentencesIn(string(b.Locale))
	if b.WasAskedAgain() {
		text += " " + b.Say("page/part-they-asked-again")
	} else if key := labelExplanationKeys[b.label()]; key != "" {
		text += " " + b.Say(key)
	}
	if until := b.Decision.Summary.GetUntil(); b.label() == decision.LabelVoting && until != "" {
		text += " " + b.Say("page/deadline-is", "day", b.FormatDay(until))
	}
	return cmp.Or(strings.TrimSpace(text), b.State())
}

func (b Builder) topNotices() (blocks []doc.Block) {
	view := b.Decision
	if slices.ContainsFunc(view.Options, isWinner) {
		blocks = append(blocks, doc.Block{Para: &doc.Para{Line: b.Labelled("page/chosen", b.Result()...), Class: "lead"}})
	}

	if view.Summary.GetDoubted() {
		blocks = append(blocks, b.Notice("page/outcome-doubted"))
	}
	blocks = append(blocks, b.DisputeWarnings()...)
	if b.Anonymous { // a public page: instead of the rest, say that individuals are left out
		return append(blocks, b.Note("page/public-what"))
	}

	if removedMembersWarning := b.RemovedMembersWarning(); removedMembersWarning != "" {
		blocks = append(blocks, doc.Notice(removedMembersWarning))
	}
	if len(view.RecordCorrections) > 0 {
		blocks = append(blocks, b.Notice("page/corrected-see-below"))
	}

	blocks = append(blocks, b.AskedAs()...)

	switch {
	case view.Proposal != "" && view.Proposal != feedv1.Wording(view):
		return append(blocks, b.Proposal("proposal"))
	case view.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		return append(blocks, b.newRoundNotes()...)
	}

	return blocks
}

func (b Builder) detailSections(input Input) (folds []doc.Collapsible) {
	addCollapsible := func(titleKey string, blocks ...doc.Block) {
		if len(blocks) > 0 {
			doc.SetLevels(blocks, 3)
			folds = append(folds, doc.Collapsible{Title: b.Say(titleKey), Blocks: blocks})
		}
	}

	var how []doc.Block
	if b.hadNoVote() {
		how = b.detailsWithoutVote()
	} else if !b.isMemberRequest() && !b.isStruck() {
		how = []doc.Block{
			b.Section("outcome", "page/outcome", b.Outcome()...), b.Section("charter", "page/charter", b.Charter()),
			b.Section("electorate", "page/electorate", b.Electorate()...),
		}
	}
	if about := b.About(input.Matter); about != "" {
		how = append([]doc.Block{doc.Note(about)}, how...)
	}
	if len(b.Roles) > 0 {
		how = append(how, b.Section("other-roles", "page/details-roles", b.rolesOfGroups()...))
	}

	addCollapsible("page/details-agreement", how...)
	addCollapsible("page/details-record", slices.Concat(
		b.overviewWithMinutesLink(input), b.sourcesSection(input.Workspace), b.objectionsSection(), b.correctionsSection(),
	)...)
	addCollapsible("page/details-inquiries", b.inquiriesSection()...)
	addCollapsible("page/details-codes", b.technicalIDs(input))

	return folds
}

// Overview returns a list with the decision's group, meeting and phase. A public page shows the meeting's date but not
// its title, because a title may contain a person's name.
func (b Builder) Overview(input Input) doc.Block {
	meeting := input.Origin.GetSession()
	for _, candidate := range input.Initiative.GetSessions() {
		if candidate.Id == doc.SessionOf(b.Decision.Id) {
			meeting = candidate
		}
	}

	var meetingLine doc.Line
	if meeting != nil {
		meetingLine = doc.Plain(b.Date(doc.SessionStart(meeting)))
		if !input.Public && meeting.Title != "" && !meeting.Untitled {
			meetingLine = doc.UserText(meeting.Title).Add(" – ", meetingLine...)
		}
	}

	return doc.Facts(
		b.UserTextFact("page/frame-group", input.Initiative.GetInitiative().GetTitle()),
		b.FactLines("page/session", doc.OptionalLine(meetingLine)),
		b.Fact("page/state", b.State()),
	)
}

func (b Builder) overviewWithMinutesLink(input Input) []doc.Block {
	blocks := []doc.Block{b.Overview(input)}
	if !input.Public {
		minutesURL := doc.SessionAddress(input.Workspace, doc.SessionOf(b.Decision.Id)) + "/minutes"
		blocks = append(blocks, doc.Block{Link: &doc.Piece{Text: b.Say("page/to-minutes"), Href: minutesURL}})
	}

	return blocks
}

// objectionsSection returns nil on public pages.
func (b Builder) objectionsSection() []doc.Block {
	var lines []doc.Line
	for _, followUp := range b.Decision.Acts {
		if !b.Anonymous && slices.Contains(objectionKinds, followUp.Act.GetKind()) {
			lines = append(lines, b.followUpLine(followUp))
		}
	}
	return b.OptionalList("objections", "page/details-objections", lines)
}

func (b Builder) technicalIDs(input Input) doc.Block {
	var groupRoleLines []doc.Line
	for _, judgement := range rolesInDisplayOrder(b.Roles) {
		if judgement.Participant == "" {
			codes := []string{judgement.Who, judgement.Role, "R" + doc.Itoa(judgement.Rule), judgement.Reason}
			groupRoleLines = append(groupRoleLines, doc.Plain(strings.Join(codes, " · ")))
		}
	}

	return doc.Facts(
		b.Fact("page/code-id", b.Decision.Id), b.Fact("page/state", string(b.label())),
		b.Fact("page/code-rules", input.RoleRulesVersion), b.FactLines("page/code-roles", groupRoleLines),
	)
}

func (p *Page) setMainAction(loc doc.Locale, input Input) {
	view := input.Decision
	basePath := decisionPath(input.Workspace, view.Id)
	isParticipant := input.Me != ""
	// A vote is Stopped if its meeting ended before the vote was closed.
	acceptsBallots := view.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && !view.Stopped
	label := outcometext.LabelOf(view.Summary)
	replacementLink := replacementVoteLink(loc, input.Workspace, input.ReplacementID)

	switch {
	case input.GroupHasEnded && !(input.IsAddressee && awaitsAnswer(view)):
	case len(replacementLink) > 0:
		p.MainAction = doc.Link{Text: replacementLink[0].Text, Href: replacementLink[0].Href}
	case acceptsBallots && isParticipant && !view.Charter.GetOnSlips():
		p.MainAction = doc.Link{Text: loc.Say("page/to-ballot"), Href: basePath + "/live"}
		p.NoScriptHref = basePath + "/ballot"
	case input.IsAddressee && awaitsAnswer(view):
		p.MainAction = doc.Link{Text: loc.Say("page/to-confirm"), Href: basePath + "/confirm"}
	case (label == decision.LabelUnsent || requeststage.NeedsSending(view.Summary)) && input.Leads:
		p.MainAction = doc.Link{Text: loc.Say("page/letter-open"), Href: basePath + "/request"}
	case view.Contested && input.Leads:
		p.MainAction = doc.Link{Text: loc.Say("page/to-settle"), Href: basePath + "/change"}
	case label == decision.LabelRefused && input.MayTakePart:
		groupID, _, _ := decision.Split(view.Id)
		newItemAddress := doc.InitiativeAddress(input.Workspace, groupID, "/items/new")
		p.MainAction = doc.Link{Text: loc.Say("page/to-reopen"), Href: newItemAddress}
	}
}

func (p *Page) addLinks(loc doc.Locale, input Input) {
	view := input.Decision
	basePath := decisionPath(input.Workspace, view.Id)
	if len(p.Roles) > 0 {
		p.RolesExplanationHref = basePath + "/why"
	}

	if input.MayErase {
		_, sessionID, _ := decision.Split(view.Id)
		p.Links = append(p.Links, doc.Link{Text: loc.Say("page/erase"), Href: "/w/" + input.Workspace + "/s/" + sessionID + "/erase"})
	}

	addIf := func(applies bool, textKey, subpath string) {
		if applies && !input.GroupHasEnded {
			p.Links = append(p.Links, doc.Link{Text: loc.Say(textKey), Href: basePath + subpath})
		}
	}
	leadsMeeting := input.Leads
	isClosed := view.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED
	label := outcometext.LabelOf(view.Summary)

	addIf(input.Facilitates && view.FromPastMinutes, "page/past-correct", "/correct")
	addIf(input.Facilitates && label == decision.LabelWaiting, "page/letter-open", "/request")
	addIf(input.IsAddressee && !awaitsAnswer(view), "page/confirm-correct", "/confirm")
	if leadsMeeting && label.IsAdopted() && !input.GroupHasEnded {
		groupID, _, _ := decision.Split(view.Id)
		address := doc.InitiativeAddress(input.Workspace, groupID, "/tasks/new") + "?" + url.Values{"decision": {view.Id}}.Encode()
		p.Links = append(p.Links, doc.Link{Text: loc.Say("page/decision-add-task"), Href: address})
	}
	if view.Phase == apiv1.DecisionPhase_DECISION_PHASE_ASKED {
		return
	}
	addIf(leadsMeeting && !isClosed && label != decision.LabelStruck, "page/to-lead-vote", "/live")
	if !isClosed {
		addIf(leadsMeeting, "page/to-change", "/change")
		return
	}
	addIf(leadsMeeting && slices.ContainsFunc(view.Inquiries, isUnanswered), "page/to-answer-inquiry", "/live#inquiries")
	addIf(!input.MayTakePart, "page/to-inquire", "/live#inquiries")
	addIf(input.MayTakePart, "page/to-report-mistake", "/change")
}

func (p *Page) addForms(input Input) {
	view := input.Decision
	if input.GroupHasEnded || !input.MayTakePart {
		return
	}

	p.FormHref, p.FormID = decisionPath(input.Workspace, view.Id)+"/happened", input.FormID
	p.OffersForm = len(stepsFor(view, input.Me, input.Facilitates)) > 0
}

func isUnanswered(inquiry *apiv1.InquiryView) bool { return inquiry.AnsweredAt == nil }

// Builder renders the sections about one decision, for the decision's own page and for the meeting's minutes. Its
// embedded field Anonymous is true for a public page, which must not identify anyone.
type Builder struct {
	doc.People
	Decision *apiv1.DecisionView
	// Roles has an entry for each person and stakeholder group. An entry (a Judgement) states their role in the
	// decision, such as "decisive" or "consultative".
	Roles []*apiv1.Judgement
	// KeepsFormerWords is true in minutes that were approved before version 1.3.0.
	KeepsFormerWords bool
	// IsUnexplained is true in minutes that version 1.4.0 or an earlier one approved.
	IsUnexplained bool

	// reader and ownRole are empty in the minutes, which read the same for everyone.
	reader                string
	ownRole               roletext.Case
	facilitates, mayWrite bool
	// isPage is false in the minutes.
	isPage bool
}

// AskedAs returns the question with which the text to be decided was put to the group, if it says something else. The
// history has a question that the group went on to change.
func (b Builder) AskedAs() []doc.Block {
	if question := questionBesideText(b.Decision); question != "" {
		return []doc.Block{doc.Paragraph(b.Labelled("page/asked-as", doc.UserText(question)...))}
	}
	return nil
}

func questionBesideText(view *apiv1.DecisionView) string {
	if view.AmendedInRound || view.Question == feedv1.Wording(view) {
		return ""
	}
	return view.Question
}

// Proposal returns the section with the proposal, and what changed in it since the last round.
func (b Builder) Proposal(sectionID string) doc.Block {
	blocks := []doc.Block{doc.Paragraph(doc.UserText(b.Decision.Proposal))}
	blocks = append(blocks, b.newRoundNotes()...)
	return b.Section(sectionID, "page/proposal", blocks...)
}

func (b Builder) detailsWithoutVote() []doc.Block {
	blocks := []doc.Block{b.Section("charter", "page/charter", b.Charter())}
	if b.Anonymous {
		return blocks
	}

	var present []doc.Line
	if people := b.Decision.Headcount.GetPresent(); people > 0 {
		present = append(present, b.Plain("page/group-people-n", "n", people))
	}
	for _, elector := range export.Electors(b.Decision) {
		if elector.Present {
			present = append(present, doc.Plain(b.Name(elector.Participant)+": "+b.votingRightText(elector)))
		}
	}
	return append(blocks, b.OptionalList("electorate", "page/agreement-present", present)...)
}
