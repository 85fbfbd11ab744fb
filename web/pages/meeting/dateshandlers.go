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

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/audience"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// Anyone who has the link of a date poll may answer it, signed in or not, so the handlers check only the secret in the
// link. Opening the page records nothing.
//
// A cookie with a random device id lets a visitor find their answer again. This cookie has nothing to do with signing
// in. The id of an answer is an HMAC of the person's name, keyed with the device id. A person who answers several times
// on one device therefore has only one answer, and the event log does not reveal which answers came from the same
// device. If several people answer on one device, the page stops showing earlier answers there. Entering the same name
// again then changes that person's answer.

const (
	datePollCookie = "tavolo-dates"
	// sharedSuffix is appended to the cookie's value once several people have answered on the device.
	sharedSuffix = ".shared"
	// datePollCookieSeconds is the lifetime of the cookie: half a year.
	datePollCookieSeconds = 180 * 24 * 60 * 60
	// maxNameLength is the maximum length of a name in characters, the same as when a person joins a group.
	maxNameLength = 80
)

// datePollVisit is a date poll together with what is known about the visitor who opened it.
type datePollVisit struct {
	workspace, session string
	response           *apiv1.DatesResponse
	deviceID           string // the random id from the poll's cookie
	isSharedDevice     bool
	// memberID and memberName identify a visitor who is a signed-in member of the group. Both are "" for anyone else.
	memberID, memberName string
}

// A signed-in member who answers under their own name gets their participant id, which is the same on all devices.
// Anyone else gets a hash of the device, the session and the name.
func (v *datePollVisit) answerID(name string) string {
	if v.memberID != "" && strings.EqualFold(name, v.memberName) {
		return v.memberID
	}
	mac := hmac.New(sha256.New, []byte(v.deviceID))
	mac.Write([]byte(v.workspace + "\n" + v.session + "\n" + strings.ToLower(name)))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:16])
}

func (v *datePollVisit) answerNamed(name string) *apiv1.DatesAnswerView {
	id := v.answerID(name)
	for _, answer := range v.response.Dates.Answers {
		if answer.Answer == id {
			return answer
		}
	}
	return nil
}

// ownAnswer returns nil on a shared device.
func (v *datePollVisit) ownAnswer() *apiv1.DatesAnswerView {
	if v.isSharedDevice {
		return nil
	}

	for _, answer := range slices.Backward(v.response.Dates.Answers) {
		storedAnswerID := answer.Answer
		isFromMember := v.memberID != "" && storedAnswerID == v.memberID
		if isFromMember || storedAnswerID == v.answerID(answer.Name) { // answerID depends on the device's id
			return answer
		}
	}

	return nil
}

func (v *datePollVisit) setCookie(r *site.Request) {
	cookieValue := v.deviceID
	if v.isSharedDevice {
		cookieValue += sharedSuffix
	}

	http.SetCookie(r.Writer, &http.Cookie{
		Name: datePollCookie, Value: cookieValue, Path: "/when", MaxAge: datePollCookieSeconds, HttpOnly: true,
		SameSite: http.SameSiteLaxMode, Secure: r.AccessContext().Secure,
	})
}

func (v *datePollVisit) show(r *site.Request, status int, input DatePollInput) error {
	input.Response, input.SharedDevice = v.response, v.isSharedDevice
	input.Now, input.FormID = r.Now(), site.NewFormID()
	if !v.isSharedDevice {
		input.Name = v.memberName
	}
	return r.Show(status, datePollPage(r.Locale(), input))
}

// A missing session, a missing poll and a wrong secret all cause the same refusal, gateway/dates-link, so that the
// response does not reveal which sessions exist.
func loadDatePoll(r *site.Request, minSequence uint64) (*datePollVisit, error) {
	r.ReadAs(access.AsCaller)
	request := &apiv1.DatesRequest{Workspace: r.Workspace(), Session: r.PathValue("session"), AtLeastSequence: minSequence}
	response, err := rpc.Dates.Unredacted(r.Context(), r.API, request)
	if err != nil && r.IsTemporary(err) {
		return nil, err
	}
	secret := response.GetDates().GetLink()
	urlHasSecret := secret != "" && subtle.ConstantTimeCompare([]byte(secret), []byte(r.PathValue("link"))) == 1
	if err != nil || !urlHasSecret {
		return nil, decider.Refuse("gateway/dates-link")
	}

	// A visitor's own answer is found by its name. The page shows no other.
	withNames, err := rpc.Dates.Unredacted(audience.ForProgram(r.Context()), r.API, request)
	if err != nil {
		return nil, err
	}
	response.Dates.Answers = withNames.GetDates().GetAnswers()

	visit := &datePollVisit{workspace: r.Workspace(), session: r.PathValue("session"), response: response}
	if cookie, err := r.Cookie(datePollCookie); err == nil {
		visit.deviceID, visit.isSharedDevice = strings.CutSuffix(cookie.Value, sharedSuffix)
	}
	if len(visit.deviceID) < access.SecretBytes { // the id is missing or too short to be secret
		visit.deviceID = access.NewSecret(access.SecretBytes)
		visit.setCookie(r)
	}

	group := r.InitiativeOf(visit.session)
	participantID := r.Caller().ParticipantIn(group)
	if participantID != "" && r.Caller().GrantIn(group) >= apiv1.Grant_GRANT_TAKE_PART {
		visit.memberID, visit.memberName = participantID, participantName(r, group, participantID)
	}

	return visit, nil
}

func participantName(r *site.Request, group access.InitiativeRef, id string) string {
	view, _ := site.LoadUnredactedInitiative(r, group.Workspace, group.Initiative)
	for _, participant := range view.GetParticipants() {
		if participant.Participant == id {
			return participant.Name
		}
	}
	return ""
}

func showDatePoll(r *site.Request) error {
	poll, err := loadDatePoll(r, r.MinSequence())
	if err != nil {
		return err
	}
	justPosted := r.URL.Query().Has("at") // the redirect after a successful POST adds this parameter
	return poll.show(r, http.StatusOK, DatePollInput{OwnAnswer: poll.ownAnswer(), JustAnsweredOrWithdrew: justPosted})
}

func answerDatePoll(r *site.Request) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}
	const anySequence = 0
	poll, err := loadDatePoll(r, anySequence)
	if err != nil {
		return err
	}

	action, ownAnswer := form.Get("do"), poll.ownAnswer()
	submitted := &SubmittedAvailability{Name: usertext.Line(form.Get("name")), Days: form["can"], NoDaySuits: form.Get("none") != ""}
	showProblem := func(status int, problem string) error {
		return poll.show(r, status, DatePollInput{OwnAnswer: poll.ownAnswer(), RefusedAnswer: submitted, Problem: problem})
	}

	command := r.NewCommand("", &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT})
	// The command id is derived from the form's content, so that changing the content makes a new command.
	formContent := action
	switch {
	case action == actionNextPerson:
		poll.isSharedDevice = true
		poll.setCookie(r)
		return r.Redirect(r.URL.EscapedPath())
	case action == actionWithdrawAnswer && ownAnswer == nil:
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	case action == actionWithdrawAnswer:
		command.Of = &commandv1.Command_TakeBackDatesAnswer{TakeBackDatesAnswer: &commandv1.TakeBackDatesAnswer{
			Workspace: poll.workspace, Session: poll.session, Answer: ownAnswer.Answer,
		}}
	default:
		answer, problemKey := poll.parseAnswer(submitted)
		if problemKey != "" {
			return showProblem(http.StatusUnprocessableEntity, r.Say(problemKey))
		}
		sameNameAnswer := poll.answerNamed(submitted.Name)
		// On a shared device, ask before overwriting that answer.
		if sameNameAnswer != nil && poll.isSharedDevice && action != actionConfirmSamePerson {
			return poll.show(r, http.StatusConflict,
				DatePollInput{RefusedAnswer: submitted, DuplicateName: sameNameAnswer.Name})
		}
		command.Of = &commandv1.Command_AnswerDates{AnswerDates: answer}
		formContent = strings.Join(append([]string{submitted.Name}, submitted.Days...), "\n")
	}

	if _, _, err := aggregate.TargetOf(command); err != nil { // refuses ids that are unsafe in a NATS subject
		return err
	}

	return r.Submit(form, site.FormCommand{
		Send: r.Sender(poll.workspace, command), Subject: "dates", Input: formContent,
		Next: r.URL.Path, RefusedStatus: http.StatusUnprocessableEntity,
		ShowProblem: func(status int, problem string) error {
			if reloaded, err := loadDatePoll(r, anySequence); err == nil { // the proposed days may have changed meanwhile
				poll = reloaded
			}
			return showProblem(status, problem)
		},
	})
}

// parseAnswer validates a submitted answer and returns the command that records it. If the answer is invalid,
// parseAnswer returns the catalogue key of the error message instead.
func (v *datePollVisit) parseAnswer(submitted *SubmittedAvailability) (answer *commandv1.AnswerDates, problemKey string) {
	answer = &commandv1.AnswerDates{Workspace: v.workspace, Session: v.session}
	for _, value := range submitted.Days {
		day, err := time.Parse(time.RFC3339, value)
		if err != nil {
			return nil, "page/stale"
		}
		answer.Can = append(answer.Can, timestamppb.New(day))
	}

	ownAnswer := v.ownAnswer()
	switch {
	case len(submitted.Days) == 0 && !submitted.NoDaySuits:
		return nil, "page/dates-lacks"
	case len(submitted.Days) > 0 && submitted.NoDaySuits:
		return nil, "page/dates-both"
	case ownAnswer != nil && submitted.Name == "":
		answer.Answer = ownAnswer.Answer
	case submitted.Name == "":
		return nil, "page/dates-lacks-name"
	case usertext.Excess(submitted.Name, maxNameLength) > 0:
		return nil, "page/dates-name-long"
	default:
		answer.Answer = v.answerID(submitted.Name)
		answer.Name = rpc.ClearText(submitted.Name)
	}

	return answer, ""
}
