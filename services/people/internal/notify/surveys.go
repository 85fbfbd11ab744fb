package notify

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

const (
	// addressRetention is how long organisations' e-mail addresses are kept after their questionnaire closes.
	addressRetention = 30 * 24 * time.Hour
	// maxAddressAge is the age at which an organisation's address is deleted, whatever the state of its questionnaire.
	maxAddressAge = questionnaire.OpenFor + addressRetention
	// minReminderInterval is the minimum time between a message to an organisation and the next scheduled reminder. It
	// matters for an organisation that was invited shortly before a reminder is due.
	minReminderInterval = 7 * 24 * time.Hour
)

// whereSurvey selects the organisations of a workspace and a questionnaire.
const whereSurvey = `workspace = ? AND questionnaire = ?`

// SurveyMailer e-mails the invitations and reminders of a questionnaire to outside organisations. It stores their
// addresses and access codes, encrypted, until 30 days after the questionnaire closes.
type SurveyMailer struct {
	Wake Signal

	db          *accountdb.DB
	mail        *Mail // nil if e-mail is disabled
	mailBuilder messageBuilder
	// addresses is held while an address is replaced, and while the result of an attempt is stored for one.
	addresses sync.Mutex
}

// organisation is an invited organisation with its delivery state. It is a decrypted row of the table "organisation".
type organisation struct {
	id, workspace, questionnaire, respondent string
	// address is empty if the organisation has unsubscribed.
	address string
	// code is the access code for answering. language is the language of the e-mails.
	code, language string
	// sentCount is the number of e-mails (the invitation and reminders) that were sent or skipped. It is 0 until the
	// organisation has been invited.
	sentCount int
	// sentAt is when the last e-mail was sent, in Unix seconds.
	sentAt int64
	// addressUnknown is set once the queue has given the address up.
	addressUnknown bool
}

// queueKey includes the address, so that a corrected one starts without the failures of the wrong one.
func (o organisation) queueKey() string { return o.id + " " + o.address }

func (s *SurveyMailer) readOrganisations(ctx context.Context, where string, args ...any) ([]organisation, error) {
	query := s.db.Read(ctx).Query(`
		SELECT id, workspace, questionnaire, respondent, address, code, language, sent, sent_at, wrong
		FROM organisation WHERE `+where+` ORDER BY workspace, questionnaire, id`, args...)

	return query.Values(func(row *sql.Rows, o *organisation) error {
		var encryptedAddress, encryptedCode []byte
		err := row.Scan(&o.id, &o.workspace, &o.questionnaire, &o.respondent, &encryptedAddress, &encryptedCode,
			&o.language, &o.sentCount, &o.sentAt, &o.addressUnknown)
		if err == nil && encryptedAddress != nil {
			field := accountdb.FieldOrganisationAddress + o.respondent
			o.address, err = s.db.Decrypt(o.questionnaire, field, encryptedAddress)
		}
		if err == nil {
			o.code, err = s.db.Decrypt(o.questionnaire, accountdb.FieldOrganisationCode+o.respondent, encryptedCode)
		}
		return err
	})
}

// invite stores the e-mail addresses of organisations to invite to a questionnaire. It returns the delivery status for
// each organisation, in which Wrong means that the address does not exist.
//
// It fails with account/mail-malformed for an invalid address, and with account/news-unavailable without a mail server.
func (s *SurveyMailer) invite(
	ctx context.Context, req *peoplev1.InviteOrganisationsRequest,
) (*peoplev1.InviteOrganisationsResponse, error) {
	if !valid.ID(req.Workspace) || !valid.ID(req.Questionnaire) {
		return nil, valid.ErrMalformed
	}

	if len(req.Addresses) > 0 {
		if err := s.storeAddresses(ctx, req); err != nil {
			return nil, err
		}
		s.Wake.send()
	}

	resp := &peoplev1.InviteOrganisationsResponse{Mail: s.mail != nil}
	organisations, err := s.readOrganisations(ctx, whereSurvey, req.Workspace, req.Questionnaire)
	for _, o := range organisations {
		// The first reply already shows, so that the facilitator can correct a typo at once.
		isWrong := o.addressUnknown || (s.mail != nil && s.mail.queue.isRecipientUnknown(o.queueKey()))
		resp.Organisations = append(resp.Organisations, &peoplev1.OrganisationMail{
			Respondent: o.respondent, Address: o.address, Sent: uint32(o.sentCount), Wrong: isWrong,
		})
	}

	return resp, err
}

func (s *SurveyMailer) storeAddresses(ctx context.Context, req *peoplev1.InviteOrganisationsRequest) error {
	if s.mail == nil {
		return decider.Refuse("account/news-unavailable")
	}

	s.addresses.Lock()
	defer s.addresses.Unlock()
	stored, err := s.readOrganisations(ctx, whereSurvey, req.Workspace, req.Questionnaire)
	if err != nil {
		return err
	}

	return s.db.Write(ctx, func(tx accountdb.Conn) error {
		for _, entry := range req.Addresses {
			isUnchanged := func(o organisation) bool {
				return o.respondent == entry.Respondent && o.address == entry.Address && o.code == entry.Code
			}
			if slices.ContainsFunc(stored, isUnchanged) { // for example, the form was submitted twice
				continue
			}
			if err := s.storeAddress(tx, req, entry); err != nil {
				return err
			}
		}
		return nil
	})
}

// storeAddress resets the delivery state, including the flag "wrong" for a nonexistent address, so that the invitation
// is sent again. Any invalid entry causes account/mail-malformed, also an entry for a member of the group.
func (s *SurveyMailer) storeAddress(
	tx accountdb.Conn, req *peoplev1.InviteOrganisationsRequest, entry *peoplev1.OrganisationAddress,
) error {
	if !isMailAddress(entry.Address) || entry.Code == "" || !questionnaire.IsOutside(entry.Respondent) {
		return decider.Refuse("account/mail-malformed")
	}

	address, err := s.db.Encrypt(req.Questionnaire, accountdb.FieldOrganisationAddress+entry.Respondent, entry.Address)
	if err != nil {
		return err
	}
	code, err := s.db.Encrypt(req.Questionnaire, accountdb.FieldOrganisationCode+entry.Respondent, entry.Code)
	if err != nil {
		return err
	}

	return tx.Exec(`INSERT INTO organisation
		(id, workspace, questionnaire, respondent, address, code, language, sent, sent_at, wrong, created)
		VALUES (?, ?, ?, ?, ?, ?, ?, 0, 0, 0, ?)
		ON CONFLICT (workspace, questionnaire, respondent) DO UPDATE SET address = excluded.address,
			code = excluded.code, language = excluded.language, sent = 0, sent_at = 0, wrong = 0`,
		accountdb.NewID(), req.Workspace, req.Questionnaire, entry.Respondent, address, code,
		languageOrItalian(req.Language), s.db.Now().Unix())
}

func (s *SurveyMailer) checkOrEndSubscription(ctx context.Context, id string, stop bool) (subscribed bool, err error) {
	if stop {
		return false, s.db.Exec(ctx, `UPDATE organisation SET address = NULL WHERE id = ?`, id)
	}
	return s.db.Read(ctx).Query(`SELECT 1 FROM organisation WHERE id = ? AND address IS NOT NULL`, id).Exists()
}

// Send sends the due invitations and reminders. It also deletes organisations' addresses, so it must run even without a
// mail server. An address is deleted at maxAddressAge, or earlier by sendSurvey when its questionnaire is over.
func (s *SurveyMailer) Send(ctx context.Context) error {
	now := s.db.Now()
	if err := s.db.Exec(ctx, `DELETE FROM organisation WHERE created < ?`, now.Add(-maxAddressAge).Unix()); err != nil {
		return err
	}
	organisations, err := s.readOrganisations(ctx, `TRUE`)
	if err != nil {
		return err
	}

	type surveyID struct{ workspace, questionnaire string }
	bySurvey := map[surveyID][]organisation{}
	for _, o := range organisations {
		id := surveyID{o.workspace, o.questionnaire}
		bySurvey[id] = append(bySurvey[id], o)
	}

	var sendErrs error
	for _, organisations := range bySurvey {
		if ctx.Err() == nil {
			sendErrs = errors.Join(sendErrs, s.sendSurvey(ctx, organisations, now))
		}
	}

	return sendErrs
}

// sendSurvey sends the due invitations and reminders to organisations, which must all belong to one questionnaire. If
// the questionnaire was cancelled, or closed more than addressRetention ago, it deletes their addresses instead.
func (s *SurveyMailer) sendSurvey(ctx context.Context, organisations []organisation, now time.Time) error {
	req := &apiv1.ListQuestionnairesRequest{
		Workspace: organisations[0].workspace, Questionnaire: organisations[0].questionnaire,
	}
	resp, err := callViews(ctx, s.db, query.ListQuestionnaires, req)
	if err != nil {
		return err
	}
	if len(resp.Questionnaires) == 0 {
		return fmt.Errorf("people: send invitations: questionnaire %s not found in the read model", req.Questionnaire)
	}

	survey := resp.Questionnaires[0]
	isOpen := survey.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	isCancelled := survey.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED
	if isCancelled || (!isOpen && now.After(survey.ClosesAt.AsTime().Add(addressRetention))) {
		return s.db.Exec(ctx, `DELETE FROM organisation WHERE `+whereSurvey, req.Workspace, req.Questionnaire)
	}
	if !isOpen || s.mail == nil {
		return nil
	}

	due := dueMessages(survey, now)
	recipientsByID := map[string]*apiv1.RecipientView{}
	for _, recipient := range survey.Recipients {
		recipientsByID[recipient.Respondent] = recipient
	}

	var sendErrs error
	for _, to := range organisations {
		recipient := recipientsByID[to.respondent]
		canAnswer := recipient.GetHasCode() && !recipient.Answered
		if !canAnswer || !to.needsMessage(due, now) {
			continue
		}
		if s.mail.queue.remainingPause(to.queueKey()) == 0 && ctx.Err() == nil {
			content := s.mailBuilder.surveyMessage(to, recipient, survey)
			sendErrs = errors.Join(sendErrs, s.deliver(ctx, to, content, due.count, now))
		}
	}

	return sendErrs
}

// messagesDue summarizes which e-mails of a questionnaire have become due so far.
type messagesDue struct {
	// count is the number of due e-mails: the invitation plus the reminders.
	count int
	// lastReminder is when the latest reminder became due, or zero.
	lastReminder time.Time
	// lastUrgentReminder is when the latest urgent reminder became due, or zero. A reminder is urgent if a facilitator
	// requested it, or if it is the only reminder of a short questionnaire.
	lastUrgentReminder time.Time
}

func dueMessages(survey *apiv1.QuestionnaireView, now time.Time) messagesDue {
	opened, closes := survey.OpenedAt.AsTime(), survey.ClosesAt.AsTime()
	manualReminders := asTimes(survey.RemindedAt)
	isShortSurvey := closes.Sub(opened) <= questionnaire.ReminderInterval

	dueEmails := messagesDue{count: 1} // start at 1, because the invitation is always due
	for _, reminder := range questionnaire.AllReminders(opened, closes, manualReminders) {
		if reminder.After(now) {
			break
		}
		dueEmails.count++
		dueEmails.lastReminder = reminder
		// A reminder is urgent if it is the only one of a short questionnaire, or if a facilitator requested it.
		if isShortSurvey || slices.ContainsFunc(manualReminders, reminder.Equal) {
			dueEmails.lastUrgentReminder = reminder
		}
	}

	return dueEmails
}

func (o organisation) needsMessage(due messagesDue, now time.Time) bool {
	switch {
	case o.address == "" || o.addressUnknown:
		return false
	case o.sentCount == 0, o.sentAt < due.lastUrgentReminder.Unix(): // not invited yet, or an urgent reminder is due
		return true
	}

	hasUnsentReminder := o.sentAt < due.lastReminder.Unix()
	// An ordinary reminder waits until minReminderInterval after the previous e-mail.
	return hasUnsentReminder && now.Sub(time.Unix(o.sentAt, 0)) >= minReminderInterval
}

// deliver sends an invitation or a reminder to an organisation, and stores the result. dueCount is the number of
// e-mails that have become due so far. They all count as sent, so that missed reminders are not sent later.
func (s *SurveyMailer) deliver(
	ctx context.Context, to organisation, content message, dueCount int, now time.Time,
) error {
	saveDeliveryStatus := func(sent int, sentAt int64, addressUnknown bool) error {
		s.addresses.Lock()
		defer s.addresses.Unlock()

		ctx := context.WithoutCancel(ctx)
		stored, err := s.readOrganisations(ctx, `id = ?`, to.id)
		if err != nil || len(stored) == 0 || stored[0].address != to.address || stored[0].code != to.code {
			return err // an address that was corrected meanwhile still needs its own invitation
		}
		return s.db.Exec(ctx,
			`UPDATE organisation SET sent = ?, sent_at = ?, wrong = ? WHERE id = ?`, sent, sentAt, addressUnknown, to.id)
	}
	markSent := func() error { return saveDeliveryStatus(dueCount, now.Unix(), false /* addressUnknown */) }
	// undoMarkSent restores the e-mail count and the time of sending from before this attempt.
	undoMarkSent := func(addressUnknown bool) error {
		return saveDeliveryStatus(to.sentCount, to.sentAt, addressUnknown)
	}

	result, err := s.mail.queue.attempt(to.queueKey(), to.address, func() (outcome, error) {
		return s.mail.send(ctx, to.address, content, markSent)
	})

	switch result {
	case sentOrUnknown:
		if err != nil {
			s.db.Log.Warn("people: a questionnaire e-mail may not have been delivered; it will not be sent again",
				"error", err)
		}
		return nil
	case recipientUnknown:
		s.db.Log.Warn("people: the mail server rejected the recipient of a questionnaire invitation",
			"questionnaire", to.questionnaire)
		return undoMarkSent(true)
	default:
		return errors.Join(err, undoMarkSent(false))
	}
}
