package questionnaires

import (
	"crypto/hmac"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// A cookie with a random device id identifies a respondent who is not a group member. It is unrelated to signing in.
// The respondent id that is stored with the answers is a MAC keyed with that device id.

const (
	// respondentCookie is the name of the cookie that identifies the respondent's device.
	respondentCookie = "tavolo-asked"
	// guestMark is stored in the cookie if the respondent is not the person who is signed in on the device.
	guestMark = "guest"
	// These are the lengths of two MACs: a visitor's respondent id, and the cookie's proof of submitted answers.
	pseudonymBytes, submissionProofBytes = 16, 6
)

// respondent is the person who is answering a questionnaire in the current request.
type respondent struct {
	workspace string
	view      *apiv1.QuestionnaireView
	// id is the respondent's participant id if isParticipant is true. Otherwise it comes from their access code or is
	// derived from deviceID.
	id            string
	isParticipant bool
	// deviceID is the random id in the respondent's cookie.
	deviceID string
	// hasSubmitted is true if the respondent has already submitted answers. isGuest is true if the respondent said that
	// they are not the person who is signed in.
	hasSubmitted, isGuest bool
	// sentAnswers has the answers that were sent with a name. hasPaused is true if more are to follow.
	sentAnswers url.Values
	hasPaused   bool
	// code is the printed access code as the respondent typed it, or "".
	code string
	// acceptsCookies is true if the browser has sent back one of this package's cookies.
	acceptsCookies bool
}

// A wrong link and an unknown questionnaire give the same error, so that the response does not reveal which
// questionnaires exist.
func loadRespondent(r *site.Request, minSequence uint64) (*respondent, error) {
	r.ReadAs(access.AsCaller)
	questionnaireID, errInvalidLink := r.PathValue("questionnaire"), decider.Refuse("gateway/ask-link")
	list, err := listForRespondent(r, &apiv1.ListQuestionnairesRequest{
		Workspace: r.Workspace(), Questionnaire: questionnaireID, AtLeastSequence: minSequence,
	})
	switch {
	case err != nil && r.IsTemporary(err):
		return nil, err
	case err != nil || len(list.Questionnaires) == 0:
		return nil, errInvalidLink
	}

	person := &respondent{workspace: r.Workspace(), view: list.Questionnaires[0]}
	proofInCookie := person.readCookie(r)
	group := r.InitiativeOf(questionnaireID)
	mayTakePart := r.Caller().GrantIn(group) >= apiv1.Grant_GRANT_TAKE_PART
	if mayTakePart && !person.isGuest { // a guest borrows the device of the person who is signed in
		person.id = r.Caller().ParticipantIn(group)
		person.isParticipant = person.id != ""
	}

	secret, requiresLink := person.view.Link, person.view.Respondents == eventv1.Respondents_RESPONDENTS_LINK
	hasValidLink := secret != "" && subtle.ConstantTimeCompare([]byte(secret), []byte(r.PathValue("link"))) == 1
	switch {
	case requiresLink && !hasValidLink:
		return nil, errInvalidLink
	case requiresLink && person.id == "": // a visitor gets a pseudonym that is tied to the device and this questionnaire
		person.id = person.deviceMAC(person.workspace+"\n"+questionnaireID, pseudonymBytes)
	case !requiresLink && !r.Caller().Authenticated():
		return nil, decider.Refuse("account/signed-out")
	case !requiresLink && person.id == "":
		return nil, errInvalidLink
	}

	person.hasSubmitted = proofInCookie == person.submissionProof(person.id) ||
		person.isParticipant && proofInCookie == person.submissionProof(r.Caller().FormerParticipantIn(group))
	return person, nil
}

func (p *respondent) deviceMAC(text string, length int) string {
	mac := hmac.New(sha256.New, []byte(p.deviceID))
	mac.Write([]byte(text))
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:length])
}

// submissionProof depends on the respondent's id, so it does not match for another person on the same device.
func (p *respondent) submissionProof(id string) string {
	return p.deviceMAC("done\n"+id, submissionProofBytes)
}

// readCookie restores the respondent's device id from its cookie, or creates a new id and cookie. It returns the
// cookie's proof that answers were submitted (see submissionProof), or "".
func (p *respondent) readCookie(r *site.Request) string {
	if cookie, err := r.Cookie(respondentCookie); err == nil {
		parts := append(strings.Split(cookie.Value, "."), "", "") // pad, because the last two parts are optional
		deviceID, guestFlag, submissionProof := parts[0], parts[1], parts[2]
		if len(deviceID) >= access.SecretBytes {
			p.deviceID, p.isGuest = deviceID, guestFlag == guestMark
			p.acceptsCookies = true
			return submissionProof
		}
	}

	p.deviceID = access.NewSecret(access.SecretBytes)
	p.setDeviceCookie(r)
	return ""
}

// setDeviceCookie writes the respondent cookie, whose value is "deviceID.guestMark.submissionProof". The last two parts
// are optional.
func (p *respondent) setDeviceCookie(r *site.Request) {
	cookieValue := p.deviceID + "."
	if p.isGuest {
		cookieValue += guestMark
	}
	if p.hasSubmitted {
		cookieValue += "." + p.submissionProof(p.id)
	}

	setCookie(r, respondentCookie, cookieValue, questionnaire.OpenFor) // the longest time that a questionnaire can be open
}

// An empty value deletes the cookie.
func setCookie(r *site.Request, name, value string, lifetime time.Duration) {
	path := r.URL.EscapedPath()
	if id := r.PathValue("questionnaire"); id != "" {
		path = (&url.URL{Path: "/ask/" + r.Workspace() + "/" + id}).EscapedPath()
	}

	cookie := &http.Cookie{
		Name: name, Value: value, Path: path, MaxAge: int(lifetime / time.Second), HttpOnly: true,
		SameSite: http.SameSiteLaxMode, Secure: r.AccessContext().Secure,
	}
	if value == "" {
		cookie.MaxAge = -1
	}
	http.SetCookie(r.Writer, cookie)
}

func (p *respondent) isNamed() bool { return p.view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED }

// hasAccountOrCode reports whether an account or an access code identifies the respondent. Unlike a respondent who has
// only a cookie, such a respondent can answer from several devices.
func (p *respondent) hasAccountOrCode() bool { return p.isParticipant || p.code != "" }

func (p *respondent) organisation() string {
	for _, recipient := range p.view.Recipients {
		if recipient.Respondent == p.id {
			return recipient.Organisation
		}
	}
	return ""
}

// mayAnswer reports whether the respondent is among those who may answer the questionnaire. It is checked up front, so
// that nobody fills in all the questions only to be rejected.
func (p *respondent) mayAnswer(r *site.Request) (bool, error) {
	if p.view.Respondents == eventv1.Respondents_RESPONDENTS_LINK || questionnaire.IsOutside(p.id) {
		return true, nil
	}

	openForRespondent, err := rpc.AwaitedAnswers.Unredacted(r.Context(), r.API, &apiv1.AwaitedAnswersRequest{
		Workspace: p.workspace, Initiative: r.InitiativeOf(p.view.Id).Initiative, Participant: p.id,
	})
	isThisQuestionnaire := func(entry *apiv1.AwaitedAnswers) bool { return entry.Questionnaire == p.view.Id }

	return slices.ContainsFunc(openForRespondent.GetQuestionnaires(), isThisQuestionnaire), err
}

// Anonymous answers cannot be read back.
func (p *respondent) loadSentAnswers(r *site.Request, minSequence uint64) error {
	// The facilitator knows a member's code too, so it does not open the member's words.
	if !p.isNamed() || (p.code != "" && !questionnaire.IsOutside(p.id)) {
		return nil
	}

	request := &apiv1.OwnAnswersRequest{
		Workspace: p.workspace, Questionnaire: p.view.Id, Respondent: p.id, AtLeastSequence: minSequence,
	}
	if p.isParticipant {
		if mayRead, err := r.API.LimitOwnAnswers(r.Context(), r.InitiativeOf(p.view.Id), request); !mayRead {
			return err
		}
	}

	// The words are the respondent's own, so they come back as typed.
	response, err := rpc.OwnAnswers.Unredacted(audience.ForProgram(r.Context()), r.API, request)
	p.sentAnswers, p.hasPaused = answerFields(response.GetAnswers()), response.GetUnfinished()
	// The cookie may be out of date, because the person can answer or withdraw on another device.
	p.hasSubmitted = len(p.sentAnswers) > 0

	return err
}

// send submits the respondent's answers. unfinished is true if the respondent intends to continue later.
//
// API.Command checks the caller's permissions, and is used for signed-in participants. API.Send skips that check, and
// is used for respondents whom a link or a code has already authorized.
func (p *respondent) send(
	r *site.Request, answers []*commandv1.SecretAnswer, unfinished bool, commandID string,
) (*commandv1.Receipt, error) {
	command := r.NewCommand(commandID, &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT})

	if !p.isNamed() {
		anonymousAnswers := &commandv1.SubmitSecretAnswers{
			Workspace: p.workspace, Questionnaire: p.view.Id, Respondent: p.id, Answers: answers,
		}
		if p.isParticipant {
			return r.API.Command(r.Context(), anonymousAnswers, commandID)
		}

		command.Of = &commandv1.Command_SubmitSecretAnswers{SubmitSecretAnswers: anonymousAnswers}
		if p.code != "" {
			command.Box = &commandv1.BoxWork{Code: site.HashCode(p.code)}
		}
		return r.API.Send(r.Context(), p.workspace, command)
	}

	namedAnswers := &commandv1.SubmitAnswers{
		Workspace: p.workspace, Questionnaire: p.view.Id, Respondent: p.id, Unfinished: unfinished,
	}
	for _, answer := range answers {
		namedAnswers.Answers = append(namedAnswers.Answers, &commandv1.GivenAnswer{
			Question: answer.Question, Options: answer.Options, Text: rpc.ClearText(answer.Words), By: p.id,
			Number: answer.Number,
		})
	}
	if p.isParticipant {
		return r.API.Command(r.Context(), namedAnswers, commandID)
	}
	if !questionnaire.IsOutside(p.id) { // a group member must sign in to give named answers; a code is not enough
		return nil, decider.Refuse("questionnaire/not-asked")
	}

	command.Of = &commandv1.Command_SubmitAnswers{SubmitAnswers: namedAnswers}
	return r.API.Send(r.Context(), p.workspace, command)
}
