package pages

import (
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Pages with forms for what a person may do with a decision, a session or their own words. Each form becomes the
// command that the client would send. The pages omit forms that would certainly be refused; if another one is
// refused, the page shows the reason and the input.

// FormPage is a page with forms.
type FormPage struct {
	// Kind is the type of the page, Title its subject.
	Kind, Title string
	// Links appear beside the title.
	Links Line
	// Says contains explanations.
	Says []string
	// Problem is why the last form was refused, or "".
	Problem string
	// Blocks are the content above the forms.
	Blocks []Block
	Forms  []Form
	// After is the content below the forms.
	After []Block
}

// Form is an act that the reader may perform.
type Form struct {
	// Title is the heading, About a quotation that the act refers to, Says an
	// explanation, and Button the label of the button.
	Title, About, Says, Button string
	// When and Text are the fields to fill in; nil if there is none.
	When, Text *Field
	// Choice lets the reader choose Who; nil if there is no choice.
	Choice *ChoiceField
	// File lets the reader choose a file of the types in Accepts. Such a form is sent as multipart to Action.
	File            *Field
	Accepts, Action string
	// Command is the command id of this form; Do and Who are its act and subject.
	Command, Do, Who string
}

// Field is a field of a form.
type Field struct {
	Label, Hint, Value string
	// Must reports that the field is required.
	Must bool
}

// ChoiceField is a field with options to choose from.
type ChoiceField struct {
	Label   string
	Options []FormOption
}

// SubmittedForm is a submitted form.
type SubmittedForm struct{ Command, Do, Who, Text, When string }

// ID returns the command id of the form. Sending the same form twice
// gives the same id, and different input another one.
func (f SubmittedForm) ID() (id string, ok bool) {
	return CommandID(f.Command, f.Who, f.Do+"\n"+f.When+"\n"+f.Text)
}

// Moment parses the date and time of the form in the time zone of the sessions.
func (f SubmittedForm) Moment() (*timestamppb.Timestamp, bool) {
	for _, layout := range []string{momentLayout, "2006-01-02 15:04"} {
		if at, err := time.ParseInLocation(layout, f.When, rome); err == nil {
			return timestamppb.New(at), true
		}
	}
	return nil, false
}

// momentLayout is the format of a browser's datetime-local field.
const momentLayout = "2006-01-02T15:04"

// The acts of the forms.
const (
	DoReword    = "reword"
	DoThrowAway = "throw-away"
	DoCancel    = "cancel"
	DoContest   = "contest"
	DoSettle    = "settle"
	DoAgree     = "agree"
	DoDecline   = "decline"
	DoTakeBack  = "take-back"
	DoClaim     = "claim"
	DoConfirm   = "claim-right"
	DoDeny      = "claim-wrong"
	DoMove      = "move"
	DoCallOff   = "call-off"
	DoReopen    = "reopen"
	DoAnnounce  = "announce"
	DoNotBegun  = "not-begun"
	DoCorrect   = "correct"
	DoWithdraw  = "withdraw"

	DoAddDocument      = "document-add"
	DoWithdrawDocument = "document-withdraw"
	DoHideDocument     = "document-hide"
	DoShowDocument     = "document-show"
	DoForgetDocument   = "document-forget"
	DoForgetWords      = "forget"
)

// formTexts maps an act to the keys of its texts.
var formTexts = map[string]struct {
	title, what, button string
	// text and hint describe the text field. lacks is the problem if it is empty; "" makes it optional.
	text, hint, lacks string
	// when describes the field for date and time.
	when string
}{
	DoReword:    {title: "page/do-reword", text: "page/do-reword-text", button: "page/do-reword-yes", lacks: "page/lacks-text"},
	DoThrowAway: {title: "page/do-throw-away", what: "page/do-throw-away-what", button: "page/do-throw-away-yes"},
	DoCancel:    {title: "page/do-cancel", what: "page/do-cancel-what", text: "page/do-cancel-text", button: "page/do-cancel-yes", lacks: "page/lacks-reason"},
	DoContest:   {title: "page/do-contest", what: "page/do-contest-what", text: "page/do-contest-text", button: "page/do-contest-yes", lacks: "page/lacks-wrong"},
	DoSettle:    {title: "page/do-settle", what: "page/do-settle-what", text: "page/do-settle-text", button: "page/do-settle-yes", lacks: "page/lacks-text"},
	DoAgree:     {title: "page/do-agree", button: "page/do-agree-yes"},
	DoDecline:   {title: "page/do-decline", text: "page/do-decline-text", button: "page/do-decline-yes", lacks: "page/lacks-wrong"},
	DoTakeBack:  {title: "page/do-take-back", what: "page/do-take-back-what", button: "page/do-take-back-yes"},
	DoClaim:     {title: "page/do-claim", what: "page/do-claim-what", button: "page/do-claim-yes"},
	DoConfirm:   {title: "page/do-confirm", what: "page/do-confirm-what", button: "page/do-confirm-yes"},
	DoDeny:      {title: "page/do-deny", button: "page/do-deny-yes"},
	DoMove:      {title: "page/do-move", what: "page/do-move-what", when: "page/do-move-when", button: "page/do-move-yes"},
	DoCallOff:   {title: "page/do-call-off", text: "page/do-call-off-text", hint: "page/do-call-off-hint", button: "page/do-call-off-yes"},
	DoReopen:    {title: "page/do-reopen", what: "page/do-reopen-what", button: "page/do-reopen-yes"},
	DoAnnounce:  {title: "page/do-announce", button: "page/do-announce-yes"},
	DoNotBegun:  {title: "page/do-not-begun", what: "page/do-not-begun-what", button: "page/do-not-begun-yes"},
	DoCorrect:   {title: "page/do-correct", what: "page/do-correct-what", text: "page/do-correct-text", button: "page/do-correct-yes", lacks: "page/lacks-text"},
	DoWithdraw:  {title: "page/do-withdraw", what: "page/do-withdraw-what", button: "page/do-withdraw-yes"},

	DoAddDocument:      {title: "page/document-add", text: "page/document-title", button: "page/document-add-yes", lacks: "page/lacks-text"},
	DoWithdrawDocument: {title: "page/document-withdraw", what: "page/document-withdraw-what", button: "page/document-withdraw-yes"},
	DoHideDocument:     {title: "page/document-hide", what: "page/document-hide-what", text: "page/document-hide-text", button: "page/document-hide-yes", lacks: "page/lacks-reason"},
	DoRetain:           {title: "page/data-do", text: "page/data-do-text", hint: "page/data-do-hint", button: "page/data-do-yes", lacks: "page/lacks-text"},
	DoRetainSuggested:  {title: "page/data-suggested", button: "page/data-suggested-yes"},
	DoSmallCells:       {title: "page/small-do", button: "page/data-do-yes"},
	DoForgetDocument:   {title: "page/document-forget", what: "page/document-forget-what", text: "page/do-forget-text", button: "page/do-forget-yes", lacks: "page/lacks-reason"},
	DoForgetWords:      {title: "page/do-forget", what: "page/do-forget-what", text: "page/do-forget-text", button: "page/do-forget-yes", lacks: "page/lacks-reason"},
	DoShowDocument:     {title: "page/document-show", button: "page/document-show-yes"},

	DoBeginText: {
		title: "page/text-begin", text: "page/text-title", button: "page/text-begin-yes", lacks: "page/lacks-text",
	},
	DoAddPassage: {
		title: "page/text-add", text: "page/text-text", button: "page/text-add-yes", lacks: "page/lacks-text",
	},
	DoWritePassage: {
		title: "page/text-write", text: "page/text-text", button: "page/text-write-yes", lacks: "page/lacks-text",
	},
	DoInsertPassage: {
		title: "page/text-insert", text: "page/text-text", button: "page/text-add-yes", lacks: "page/lacks-text",
	},
	DoRemovePassage: {title: "page/text-remove", what: "page/text-remove-what", button: "page/text-remove-yes"},
	DoDispute: {
		title: "page/text-dispute", what: "page/text-dispute-what", text: "page/text-dispute-text",
		button: "page/text-dispute-yes", lacks: "page/lacks-reason",
	},
	DoEndDispute:     {title: "page/text-agree", button: "page/text-agree-yes"},
	DoTableText:      {title: "page/text-table", what: "page/text-table-what", button: "page/text-dispute-yes"},
	DoPublishText:    {title: "page/text-publish", what: "page/text-publish-what", button: "page/text-publish-yes"},
	DoEndorse:        {title: "page/text-endorse", what: "page/text-endorse-what", button: "page/text-endorse-yes"},
	DoNotEndorse:     {title: "page/text-endorse-not", button: "page/text-endorse-not-yes"},
	DoTakeAnswerBack: {title: "page/text-endorse-back", button: "page/text-endorse-back-yes"},
	DoAddGroup: {
		title: "page/groups-add", text: "page/text-body-name", button: "page/text-add-yes", lacks: "page/lacks-text",
	},
	DoDealOut:     {title: "page/groups-deal", what: "page/groups-deal-what", button: "page/groups-deal-yes"},
	DoChooseGroup: {title: "page/groups-choose", button: "page/groups-choose-yes"},
	DoReport: {
		title: "page/groups-report", text: "page/groups-report-text", button: "page/groups-report-yes",
		lacks: "page/lacks-text",
	},
	DoAddBody: {
		title: "page/text-body-add", text: "page/text-body-name", button: "page/text-add-yes", lacks: "page/lacks-text",
	},
	DoSendDelegate:   {title: "page/text-send", button: "page/text-add-yes"},
	DoRecallDelegate: {title: "page/text-recall", button: "page/text-remove-yes"},
	DoSetSeats: {
		title: "page/text-seats", text: "page/text-seats-text", hint: "page/text-seats-hint", button: "page/text-write-yes",
	},
}

// Missing returns the problem of an incomplete form, or "".
func (f SubmittedForm) Missing(lang string) string {
	look := formTexts[f.Do]
	if _, ok := f.Moment(); look.when != "" && !ok {
		return Say(lang, "page/lacks-when")
	}
	if look.lacks != "" && f.Text == "" {
		return Say(lang, look.lacks)
	}

	return ""
}

// FormReader is the reader of a page with forms, and their last input.
type FormReader struct {
	Workspace string
	// Me is the reader's participant id, or "" without a seat. Runs reports that they facilitate the initiative,
	// Leads that they may act as leader of this session.
	Me                 string
	Facilitates, Leads bool
	// AdministersData reports that the reader administers the department's data, and may
	// redact words and documents that identify a person.
	AdministersData bool
	// Problem is why the last form was refused; Last is that form.
	Problem string
	Last    SubmittedForm
	// Command returns a new command id for a form.
	Command func() string
}

// form builds a form. value is the initial text, and pairs are the arguments of the title. If this form was
// refused, its last input replaces value.
func (a FormReader) form(l locale, do, who, about, value string, pairs ...string) Form {
	look := formTexts[do]
	f := Form{Title: l.say(look.title, pairs...), About: about, Button: l.say(look.button, pairs...), Do: do, Who: who, Command: a.Command()}
	if look.what != "" {
		f.Says = l.say(look.what)
	}

	again := a.Problem != "" && a.Last.Do == do && a.Last.Who == who
	if again && a.Last.Command != "" {
		f.Command = a.Last.Command
	}

	if look.when != "" {
		f.When = &Field{Label: l.say(look.when), Value: value, Must: true}
		if again {
			f.When.Value = a.Last.When
		}
	}

	if look.text != "" {
		f.Text = &Field{Label: l.say(look.text), Value: value, Must: look.lacks != ""}
		if look.hint != "" {
			f.Text.Hint = l.say(look.hint)
		}
		if again {
			f.Text.Value = a.Last.Text
		}
	}

	return f
}

// UnsentForm builds the page for a form that could not be processed for the moment. It keeps the input and the command
// id, so that sending the form again counts once. It uses only the form, because services may be unavailable. ok
// is false if the form is invalid.
func UnsentForm(lang, back string, sent SubmittedForm) (page FormPage, ok bool) {
	l := locale(lang)
	if _, whole := sent.ID(); !whole || formTexts[sent.Do].title == "" {
		return page, false
	}

	f := FormReader{Problem: "again", Last: sent, Command: func() string {
		return sent.Command
	}}.form(l, sent.Do, sent.Who, "", "")

	f.Button = l.say("page/send-again")
	return FormPage{
		Kind: "Tavolo", Title: l.say("page/unsent"), Links: Line{{Text: l.say("page/unsent-back"), Href: back}},
		Problem: l.say("page/unsent-what"), Forms: []Form{f},
	}, true
}

// DecisionActs builds the page with the acts on a decision.
func DecisionActs(lang string, in FormReader, d *apiv1.DecisionView, home *apiv1.InitiativeView) FormPage {
	l := locale(lang)
	p := newGroupPeople(l, home.GetParticipants())
	page := FormPage{
		Kind: l.say("page/change-decision"), Title: d.Question, Problem: in.Problem,
		Links: Line{{Text: l.say("page/to-decision"), Href: "/w/" + in.Workspace + "/d/" + d.Id + "/page"}},
	}

	add := func(do, who, about, value string, pairs ...string) {
		page.Forms = append(page.Forms, in.form(l, do, who, about, value, pairs...))
	}

	switch d.Phase {
	case apiv1.DecisionPhase_DECISION_PHASE_POSED:
		if in.Leads {
			add(DoReword, "", "", d.Question)
			add(DoThrowAway, "", "", "")
		}
	case apiv1.DecisionPhase_DECISION_PHASE_OPEN:
		if in.Leads {
			add(DoCancel, "", "", "")
		}
	}

	own := false
	for _, x := range d.OpenDisputes {
		says := text(p.quote(x.By, x.Text))
		switch {
		case in.Me != "" && x.By == in.Me:
			own = true
			if x.ProposedAt != nil && !x.Declined {
				add(DoAgree, "", text(p.quote(x.ProposedBy, x.Proposal)), "")
				add(DoDecline, "", "", "")
			}
			add(DoTakeBack, "", says, "")
		case in.Facilitates:
			add(DoSettle, x.By, says, "", "who", p.name(x.By))
		}

		if b := x.Ballot; b != nil && in.Me != "" && x.By != in.Me && (slices.Contains(b.Asked, in.Me) || in.Facilitates &&
			!b.ChangesOutcome) {
			c := decisionPage{people: p, d: d}
			pairs := []string{"who", p.name(x.By), "choice", c.ballotText(b.Choice, b.Selection)}
			add(DoConfirm, x.By, c.claimText(x), "", pairs...)
			add(DoDeny, x.By, "", "", pairs...)
		}
	}

	if in.Me != "" && !own && d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		for _, b := range d.Ballots {
			for _, value := range []string{"for", "against", "abstain"} {
				if b.Participant == in.Me && b.Choice != eventv1.Choice_CHOICE_UNSPECIFIED && b.Choice != values[value] {
					add(DoClaim, value, "", "", "choice", choice(l, d, values[value]), "counted", choice(l, d, b.Choice))
				}
			}
		}
		add(DoContest, "", "", "")
	}

	return page.orNothing(l)
}

// SessionActs builds the page with the leader's acts on a session that does not go as announced.
func SessionActs(lang string, in FormReader, s *apiv1.SessionView) FormPage {
	l, of := locale(lang), s.GetSession()
	page := FormPage{
		Kind: l.say("page/change-session"), Title: of.GetTitle(), Problem: in.Problem,
		Links: sessionLinks(l, in.Workspace, of.GetId()),
	}
	add := func(do, value string) { page.Forms = append(page.Forms, in.form(l, do, "", "", value)) }

	voted := slices.ContainsFunc(s.GetItems(), func(i *apiv1.ItemView) bool {
		return slices.ContainsFunc(i.Decisions, func(d *apiv1.DecisionView) bool { return d.OpenedAt != nil })
	})

	switch phase := of.GetPhase(); {
	case phase == apiv1.SessionPhase_SESSION_PHASE_PREPARED && in.Facilitates:
		when := ""
		if of.StartsAt != nil {
			when = of.StartsAt.AsTime().In(rome).Format(momentLayout)
		}
		add(DoMove, when)
		add(DoCallOff, "")
	case phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF && in.Facilitates:
		add(DoAnnounce, "")
	case phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED && in.Facilitates:
		add(DoReopen, "")
	case phase == apiv1.SessionPhase_SESSION_PHASE_OPEN && in.Leads && !voted:
		add(DoNotBegun, "")
	}

	return page.orNothing(l)
}

// WordsActs builds the page with the acts on contributions that the reader made or typed for another person;
// administrators of the data see all contributions.
func WordsActs(lang string, in FormReader, s *apiv1.SessionView) FormPage {
	l := locale(lang)
	p := newGroupPeople(l, s.GetSeats())
	page := FormPage{
		Kind: l.say("page/my-words"), Title: s.GetSession().GetTitle(), Problem: in.Problem,
		Links: sessionLinks(l, in.Workspace, s.GetSession().GetId()),
	}

	for _, i := range s.GetItems() {
		for _, c := range i.Contributions {
			mine, typed := in.Me != "" && c.By == in.Me, in.Me != "" && c.EnteredBy == in.Me && c.By != in.Me
			who := ContributionName(i.Id, c.Number)
			title := []string{"item", i.Title, "n", n(c.Number)}
			if in.AdministersData && !mine && (c.Text != "" || c.WordsGone == apiv1.WordsGone_WORDS_GONE_HIDDEN ||
				c.WordsGone == apiv1.WordsGone_WORDS_GONE_WITHHELD) {
				page.Forms = append(page.Forms, in.form(l, DoForgetWords, who, c.Text, "", title...))
			}
			if !mine && (!typed || len(s.ApprovedBy) > 0) {
				continue
			}

			if c.Text != "" {
				f := in.form(l, DoCorrect, who, "", c.Text, title...)
				if typed {
					f.Says = l.say("page/do-correct-typing", "who", p.name(c.By))
				}
				page.Forms = append(page.Forms, f)
			}

			if mine && (c.Text != "" || c.WordsGone == apiv1.WordsGone_WORDS_GONE_HIDDEN || c.WordsGone == apiv1.WordsGone_WORDS_GONE_WITHHELD) {
				f := in.form(l, DoWithdraw, who, c.HiddenReason, "", title...)
				if gone := wordsGone[c.WordsGone]; gone != "" {
					f.Says = l.say(gone) + " " + f.Says
				}
				page.Forms = append(page.Forms, f)
			}
		}
	}

	return page.orNothing(l)
}

// ContributionName returns the name of a contribution in a form.
func ContributionName(item string, number uint32) string { return item + " " + n(number) }

func sessionLinks(l locale, workspace, session string) Line {
	return Line{{Text: l.say("page/minutes"), Href: "/w/" + workspace + "/s/" + session + "/minutes"}}
}

func (a FormPage) orNothing(l locale) FormPage {
	if len(a.Forms) == 0 {
		a.Says = append(a.Says, l.say("page/nothing-to-do"))
	}
	return a
}
