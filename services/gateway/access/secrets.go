package access

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file decides which of a person's own secrets a device reads. A device that holds the seat on another person's
// word could be that person's. So its queries run as for any other member (Request.Reader), and of the responses that
// only the person gets, it reads what it entered itself. The people service remembers that by the names built here.

// SideAnswer names the side where it is listed with the codes of consents.
const SideAnswer = "side"

func (c Caller) secretName(target InitiativeRef, parts ...string) string {
	return strings.Join(append([]string{target.Workspace, c.ParticipantIn(target)}, parts...), " ")
}

// AnswersSecret returns the name of the answers to a questionnaire that are stored under a participant's id.
func AnswersSecret(workspace, participant, questionnaire string) string {
	return strings.Join([]string{workspace, participant, "answers", questionnaire}, " ")
}

// ConsentSecret returns the name of a participant's answer about a consent.
func ConsentSecret(workspace, participant, consent string) string {
	return strings.Join([]string{workspace, participant, "consent", consent}, " ")
}

// EnteredSecrets returns the names of the caller's secrets that a command replaces.
func (r *Request) EnteredSecrets() (names []string) {
	add := func(isOwn bool, parts ...string) {
		if isOwn {
			names = append(names, r.Caller.secretName(r.Target(), parts...))
		}
	}

	own := r.Participant()
	switch cmd := r.Message.(type) {
	case *commandv1.CastBallots:
		for _, ballot := range cmd.Ballots {
			add(ballot.EnteredBy == "", "ballot", cmd.Decision, ballot.Participant)
		}
	case *commandv1.GiveAdvice:
		for _, advice := range cmd.Advice {
			add(advice.Participant == own, "advice", cmd.Decision, own)
		}
	case *commandv1.AnswerAgreement:
		add(true, "agreement", cmd.Decision)
	case *commandv1.DeclareCapacity:
		add(cmd.Participant == own, SideAnswer)
	case *commandv1.StateConsents:
		for _, consent := range cmd.Consents {
			add(cmd.Participant == own && !consent.Unasked, "consent", consent.Consent)
		}
	case *commandv1.ChooseTutor:
		add(true, "tutor")
	case *commandv1.SubmitAnswers:
		names = append(names, AnswersSecret(cmd.Workspace, own, cmd.Questionnaire))
	}

	return names
}

// OwnAnswers returns SideAnswer and the codes of consents, by the names of their secrets, if the caller has answered them
// herself.
func (r *Request) OwnAnswers(own *apiv1.ParticipantView) map[string]string {
	codeByName := map[string]string{}
	if isSecretAnswer(own.GetSideSource()) {
		codeByName[r.Caller.secretName(r.Target(), SideAnswer)] = SideAnswer
	}
	for code, source := range own.GetConsentSources() {
		if isSecretAnswer(source) {
			codeByName[ConsentSecret(r.Target().Workspace, r.Participant(), code)] = code
		}
	}
	return codeByName
}

func isSecretAnswer(source *apiv1.AnswerSource) bool { return source.GetOwn() || source.GetByCard() }

// WithholdSecrets removes the caller's secrets from a response, except those for whose name isEntered returns true.
// For an InitiativeView, ownRow is the caller's unredacted row, or nil.
func (r *Request) WithholdSecrets(
	response proto.Message, ownRow *apiv1.ParticipantView, isEntered func(name string) bool,
) error {
	caller, target := r.sender, r.Target()
	hides := func(parts ...string) bool {
		return caller.WithholdsSecrets(target) && !isEntered(caller.secretName(target, parts...))
	}
	hidesAnswer := func(source *apiv1.AnswerSource, parts ...string) bool {
		isOfSilentSeat := source.GetOfMergedSeat() && caller.MembershipIn(target).GetSecondWithheld()
		if isOfSilentSeat {
			return !isEntered(caller.secretName(target, parts...))
		}
		return isSecretAnswer(source) && hides(parts...)
	}
	// An answer does not say which of two merged participants gave it.
	withholdAnswer := func(group InitiativeRef, agreement *apiv1.OwnAgreement) {
		if caller.MissesSecrets(group) && !isEntered(caller.secretName(group, "agreement", agreement.Decision)) {
			agreement.Confirmed = nil
		}
	}

	switch view := response.(type) {
	case *apiv1.InitiativeView:
		for _, row := range view.Participants {
			if ownRow != nil && row.Participant == ownRow.Participant {
				restoreOwnRow(row, ownRow, hidesAnswer)
			}
		}
	case *apiv1.GetOwnBallotsResponse:
		withholdBallots(view, caller.MembershipIn(target), hides)
	case *apiv1.ListOwnAgreementsResponse:
		for _, agreement := range view.Agreements {
			withholdAnswer(target, agreement)
		}
	case *apiv1.HomeView:
		for _, entry := range slices.Concat(view.Waiting, view.News) {
			if group, _, _ := strings.Cut(entry.Id, ":"); entry.Agreement != nil {
				withholdAnswer(InitiativeRef{Workspace: entry.Workspace, Initiative: group}, entry.Agreement)
			}
		}
	case *apiv1.GetTutoringResponse:
		// Calls stay, because a member who needs her supporter must reach her, and the room sees them meet.
		if hides("tutor") {
			view.Tutor = ""
		}
		if caller.WithholdsSecrets(target) {
			view.ChosenBy = nil
		}
	case *apiv1.GetSignalsResponse:
		if !caller.WithholdsSecrets(target) {
			break
		}
		if r.Message.(*apiv1.GetSignalsRequest).Participant != r.Participant() {
			return decider.Refuse("gateway/for-oneself") // as if the other member had not chosen the caller
		}
		view.Signals = nil
	}

	return nil
}

// NeedsOwnRow reports whether WithholdSecrets needs the caller's unredacted row for a response.
func (r *Request) NeedsOwnRow(response proto.Message) bool {
	_, isGroup := response.(*apiv1.InitiativeView)
	return isGroup && r.sender.MissesSecrets(r.Target()) && !r.Reader().Facilitates
}

// restoreOwnRow adds to the row that other members read which questions the caller has answered, and the answers that
// the device may read. These include what another person recorded, because a member without a phone checks it by card.
func restoreOwnRow(row, own *apiv1.ParticipantView, hides func(source *apiv1.AnswerSource, parts ...string) bool) {
	row.SideSource, row.ConsentSources, row.OpenQuestions = own.SideSource, own.ConsentSources, own.OpenQuestions
	row.Name, row.MembershipEnd = own.Name, own.MembershipEnd

	showsSide := HasConsent(own.Consents, initiative.CapacityBesideName, true)
	if !showsSide && hides(own.SideSource, SideAnswer) {
		row.Withheld = append(row.Withheld, SideAnswer)
	} else {
		row.Constituency, row.EmployedByDepartment = own.Constituency, own.EmployedByDepartment
	}

	for _, consent := range own.Consents {
		isVisible := consent.Unasked || (consent.Consent == initiative.CapacityBesideName && showsSide)
		if isVisible || !hides(own.ConsentSources[consent.Consent], "consent", consent.Consent) {
			row.Consents = append(row.Consents, consent)
		} else {
			row.Withheld = append(row.Withheld, consent.Consent)
		}
	}
}

// withholdBallots leaves the ballots of closed votes, which the group reads, and those that a facilitator entered,
// which the voter must be able to check.
func withholdBallots(view *apiv1.GetOwnBallotsResponse, seat *apiv1.Membership, hides func(parts ...string) bool) {
	for _, lines := range view.Lines { // only open votes have lines
		for _, ballot := range view.Ballots {
			if ballot.Decision != lines.Decision {
				continue
			}

			kind := "ballot"
			if slices.ContainsFunc(lines.Advice, func(a *eventv1.AdviceGiven) bool { return a.Participant == ballot.Participant }) {
				kind = "advice"
			}
			isCast := ballot.Choice != eventv1.Choice_CHOICE_UNSPECIFIED || ballot.Selection != nil
			isOwn := ballot.CastAs != "" && ballot.CastAs == seat.GetSecond()
			isSecret := isCast && !isOwn && ballot.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED

			if isSecret && (seat.GetSecondWithheld() && ballot.CastAs != "" || hides(kind, ballot.Decision, ballot.Participant)) {
				ballot.Choice, ballot.Selection, ballot.Withheld = eventv1.Choice_CHOICE_UNSPECIFIED, nil, true
			}
			if seat.GetSecretsWithheld() || seat.GetSecondWithheld() {
				ballot.OtherChoice, ballot.OtherSelection = eventv1.Choice_CHOICE_UNSPECIFIED, nil
			}
		}
	}
}
