package people

import (
	"context"
	"database/sql"
	"errors"
	"net/mail"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/catalogue"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Invitations of organisations to a questionnaire, and reminders. The log has the organisations, this service only their
// addresses and codes, encrypted, until 30 days after the close. Like news, a message is marked as sent just before its
// last bytes leave.

// surveySchema of accounts.db. The table is created if it is missing.
const surveySchema = `
CREATE TABLE IF NOT EXISTS organisation (
	id            TEXT PRIMARY KEY, -- UUIDv7
	workspace     TEXT NOT NULL,
	questionnaire TEXT NOT NULL,
	respondent    TEXT NOT NULL,    -- # and a number
	address       BLOB,             -- sealed; NULL: the organisation wants no more messages
	code          BLOB NOT NULL,    -- sealed
	language      TEXT NOT NULL,
	sent          INTEGER NOT NULL, -- number of messages that were due when the last one left
	sent_at       INTEGER NOT NULL,
	wrong         INTEGER NOT NULL, -- 1: the mail server says that the address does not exist
	created       INTEGER NOT NULL,
	UNIQUE (workspace, questionnaire, respondent)
) STRICT, WITHOUT ROWID;
`

const (
	// addressesFor is how long after the close addresses are kept.
	addressesFor = 30 * 24 * time.Hour
	// longestSurvey is after how long addresses are deleted in any case.
	longestSurvey = questionnaire.OpenFor + addressesFor
	// minReminderInterval is the shortest time between two messages to an organisation that was added later.
	minReminderInterval = 7 * 24 * time.Hour
)

// organisation is a row of the table, decrypted.
type organisation struct {
	id, workspace, questionnaire, respondent, address, code, language string
	sent                                                              int
	sentAt                                                            time.Time
	wrong                                                             bool
}

// inviteOrganisations stores addresses and returns what became of the messages.
//
// Refusals: account/mail-malformed, account/news-unavailable.
func (n *news) inviteOrganisations(
	ctx context.Context, q *peoplev1.InviteOrganisationsRequest,
) (*peoplev1.InviteOrganisationsResponse, error) {
	if !isID(q.Workspace) || !isID(q.Questionnaire) {
		return nil, decider.Refuse("people/request-unreadable")
	}

	if len(q.Addresses) > 0 {
		if err := n.storeAddresses(ctx, q); err != nil {
			return nil, err
		}
		n.nudgeSurveys()
	}

	resp := &peoplev1.InviteOrganisationsResponse{Mail: n.mail != nil}
	all, err := n.organisations(ctx, `workspace = ? AND questionnaire = ?`, q.Workspace, q.Questionnaire)
	for _, o := range all {
		resp.Organisations = append(resp.Organisations, &peoplev1.OrganisationMail{
			Respondent: o.respondent, Address: o.address, Sent: uint32(o.sent), Wrong: o.wrong,
		})
	}

	return resp, err
}

func (n *news) storeAddresses(ctx context.Context, q *peoplev1.InviteOrganisationsRequest) error {
	if n.mail == nil {
		return decider.Refuse("account/news-unavailable")
	}

	language := q.Language
	if !isLanguage(language) {
		language = catalogue.Italian
	}

	known, err := n.organisations(ctx, `workspace = ? AND questionnaire = ?`, q.Workspace, q.Questionnaire)
	if err != nil {
		return err
	}

	type row struct {
		id, respondent string
		address, code  []byte
	}
	var rows []row

	for _, a := range q.Addresses {
		if slices.ContainsFunc(known, func(o organisation) bool { // the same form, sent again
			return o.respondent == a.Respondent && o.address == a.Address && o.code == a.Code
		}) {
			continue
		}

		is, err := mail.ParseAddress(a.Address)
		if err != nil || is.Address != a.Address || len(a.Address) > maxMailBytes || a.Code == "" ||
			!questionnaire.IsOutside(a.Respondent) {
			return decider.Refuse("account/mail-malformed")
		}

		r := row{id: uuid.Must(uuid.NewV7()).String(), respondent: a.Respondent}
		if r.address, err = n.a.encrypt(q.Questionnaire, "address "+a.Respondent, a.Address); err != nil {
			return err
		}
		if r.code, err = n.a.encrypt(q.Questionnaire, "code "+a.Respondent, a.Code); err != nil {
			return err
		}

		rows = append(rows, r)
	}

	return n.a.db.Write(ctx, func(tx *sql.Tx) error {
		for _, r := range rows {
			// A corrected address gets the invitation again.
			if _, err := tx.Exec(`INSERT INTO organisation
				(id, workspace, questionnaire, respondent, address, code, language, sent, sent_at, wrong, created)
				VALUES (?, ?, ?, ?, ?, ?, ?, 0, 0, 0, ?)
				ON CONFLICT (workspace, questionnaire, respondent) DO UPDATE SET address = excluded.address,
				code = excluded.code, language = excluded.language, sent = 0, sent_at = 0, wrong = 0`,
				r.id, q.Workspace, q.Questionnaire, r.respondent, r.address, r.code, language, n.a.now().Unix(),
			); err != nil {
				return err
			}
		}

		return nil
	})
}

// organisations returns the organisations that a condition selects.
func (n *news) organisations(ctx context.Context, where string, args ...any) (all []organisation, err error) {
	err = each(ctx, n.a.db.Read(), func(rows *sql.Rows) error {
		var o organisation
		var address, code []byte
		var sentAt int64
		err := rows.Scan(
			&o.id, &o.workspace, &o.questionnaire, &o.respondent, &address, &code, &o.language, &o.sent, &sentAt, &o.wrong,
		)
		o.sentAt = time.Unix(sentAt, 0)

		if err == nil && address != nil {
			o.address, err = n.a.decrypt(o.questionnaire, "address "+o.respondent, address)
		}
		if err == nil {
			o.code, err = n.a.decrypt(o.questionnaire, "code "+o.respondent, code)
		}

		all = append(all, o)
		return err
	}, `SELECT id, workspace, questionnaire, respondent, address, code, language, sent, sent_at, wrong FROM organisation
		WHERE `+where+` ORDER BY workspace, questionnaire, id`, args...)

	return all, err
}

func (n *news) forgetOrganisations(ctx context.Context, where string, args ...any) error {
	return n.a.db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec(`DELETE FROM organisation WHERE `+where, args...)
		return err
	})
}

// sendSurveys sends invitations and reminders, and deletes the addresses of questionnaires that are over.
func (n *news) sendSurveys(ctx context.Context) error {
	now := n.a.now()
	if err := n.forgetOrganisations(ctx, `created < ?`, now.Add(-longestSurvey).Unix()); err != nil {
		return err
	}

	all, err := n.organisations(ctx, `1`)
	if err != nil {
		return err
	}

	channels := make([]channel, len(all))
	for i, o := range all {
		channels[i].id = o.id
	}

	n.surveys.retainFailures(channels)
	var failed error
	for len(all) > 0 && ctx.Err() == nil {
		first, count := all[0], 1
		for count < len(all) && all[count].workspace == first.workspace && all[count].questionnaire == first.questionnaire {
			count++
		}
		failed = errors.Join(failed, n.sendSurvey(ctx, all[:count], now))
		all = all[count:]
	}

	return failed
}

// sendSurvey sends the messages of one questionnaire.
func (n *news) sendSurvey(ctx context.Context, all []organisation, now time.Time) error {
	ws, id := all[0].workspace, all[0].questionnaire
	found := &apiv1.ListQuestionnairesResponse{}

	request := bus.WithCorrelation(ctx, uuid.Must(uuid.NewV7()).String())
	if err := bus.Request(request, n.nc, "query.list_questionnaires", &apiv1.ListQuestionnairesRequest{
		Workspace: ws, Questionnaire: id,
	}, found); err != nil {
		return err
	}

	q := found.Questionnaires[0]
	if q.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
		cancelled := q.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CANCELLED
		if cancelled || now.After(q.ClosesAt.AsTime().Add(addressesFor)) {
			return n.forgetOrganisations(ctx, `workspace = ? AND questionnaire = ?`, ws, id)
		}
		return nil
	}

	if n.mail == nil {
		return nil
	}

	due := 1
	for _, at := range questionnaire.Reminders(q.OpenedAt.AsTime(), q.ClosesAt.AsTime()) {
		if !at.After(now) {
			due++
		}
	}

	recipients := map[string]*apiv1.RecipientView{}
	for _, r := range q.Recipients {
		recipients[r.Respondent] = r
	}

	var failed error
	for _, o := range all {
		r := recipients[o.respondent]
		waits := o.sent < due && o.address != "" && !o.wrong && n.surveys.due(o.id, time.Now())
		if !waits || r == nil || r.Answered || !r.HasCode || ctx.Err() != nil {
			continue
		}
		if o.sent > 0 && now.Sub(o.sentAt) < minReminderInterval {
			continue
		}
		failed = errors.Join(failed, n.sendInvitation(ctx, o, n.invitation(o, q, r.Organisation), due, now))
	}

	return failed
}

// sendInvitation sends one message. due is the number of messages that were due by now.
func (n *news) sendInvitation(ctx context.Context, o organisation, m message, due int, now time.Time) error {
	note := func(sent int, at time.Time, wrong bool) error {
		return n.a.db.Write(context.WithoutCancel(ctx), func(tx *sql.Tx) error {
			_, err := tx.Exec(
				`UPDATE organisation SET sent = ?, sent_at = ?, wrong = ? WHERE id = ?`, sent, at.Unix(), wrong, o.id,
			)
			return err
		})
	}

	became, err := n.mail.send(ctx, o.address, m, func() error { return note(due, now, false) })
	n.surveys.note(channel{id: o.id}, became, err, time.Now())

	switch became {
	case sent:
		if err != nil {
			n.log.Warn("people: it is not known whether an invitation arrived; it is not sent again", "error", err)
		}
		return nil
	case refused:
		n.log.Warn("people: the address of an organisation does not exist", "questionnaire", o.questionnaire)
		return note(o.sent, o.sentAt, true)
	}

	return errors.Join(err, note(o.sent, o.sentAt, false))
}

// invitation returns the message to an organisation. Unlike news it names the topic, because the recipient does not
// expect it.
func (n *news) invitation(o organisation, q *apiv1.QuestionnaireView, name string) message {
	say := func(key string, pairs ...string) string { return sentence(o.language, key, pairs...) }
	kind, code := "survey/invitation", groupByFour(o.code)
	if o.sent > 0 {
		kind = "survey/reminder"
	}

	address := n.base + "/rispondi"
	if o.language == catalogue.English {
		address = n.base + "/answer"
	}

	stop := n.base + "/news/" + n.token(o.id)
	return message{title: say(kind+"-title", "title", q.Title), stop: stop, text: strings.Join([]string{
		say("survey/hello", "name", name), say(kind, "title", q.Title, "day", day(o.language, q.ClosesAt.AsTime())),
		// The part after # never reaches the server, so no log contains the code.
		address + "?lang=" + o.language + "#" + o.code,
		say("survey/code", "address", strings.TrimPrefix(address, "https://"), "code", code), say("survey/later"),
		say("survey/stop"), stop + "?lang=" + o.language, "",
	}, "\n\n")}
}

// groupByFour writes a code as people read it aloud.
func groupByFour(code string) string {
	if len(code) != 8 {
		return code
	}
	return code[:4] + " " + code[4:]
}

// organisationLink handles the link that ends the messages to an organisation.
func (n *news) organisationLink(ctx context.Context, id string, stop bool) (known bool, err error) {
	if stop {
		if err := n.a.db.Write(ctx, func(tx *sql.Tx) error {
			_, err := tx.Exec(`UPDATE organisation SET address = NULL WHERE id = ?`, id)
			return err
		}); err != nil {
			return false, err
		}
	}

	err = n.a.db.Read().QueryRowContext(
		ctx, `SELECT EXISTS (SELECT 1 FROM organisation WHERE id = ? AND address IS NOT NULL)`, id,
	).Scan(&known)

	return known, err
}
