package site

import (
	"bytes"
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// These pages offer without JavaScript what the client can do apart from voting: acts on a decision, on a meeting,
// on its lead and on the reader's own contributions. GET shows the forms. POST turns a form into the command that
// the client would send, then redirects to the updated page. A refused form returns with its input and the reason;
// if a service is unavailable, the form returns with the same command id, so that sending it again is safe.

// textFormBytes limits a form with a text: the longest text that the people
// service accepts, with up to twelve bytes per character in URL encoding.
const textFormBytes = 256 << 10

// formPage renders one of these pages and maps its forms to commands, for one reader.
type formPage struct {
	// page renders the page, with the input of the last form.
	page func(lang string, in pages.FormReader) pages.FormPage
	// command returns the command for a form, or nil if the form does not belong to this page.
	command func(f pages.SubmittedForm) proto.Message
	// first sends the commands that must be recorded before it; nil if there are none.
	first func(lang string, f pages.SubmittedForm, send sendCommand) error
	// problem returns why a form makes no sense, or ""; nil if every form does.
	problem func(lang string, f pages.SubmittedForm) string
	// next is the address of the page that follows, or "" for the same page.
	next string
}

// sendCommand sends a further command of a form.
type sendCommand func(req proto.Message) error

// NewFormPage queries what the page shows and returns its desk.
type NewFormPage func(st *Site, r *http.Request, in pages.FormReader) (formPage, error)

// ActsPage returns the GET and the POST handler of a page with forms.
func (st *Site) ActsPage(of NewFormPage) (show, take func(http.ResponseWriter, *http.Request) error) {
	show = func(w http.ResponseWriter, r *http.Request) error {
		in, err := st.pageReader(r)
		if err != nil {
			return err
		}
		d, err := of(st, r, in)
		if err != nil {
			return err
		}
		return st.showActs(w, r, http.StatusOK, d.page(access.PageLanguage(w, r), in))
	}

	take = func(w http.ResponseWriter, r *http.Request) error {
		form, err := st.form(w, r, textFormBytes)
		if err != nil {
			return err
		}

		line := func(name string) string { return typed.Line(form.Get(name)) }
		sent := pages.SubmittedForm{
			Command: line("command"), Do: line("do"), Who: line("who"), When: line("when"),
			Text: strings.TrimSpace(strings.ReplaceAll(form.Get("text"), "\r\n", "\n")),
		}
		if err = st.takeForm(w, r, of, sent); err == nil {
			return nil
		}

		if refusal := st.Replies.RefusalFor(r.Context(), err); reply.IsTemporary(refusal.Code) {
			if again, ok := pages.UnsentForm(access.PageLanguage(w, r), r.URL.Path, sent); ok {
				w.Header().Set(reply.HeaderCode, refusal.Code)
				w.Header().Set("Retry-After", "5")
				return st.showActs(w, r, reply.Status(refusal.Code), again)
			}
		}

		return err
	}

	return show, take
}

// takeForm sends the command of a form. It shows errors of the input on the page and returns only other errors.
func (st *Site) takeForm(w http.ResponseWriter, r *http.Request, of NewFormPage, sent pages.SubmittedForm) error {
	in, err := st.pageReader(r)
	if err != nil {
		return err
	}

	d, err := of(st, r, in)
	if err != nil {
		return err
	}

	lang := access.PageLanguage(w, r)
	again := func(status int, problem string) error {
		in.Problem, in.Last = problem, sent
		if now, err := of(st, r, in); err == nil { // shows the state after the refusal
			d = now
		}
		return st.showActs(w, r, status, d.page(lang, in))
	}

	id, whole := sent.ID()
	req := d.command(sent)
	switch {
	case req == nil || !whole:
		return again(http.StatusUnprocessableEntity, pages.Say(lang, "page/stale"))
	case sent.Missing(lang) != "":
		return again(http.StatusUnprocessableEntity, sent.Missing(lang))
	case d.problem != nil && d.problem(lang, sent) != "":
		return again(http.StatusUnprocessableEntity, d.problem(lang, sent))
	}

	// The ids of all commands follow from the form, so that sending it again completes what a failure interrupted.
	further := 0
	send := func(req proto.Message) error {
		further++
		own, _ := pages.CommandID(sent.Command, id, strconv.Itoa(further))
		_, err := st.API.Command(r.Context(), req, own)
		return err
	}

	if d.first != nil {
		err = d.first(lang, sent, send)
	}

	var receipt *commandv1.Receipt
	if err == nil {
		receipt, err = st.API.Command(r.Context(), req, id)
	}

	if err != nil {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		if reply.IsTemporary(refusal.Code) {
			return refusal
		}
		w.Header().Set(reply.HeaderCode, refusal.Code)
		return again(http.StatusConflict, st.Replies.SentenceFor(refusal, lang))
	}

	http.Redirect(w, r, pageAtSequence(cmp.Or(d.next, r.URL.Path), receipt.GetSequence()), http.StatusSeeOther)
	return nil
}

func (st *Site) showActs(w http.ResponseWriter, r *http.Request, status int, a pages.FormPage) error {
	return st.showPage(w, r, status, func(b *bytes.Buffer, f pages.Frame) error { return f.Acts(b, a) })
}

func (st *Site) querySession(r *http.Request) (*apiv1.SessionView, error) {
	return rpc.GetSession.Call(r.Context(), st.API, &apiv1.GetSessionRequest{
		Workspace: r.PathValue("workspace"), Session: r.PathValue("session"), AtLeastSequence: minimumSequence(r),
	})
}

// LeadForms offers to hand over the lead, to ask for it and to agree to a request.
func LeadForms(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	s, err := st.querySession(r)
	ws, id := in.Workspace, s.GetSession().GetId()

	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage { return pages.LeadPage(lang, in, s) },
		command: func(f pages.SubmittedForm) proto.Message {
			switch f.Do {
			case pages.LeadHandOver:
				return &commandv1.HandOverLead{Workspace: ws, Session: id, Participant: f.Who}
			case pages.LeadAsk:
				return &commandv1.AskToLead{Workspace: ws, Session: id, Participant: in.Me}
			case pages.LeadAgree:
				return &commandv1.AgreeToLead{
					Workspace: ws, Session: id, Participant: in.Me, With: f.Who,
				}
			}

			return nil
		},
	}, err
}

// SessionForms offers to move a session, call it off, reopen it or undo its opening.
func SessionForms(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	s, err := st.querySession(r)
	ws, of := in.Workspace, s.GetSession()

	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage { return pages.SessionActs(lang, in, s) },
		command: func(f pages.SubmittedForm) proto.Message {
			switch f.Do {
			case pages.DoMove: // keeps everything but the start
				at, _ := f.Moment()
				return &commandv1.DescribeSession{
					Workspace: ws, Session: of.GetId(), Title: rpc.ClearText(of.GetTitle()), Kind: of.GetKind(), StartsAt: at,
					Minutes: of.GetMinutes(), Place: rpc.ClearText(of.GetPlace()),
				}
			case pages.DoCallOff:
				return &commandv1.CallOffSession{
					Workspace: ws, Session: of.GetId(), Reason: rpc.ClearText(f.Text),
				}
			case pages.DoReopen, pages.DoAnnounce:
				return &commandv1.ReopenSession{Workspace: ws, Session: of.GetId()}
			case pages.DoNotBegun:
				return &commandv1.TakeBackOpening{Workspace: ws, Session: of.GetId()}
			}

			return nil
		},
	}, err
}

// ContributionForms offers to correct, redact or withdraw the reader's own contributions.
func ContributionForms(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	s, err := st.querySession(r)
	if err == nil {
		err = st.loadOmitted(r.Context(), in.Workspace, s)
	}

	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage { return pages.WordsActs(lang, in, s) },
		command: func(f pages.SubmittedForm) proto.Message {
			item, number, by := namedContribution(s, f.Who)
			switch {
			case number == 0:
			case f.Do == pages.DoCorrect:
				return &commandv1.WordContribution{
					Workspace: in.Workspace, Item: item, Session: s.Session.Id, Number: number, By: by, Text: rpc.ClearText(f.Text),
				}
			case f.Do == pages.DoForgetWords:
				return &commandv1.ForgetContribution{
					Workspace: in.Workspace, Item: item, Session: s.Session.Id, Number: number, Reason: rpc.ClearText(f.Text),
				}
			case f.Do == pages.DoWithdraw:
				return &commandv1.WithdrawContribution{
					Workspace: in.Workspace, Item: item, Session: s.Session.Id, Number: number, By: by,
				}
			}

			return nil
		},
	}, err
}

// namedContribution finds the contribution that a form names, and its speaker; number is 0 if there is none.
func namedContribution(s *apiv1.SessionView, named string) (item string, number uint32, by string) {
	item, of, _ := strings.Cut(named, " ")
	at, err := strconv.ParseUint(of, 10, 32)
	if err != nil {
		return "", 0, ""
	}

	for _, i := range s.GetItems() {
		for _, c := range i.Contributions {
			if i.Id == item && uint64(c.Number) == at {
				return item, c.Number, c.By
			}
		}
	}

	return "", 0, ""
}

// DecisionForms offers to reword or strike a question, cancel a vote, contest the minutes, and settle a dispute.
func DecisionForms(st *Site, r *http.Request, in pages.FormReader) (formPage, error) {
	ctx, ws := r.Context(), in.Workspace
	d, err := rpc.GetDecision.Call(ctx, st.API, &apiv1.GetDecisionRequest{
		Workspace: ws, Decision: r.PathValue("decision"), AtLeastSequence: minimumSequence(r),
	})
	if err != nil {
		return formPage{}, err
	}

	initiative, _, _ := strings.Cut(d.Id, ":")
	home, err := rpc.GetInitiative.Call(ctx, st.API, &apiv1.GetInitiativeRequest{
		Workspace: ws, Initiative: initiative,
	})

	return formPage{
		page: func(lang string, in pages.FormReader) pages.FormPage { return pages.DecisionActs(lang, in, d, home) },
		command: func(f pages.SubmittedForm) proto.Message {
			switch f.Do {
			case pages.DoReword:
				return &commandv1.PoseDecision{
					Workspace: ws, Decision: d.Id, Item: d.Item, Question: rpc.ClearText(f.Text), Reword: true,
				}
			case pages.DoThrowAway:
				return &commandv1.StrikeDecision{Workspace: ws, Decision: d.Id}
			case pages.DoCancel:
				return &commandv1.CancelVoting{
					Workspace: ws, Decision: d.Id, Reason: rpc.ClearText(f.Text),
				}
			case pages.DoContest:
				return &commandv1.ContestMinutes{
					Workspace: ws, Decision: d.Id, By: in.Me, Text: rpc.ClearText(f.Text),
				}
			case pages.DoClaim:
				chosen, _ := pages.ParseChoice(f.Who)
				return &commandv1.ContestMinutes{
					Workspace: ws, Decision: d.Id, By: in.Me, Ballot: &eventv1.BallotClaim{Choice: chosen},
				}
			case pages.DoConfirm, pages.DoDeny:
				return &commandv1.AnswerBallotClaim{
					Workspace: ws, Decision: d.Id, By: in.Me, ClaimedBy: f.Who, Agreed: f.Do == pages.DoConfirm,
				}
			case pages.DoSettle:
				return &commandv1.SettleDispute{
					Workspace: ws, Decision: d.Id, By: in.Me, ContestedBy: f.Who, Text: rpc.ClearText(f.Text),
				}
			case pages.DoAgree, pages.DoDecline:
				return &commandv1.AnswerSettlement{
					Workspace: ws, Decision: d.Id, By: in.Me, Agreed: f.Do == pages.DoAgree, Text: rpc.ClearText(f.Text),
				}
			case pages.DoTakeBack:
				return &commandv1.WithdrawDispute{Workspace: ws, Decision: d.Id, By: in.Me}
			}

			return nil
		},
	}, err
}
