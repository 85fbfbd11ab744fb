package site

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"math/big"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/google/uuid"

	"tavolo/internal/call/ballotcall"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Paper codes for a secret vote.
//
// /w/{workspace}/d/{decision}/codes  the session's leader creates and prints them
// /vote, /voto                       a voter types a code and votes; who is signed in does not matter
//
// A code is sent in the body of a form and never in an address, so that no history, log or proxy stores it.

// paperCodeLength is the length of a code: 8e11 codes, of which only a few are valid at a time.
const paperCodeLength = 8

// paperCode derives a participant's code from the command id of the form. A form sent
// twice therefore yields the same codes, and printed codes stay valid. After a restart
// the key is new, and the ballots service refuses the repeated form.
func (st *Site) paperCode(command, participant string) string {
	mac := hmac.New(sha256.New, st.paperKey)
	mac.Write([]byte(command + "\n" + participant))
	number, base, digit := new(big.Int).SetBytes(mac.Sum(nil)), big.NewInt(int64(len(rpc.CodeAlphabet))), new(big.Int)
	code := make([]byte, paperCodeLength)

	for i := range code {
		number.DivMod(number, base, digit)
		code[i] = rpc.CodeAlphabet[digit.Int64()]
	}

	return string(code)
}

// hashTypedCode returns the hash of a code as people type it.
func hashTypedCode(code string) []byte {
	return access.HashSecret(strings.ToUpper(strings.Join(strings.FieldsFunc(code, func(r rune) bool {
		return r == ' ' || r == '-' || r == '\u00a0'
	}), "")))
}

// codesFor queries everything that the page of codes shows.
func (st *Site) codesFor(r *http.Request) (in pages.CodesInput, err error) {
	if in.FormReader, err = st.pageReader(r); err != nil {
		return in, err
	}

	ctx := r.Context()
	if in.Decision, err = rpc.GetDecision.Call(ctx, st.API, &apiv1.GetDecisionRequest{
		Workspace: in.Workspace, Decision: r.PathValue("decision"), AtLeastSequence: minimumSequence(r),
	}); err != nil {
		return in, err
	}

	initiative, _, _ := strings.Cut(in.Decision.Id, ":")
	in.Initiative, err = rpc.GetInitiative.Call(ctx, st.API, &apiv1.GetInitiativeRequest{
		Workspace: in.Workspace, Initiative: initiative,
	})

	return in, err
}

// CodesPage offers codes for paper ballots.
func (st *Site) CodesPage(w http.ResponseWriter, r *http.Request) error {
	in, err := st.codesFor(r)
	if err != nil {
		return err
	}
	return st.showCodes(w, r, http.StatusOK, in)
}

func (st *Site) showCodes(w http.ResponseWriter, r *http.Request, status int, in pages.CodesInput) error {
	lang := access.PageLanguage(w, r)
	in.Address = strings.TrimPrefix(
		strings.TrimRight(access.FromContext(r.Context()).Base, "/"), "https://",
	) + map[bool]string{true: "/vote", false: "/voto"}[lang == "en"]
	return st.showPage(w, r, status, func(b *bytes.Buffer, f pages.Frame) error {
		return f.Codes(b, pages.CodesPage(f.Lang, in))
	})
}

// CodesFromPage creates or revokes codes. New codes appear only in this response.
func (st *Site) CodesFromPage(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, textFormBytes) // the ids of all participants of an assembly
	if err != nil {
		return err
	}

	in, err := st.codesFor(r)
	if err != nil {
		return err
	}

	if !in.Leads {
		return decider.Refuse("gateway/not-permitted", "method", "GivePaperCodes")
	}

	lang, who, do := access.PageLanguage(w, r), form["who"], form.Get("do")

	again := func(problem string) error {
		in.Problem = problem
		return st.showCodes(w, r, http.StatusUnprocessableEntity, in)
	}

	slices.Sort(who)
	id, whole := pages.CommandID(form.Get("command"), do, strings.Join(who, "\n"))
	switch {
	case len(who) == 0:
		return again(pages.Say(lang, "page/codes-nobody"))
	case !whole || do != "give" && do != "take-back":
		return again(pages.Say(lang, "page/stale"))
	}

	cmd := &commandv1.Command{
		Id: id,
		Actor: access.CallerFrom(r.Context()).Actor(access.Target(&commandv1.GivePaperCodes{
			Workspace: in.Workspace, Decision: in.Decision.Id,
		})),
		Correlation: bus.Correlation(r.Context()),
	}

	var receipt *commandv1.Receipt
	made := map[string]string{}
	if do == "take-back" {
		cmd.Of = &commandv1.Command_TakeBackPaperCodes{TakeBackPaperCodes: &commandv1.TakeBackPaperCodes{
			Workspace: in.Workspace, Decision: in.Decision.Id, Participants: who,
		}}
		receipt, err = st.API.Send(r.Context(), in.Workspace, cmd)
	} else {
		cmd.Of, cmd.Box = &commandv1.Command_GivePaperCodes{GivePaperCodes: &commandv1.GivePaperCodes{
			Workspace: in.Workspace, Decision: in.Decision.Id, Participants: who,
		}}, &commandv1.BoxWork{}
		for _, one := range who {
			made[one] = st.paperCode(id, one)
			cmd.Box.Codes = append(cmd.Box.Codes, access.HashSecret(made[one]))
		}
		receipt, err = bus.Call(r.Context(), st.Conn, ballotcall.Execute, cmd)
	}

	if err != nil {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		if reply.IsTemporary(refusal.Code) {
			return refusal
		}
		w.Header().Set(reply.HeaderCode, refusal.Code)
		return again(st.Replies.SentenceFor(refusal, lang))
	}

	if do == "take-back" {
		http.Redirect(w, r, pageAtSequence(r.URL.Path, receipt.Sequence), http.StatusSeeOther)
		return nil
	}

	in.Made = made
	return st.showCodes(w, r, http.StatusOK, in)
}

// paperFor returns the ballot of a code. It limits wrong codes like those of invitations.
func (st *Site) paperFor(ctx context.Context, code []byte) (in pages.BallotInput, used bool, err error) {
	of, err := rpc.CallWithCode(ctx, st.API, ballotcall.LookUpCode, &ballotsv1.CodeRequest{Code: code})
	if err != nil {
		return in, false, err
	}

	in = pages.BallotInput{Workspace: of.Workspace, Me: of.Participant, Command: func() string {
		return uuid.Must(uuid.NewV7()).String()
	}}

	if in.Decision, err = rpc.GetDecision.Unredacted(ctx, st.API, &apiv1.GetDecisionRequest{
		Workspace: of.Workspace, Decision: of.Decision,
	}); err != nil {
		return in, false, err
	}

	initiative, _, _ := strings.Cut(of.Decision, ":")
	in.Initiative, err = rpc.GetInitiative.Unredacted(ctx, st.API, &apiv1.GetInitiativeRequest{
		Workspace: of.Workspace, Initiative: initiative,
	})

	return in, of.Used, err
}

// PaperPage asks for the code of a paper ballot.
func (st *Site) PaperPage(w http.ResponseWriter, r *http.Request) error {
	return st.showPaper(w, r, http.StatusOK, pages.PaperAsk(access.PageLanguage(w, r), "", ""))
}

func (st *Site) showPaper(w http.ResponseWriter, r *http.Request, status int, p pages.Paper) error {
	return st.showPage(w, r, status, func(b *bytes.Buffer, f pages.Frame) error { return f.Paper(b, p) })
}

// VoteOnPaper accepts a code, and then the ballot that is cast with it.
func (st *Site) VoteOnPaper(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, formBytes)
	if err != nil {
		return err
	}

	lang, code := access.PageLanguage(w, r), typed.Line(form.Get("code"))
	refuse := func(err error, show func(problem string) pages.Paper) error {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		if reply.IsTemporary(refusal.Code) {
			return refusal
		}
		w.Header().Set(reply.HeaderCode, refusal.Code)
		return st.showPaper(w, r, reply.Status(refusal.Code), show(st.Replies.SentenceFor(refusal, lang)))
	}

	ask := func(problem string) pages.Paper { return pages.PaperAsk(lang, code, problem) }
	in, used, err := st.paperFor(r.Context(), hashTypedCode(code))
	casts := form.Get("command") != ""
	switch {
	case err != nil && casts && decider.CodeOf(err) == "ballots/code-unknown":
		if receipt := st.earlierReceipt(r.Context(), form, code); receipt != "" {
			return st.showPaper(w, r, http.StatusOK, pages.PaperDone(lang, receipt))
		}
		return refuse(err, ask)
	case err != nil:
		return refuse(err, ask)
	case !casts && used:
		return refuse(decider.Refuse("ballots/code-used"), ask)
	case !casts:
		return st.showPaper(w, r, http.StatusOK, pages.PaperSlip(lang, code, in))
	}

	slip := func(problem string) pages.Paper {
		in.Problem = problem
		return pages.PaperSlip(lang, code, in)
	}

	ballot := &commandv1.CastSecretBallot{Workspace: in.Workspace, Decision: in.Decision.Id, Participant: in.Me}
	chosen := false
	if len(in.Decision.Options) > 0 {
		ballot.Selection, _ = pages.ParseSelection(in.Decision, form)
		chosen = ballot.Selection != nil
	} else {
		ballot.Choice, chosen = pages.ParseChoice(form.Get("choice"))
	}

	id, whole := paperID(form, code)
	switch {
	case !chosen:
		return st.showPaper(w, r, http.StatusUnprocessableEntity, slip(pages.Say(lang, "page/choose")))
	case !whole:
		return st.showPaper(w, r, http.StatusUnprocessableEntity, slip(pages.Say(lang, "page/stale")))
	}

	receipt, err := st.castOnPaper(r.Context(), id, code, ballot)
	switch decider.CodeOf(err) {
	case "":
	case "decision/own-ballot":
		return refuse(decider.Refuse("ballots/voted-otherwise"), ask)
	case "ballots/code-used", "ballots/code-unknown", "decision/not-open", "decision/too-late", "decision/cancelled":
		return refuse(err, ask)
	}

	if err != nil {
		return refuse(err, slip)
	}

	return st.showPaper(w, r, http.StatusOK, pages.PaperDone(lang, receipt))
}

// paperID derives the command id of a ballot from its form. The same form yields the same ballot; a different
// choice yields another id and is refused, because the code is used.
func paperID(form url.Values, code string) (string, bool) {
	said := url.Values{}
	for name, values := range form {
		if name == "choice" || name == "option" || strings.HasPrefix(name, "mark-") {
			said[name] = values
		}
	}
	return pages.CommandID(form.Get("command"), hex.EncodeToString(hashTypedCode(code)), said.Encode())
}

func (st *Site) castOnPaper(ctx context.Context, id, code string, ballot *commandv1.CastSecretBallot) (string, error) {
	cmd := &commandv1.Command{Id: id,
		Actor:       &eventv1.Actor{Participant: ballot.Participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT},
		Correlation: bus.Correlation(ctx),
		Box:         &commandv1.BoxWork{Code: hashTypedCode(code)},
		Of:          &commandv1.Command_CastSecretBallot{CastSecretBallot: ballot}}
	receipt, err := bus.Call(ctx, st.Conn, ballotcall.Execute, cmd)

	return receipt.GetBallot(), err
}

// earlierReceipt returns the receipt of a ballot that was cast before the close and is sent again after it, when its
// code is no longer valid; "" if there is none.
func (st *Site) earlierReceipt(ctx context.Context, form url.Values, code string) string {
	id, whole := paperID(form, code)
	workspace, decision, _ := strings.Cut(form.Get("of"), " ")

	if !whole {
		return ""
	}

	receipt, err := st.castOnPaper(ctx, id, code, &commandv1.CastSecretBallot{Workspace: workspace, Decision: decision})
	if err != nil {
		return ""
	}

	return receipt
}
