package meeting

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// Every visitor with the link of a session without a date may answer, signed in or not, so only the link is checked.
// Opening the page changes nothing.
//
// A cookie lets a device find its answers again; it is unrelated to signing in. The id of an answer is a MAC of
// the cookie and the person's name. So the same person on the same device has one answer however often they send
// it, and readers of the record cannot recognize devices. Once several people answer on one device, the page shows
// no earlier answer there; entering the same name changes that person's answer.

const (
	datesCookie = "tavolo-dates"
	// sharedSuffix ends the cookie on a device that several people use.
	sharedSuffix = ".shared"
	// datesCookieSeconds is the lifetime of the cookie: half a year.
	datesCookieSeconds = 180 * 24 * 60 * 60
	// maxNameLength is the maximum length of a name in characters, the same as when a person joins a group.
	maxNameLength = 80
)

type datesVisit struct {
	workspace, session string
	response           *apiv1.DatesResponse
	// device is the id in the cookie; shared reports that several people answer on it.
	device string
	shared bool
	// participant is the participant id of a signed-in member of the group, and name is their name there.
	participant, name string
}

// answerID returns the id of an answer by that name on this device. A signed-in participant has one id on all devices.
func (v *datesVisit) answerID(name string) string {
	if v.participant != "" && strings.EqualFold(name, v.name) {
		return v.participant
	}
	mac := hmac.New(sha256.New, []byte(v.device))
	mac.Write([]byte(v.workspace + "\n" + v.session + "\n" + strings.ToLower(name)))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:16])
}

// answerNamed returns the answer by that name on this device, or nil.
func (v *datesVisit) answerNamed(name string) *apiv1.DatesAnswerView {
	id := v.answerID(name)
	for _, answer := range v.response.Dates.Answers {
		if answer.Answer == id {
			return answer
		}
	}
	return nil
}

// ownAnswer returns the latest answer that belongs to this device or to the signed-in participant. It returns nil on a
// shared device.
func (v *datesVisit) ownAnswer() *apiv1.DatesAnswerView {
	if v.shared {
		return nil
	}

	for _, answer := range slices.Backward(v.response.Dates.Answers) {
		if answer.Answer == v.answerID(answer.Name) || (v.participant != "" && answer.Answer == v.participant) {
			return answer
		}
	}

	return nil
}

func (v *datesVisit) setCookie(r *site.Request) {
	value := v.device
	if v.shared {
		value += sharedSuffix
	}

	http.SetCookie(r.Writer, &http.Cookie{
		Name: datesCookie, Value: value, Path: "/when", MaxAge: datesCookieSeconds, HttpOnly: true,
		SameSite: http.SameSiteLaxMode, Secure: r.Visit().Secure,
	})
}

func (v *datesVisit) show(r *site.Request, status int, input DatesInput) error {
	input.Response, input.Shared = v.response, v.shared
	input.Now, input.Command = time.Now(), site.NewFormID()
	if !v.shared {
		input.Name = v.name
	}
	return r.Show(status, datesPage(r.Locale(), input))
}

// loadDates loads the poll behind a link. A missing session, a missing poll and a wrong link all get the refusal
// gateway/dates-link.
func loadDates(r *site.Request, minSequence uint64) (*datesVisit, error) {
	response, err := rpc.Dates.Unredacted(r.Context(), r.API, &apiv1.DatesRequest{
		Workspace: r.Workspace(), Session: r.PathValue("session"), AtLeastSequence: minSequence,
	})
	if err != nil && r.IsTemporary(err) {
		return nil, err
	}
	link := response.GetDates().GetLink()
	if err != nil || link == "" || subtle.ConstantTimeCompare([]byte(link), []byte(r.PathValue("link"))) != 1 {
		return nil, decider.Refuse("gateway/dates-link")
	}

	visit := &datesVisit{workspace: r.Workspace(), session: r.PathValue("session"), response: response}
	if cookie, err := r.Cookie(datesCookie); err == nil {
		visit.device, visit.shared = strings.CutSuffix(cookie.Value, sharedSuffix)
	}
	if len(visit.device) < access.SecretBytes {
		visit.device = access.NewSecret(access.SecretBytes)
		visit.setCookie(r)
	}

	group := r.InitiativeOf(visit.session)
	if me := r.Caller().ParticipantIn(group); me != "" && r.Caller().GrantIn(group) >= apiv1.Grant_GRANT_TAKE_PART {
		visit.participant, visit.name = me, participantName(r, group, me)
	}

	return visit, nil
}

// participantName returns the name of a participant in their group, or "" if the query fails.
func participantName(r *site.Request, group access.InitiativeRef, id string) string {
	view, _ := site.LoadWholeInitiative(r, group.Workspace, group.Initiative)
	for _, participant := range view.GetParticipants() {
		if participant.Participant == id {
			return participant.Name
		}
	}

	return ""
}

func showDates(r *site.Request) error {
	visit, err := loadDates(r, r.MinSequence())
	if err != nil {
		return err
	}
	return visit.show(r, http.StatusOK, DatesInput{Own: visit.ownAnswer(), JustRecorded: r.URL.Query().Has("at")})
}

// answerDates records or withdraws an answer, or hands the device to the next person. A refusal appears on the page
// with the input.
func answerDates(r *site.Request) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}
	visit, err := loadDates(r, 0)
	if err != nil {
		return err
	}

	act, own := form.Get("do"), visit.ownAnswer()
	sent := &DatesSent{Name: typed.Line(form.Get("name")), Days: form["can"], None: form.Get("none") != ""}
	showProblem := func(status int, problem string) error {
		return visit.show(r, status, DatesInput{Own: visit.ownAnswer(), Refused: sent, Problem: problem})
	}

	command := r.NewCommand("", &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT})
	idInput := act // the command id is derived from it
	switch {
	case act == actNextPerson:
		visit.shared = true
		visit.setCookie(r)
		return r.Redirect(r.URL.EscapedPath())
	case act == actTakeBack && own == nil:
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	case act == actTakeBack:
		command.Of = &commandv1.Command_TakeBackDatesAnswer{TakeBackDatesAnswer: &commandv1.TakeBackDatesAnswer{
			Workspace: visit.workspace, Session: visit.session, Answer: own.Answer,
		}}
	default:
		answer, problemKey := visit.parseAnswer(sent)
		if problemKey != "" {
			return showProblem(http.StatusUnprocessableEntity, r.Say(problemKey))
		}
		if earlier := visit.answerNamed(sent.Name); earlier != nil && visit.shared && act != "same" {
			return visit.show(r, http.StatusConflict, DatesInput{Refused: sent, SameName: earlier.Name})
		}
		command.Of = &commandv1.Command_AnswerDates{AnswerDates: answer}
		idInput = strings.Join(append([]string{sent.Name}, sent.Days...), "\n")
	}

	var valid bool
	command.Id, valid = forms.CommandID(form.Get("command"), "dates", idInput)
	if !valid {
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	}
	if _, _, err := aggregate.Of(command); err != nil { // refuses ids that are unsafe in a NATS subject
		return err
	}

	receipt, err := r.API.Send(r.Context(), visit.workspace, command)
	if err != nil {
		return r.Explain(err, http.StatusUnprocessableEntity, func(status int, problem string) error {
			if current, err := loadDates(r, 0); err == nil { // shows the days after the refusal
				visit = current
			}
			return showProblem(status, problem)
		})
	}

	return r.RedirectAfter(receipt, r.URL.Path)
}

// parseAnswer returns the command for a submitted form, or the key of its problem.
func (v *datesVisit) parseAnswer(sent *DatesSent) (answer *commandv1.AnswerDates, problemKey string) {
	answer = &commandv1.AnswerDates{Workspace: v.workspace, Session: v.session}
	for _, value := range sent.Days {
		day, err := time.Parse(time.RFC3339, value)
		if err != nil {
			return nil, "page/stale"
		}
		answer.Can = append(answer.Can, timestamppb.New(day))
	}

	own := v.ownAnswer()
	switch {
	case len(sent.Days) == 0 && !sent.None:
		return nil, "page/dates-lacks"
	case len(sent.Days) > 0 && sent.None:
		return nil, "page/dates-both"
	case own != nil && sent.Name == "":
		answer.Answer = own.Answer
	case sent.Name == "":
		return nil, "page/dates-lacks-name"
	case typed.Over(sent.Name, maxNameLength) > 0:
		return nil, "page/dates-name-long"
	default:
		answer.Answer, answer.Name = v.answerID(sent.Name), rpc.ClearText(sent.Name)
	}

	return answer, ""
}
