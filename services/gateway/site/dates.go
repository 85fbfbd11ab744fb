package site

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// The page behind the link of a meeting without a date: /when/{workspace}/{session}/{link}. Every visitor
// with the link may answer, signed in or not, so only the link is checked. Opening the page changes nothing.
//
// A cookie lets a device find its answers again; it is unrelated to signing in. The id of an answer is a MAC of
// the cookie and the person's name. So the same person on the same device has one answer however often they send
// it, and readers of the record cannot recognize devices. Once several people answer on one device, the page shows
// no earlier answer there; entering the same name changes that person's answer.

const (
	datesCookie = "tavolo-dates"
	// datesShared is the suffix of the cookie on a device that several people use.
	datesShared = ".shared"
	// datesCookieSeconds is the lifetime of the cookie in seconds: half a year.
	datesCookieSeconds = 180 * 24 * 60 * 60
	// maxNameLength is the maximum length of a name in characters, the same as when entering.
	maxNameLength = 80
)

// datesVisit holds the state of one request to the page.
type datesVisit struct {
	workspace, session string
	response           *apiv1.DatesResponse
	// device is the id in the cookie; shared reports that several people answer on it.
	device string
	shared bool
	// participant is the participant id of a signed-in member of the group, and name is their name there.
	participant, name string
}

// answerID returns the id of an answer by that name on this device. A
// signed-in participant has one id on all devices.
func (d *datesVisit) answerID(name string) string {
	if d.participant != "" && strings.EqualFold(name, d.name) {
		return d.participant
	}
	mac := hmac.New(sha256.New, []byte(d.device))
	mac.Write([]byte(d.workspace + "\n" + d.session + "\n" + strings.ToLower(name)))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:16])
}

// answerNamed returns the answer by that name on this device, or nil.
func (d *datesVisit) answerNamed(name string) *apiv1.DatesAnswerView {
	id := d.answerID(name)
	for _, a := range d.response.Dates.Answers {
		if a.Answer == id {
			return a
		}
	}
	return nil
}

// ownAnswer returns the answer to show on this device: that of the signed-in
// participant, or the last one first given here.
func (d *datesVisit) ownAnswer() *apiv1.DatesAnswerView {
	if d.shared {
		return nil
	}

	for _, a := range slices.Backward(d.response.Dates.Answers) {
		if a.Answer == d.answerID(a.Name) || d.participant != "" && a.Answer == d.participant {
			return a
		}
	}

	return nil
}

// loadDates loads the question behind a link. A missing session,
// a missing question and a wrong link get the same refusal.
//
// Refusal: gateway/dates-link.
func (st *Site) loadDates(w http.ResponseWriter, r *http.Request, at uint64) (*datesVisit, error) {
	d := &datesVisit{workspace: r.PathValue("workspace"), session: r.PathValue("session")}
	unknown := decider.Refuse("gateway/dates-link")

	var err error
	d.response, err = rpc.Dates.Unredacted(r.Context(), st.API, &apiv1.DatesRequest{
		Workspace: d.workspace, Session: d.session, AtLeastSequence: at,
	})
	if err != nil {
		if reply.IsTemporary(st.Replies.RefusalFor(r.Context(), err).Code) {
			return nil, err
		}
		return nil, unknown
	}

	link := d.response.GetDates().GetLink()
	if link == "" || subtle.ConstantTimeCompare([]byte(link), []byte(r.PathValue("link"))) != 1 {
		return nil, unknown
	}
	if cookie, err := r.Cookie(datesCookie); err == nil {
		d.device, d.shared = strings.CutSuffix(cookie.Value, datesShared)
	}

	if len(d.device) < access.SecretBytes {
		d.device = access.NewSecret(access.SecretBytes)
		d.setCookie(w, r)
	}

	initiative, _, _ := strings.Cut(d.session, ":")
	if h := (access.InitiativeRef{
		Workspace: d.workspace, Initiative: initiative,
	}); access.CallerFrom(r.Context()).GrantIn(h) >= apiv1.Grant_GRANT_TAKE_PART {
		if me := access.CallerFrom(r.Context()).ParticipantIn(h); me != "" {
			d.participant, d.name = me, st.nameIn(r.Context(), h, me)
		}
	}

	return d, nil
}

// setCookie sets the cookie.
func (d *datesVisit) setCookie(w http.ResponseWriter, r *http.Request) {
	value := d.device
	if d.shared {
		value += datesShared
	}

	http.SetCookie(w, &http.Cookie{
		Name: datesCookie, Value: value, Path: "/when", MaxAge: datesCookieSeconds, HttpOnly: true,
		SameSite: http.SameSiteLaxMode, Secure: access.FromContext(r.Context()).Secure,
	})
}

// nameIn returns the participant's name in their group, or "" if the query fails.
func (st *Site) nameIn(ctx context.Context, h access.InitiativeRef, participant string) string {
	view, err := rpc.GetInitiative.Unredacted(ctx, st.API, &apiv1.GetInitiativeRequest{
		Workspace: h.Workspace, Initiative: h.Initiative,
	})
	if err != nil {
		return ""
	}

	for _, p := range view.Participants {
		if p.Participant == participant {
			return p.Name
		}
	}

	return ""
}

// DatesPage shows the question which days suit.
func (st *Site) DatesPage(w http.ResponseWriter, r *http.Request) error {
	d, err := st.loadDates(w, r, minimumSequence(r))
	if err != nil {
		return err
	}
	return st.showDates(w, r, http.StatusOK, d, pages.DatesInput{
		Own: d.ownAnswer(), JustRecorded: r.URL.Query().Has("at"),
	})
}

func (st *Site) showDates(
	w http.ResponseWriter, r *http.Request, status int, d *datesVisit, in pages.DatesInput,
) error {
	in.Response, in.Shared, in.Now, in.Command = d.response, d.shared, time.Now(), uuid.Must(uuid.NewV7()).String()
	if !d.shared {
		in.Name = d.name
	}
	return st.showPage(w, r, status, func(b *bytes.Buffer, f pages.Frame) error {
		return f.Dates(b, pages.DatesPage(f.Lang, in))
	})
}

// DatesFromPage processes a form. A refusal appears on the page with the input.
func (st *Site) DatesFromPage(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, formBytes)
	if err != nil {
		return err
	}

	d, err := st.loadDates(w, r, 0)
	if err != nil {
		return err
	}

	lang, own := access.PageLanguage(w, r), d.ownAnswer()
	sent := &pages.DatesSent{Name: typed.Line(form.Get("name")), Can: form["can"], None: form.Get("none") != ""}

	again := func(problem string) error {
		return st.showDates(w, r, http.StatusUnprocessableEntity, d, pages.DatesInput{Own: own, Sent: sent, Problem: problem})
	}

	cmd := &commandv1.Command{
		Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, Correlation: bus.Correlation(r.Context()),
	}
	word := form.Get("do")

	switch {
	case word == pages.DatesNext:
		d.shared = true
		d.setCookie(w, r)
		http.Redirect(w, r, r.URL.EscapedPath(), http.StatusSeeOther)
		return nil
	case word == pages.DatesTakeBack && own != nil:
		cmd.Of = &commandv1.Command_TakeBackDatesAnswer{
			TakeBackDatesAnswer: &commandv1.TakeBackDatesAnswer{Workspace: d.workspace, Session: d.session, Answer: own.Answer},
		}
	case word == pages.DatesTakeBack:
		return again(pages.Say(lang, "page/stale"))
	default:
		answer := &commandv1.AnswerDates{Workspace: d.workspace, Session: d.session}
		if answer.Can = parseDates(sent.Can); len(answer.Can) != len(sent.Can) {
			return again(pages.Say(lang, "page/stale"))
		}

		switch {
		case len(sent.Can) == 0 && !sent.None:
			return again(pages.Say(lang, "page/dates-lacks"))
		case len(sent.Can) > 0 && sent.None:
			return again(pages.Say(lang, "page/dates-both"))
		case own != nil && sent.Name == "":
			answer.Answer = own.Answer
		case sent.Name == "":
			return again(pages.Say(lang, "page/dates-lacks-name"))
		case typed.Over(sent.Name, maxNameLength) > 0:
			return again(pages.Say(lang, "page/dates-name-long"))
		default:
			if was := d.answerNamed(sent.Name); was != nil && d.shared && word != "same" {
				return st.showDates(w, r, http.StatusConflict, d, pages.DatesInput{Sent: sent, Same: was.Name})
			}
			answer.Answer, answer.Name = d.answerID(sent.Name), rpc.ClearText(sent.Name)
		}

		word = strings.Join(append([]string{sent.Name}, sent.Can...), "\n")
		cmd.Of = &commandv1.Command_AnswerDates{AnswerDates: answer}
	}

	id, whole := pages.CommandID(form.Get("command"), "dates", word)
	if !whole {
		return again(pages.Say(lang, "page/stale"))
	}

	cmd.Id = id
	if _, _, err := aggregate.Of(cmd); err != nil { // refuses ids that would change the subject
		return err
	}

	receipt, err := st.API.Send(r.Context(), d.workspace, cmd)
	if err != nil {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		if reply.IsTemporary(refusal.Code) {
			return refusal
		}
		if now, failed := st.loadDates(w, r, 0); failed == nil { // shows the days after the refusal
			d, own = now, now.ownAnswer()
		}
		w.Header().Set(reply.HeaderCode, refusal.Code)
		return again(st.Replies.SentenceFor(refusal, lang))
	}

	http.Redirect(w, r, pageAtSequence(r.URL.Path, receipt.Sequence), http.StatusSeeOther)
	return nil
}

// parseDates parses the days of a form and omits invalid ones.
func parseDates(values []string) (all []*timestamppb.Timestamp) {
	for _, v := range values {
		if at, err := time.Parse(time.RFC3339, v); err == nil {
			all = append(all, timestamppb.New(at))
		}
	}
	return all
}
