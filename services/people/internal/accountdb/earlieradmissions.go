package accountdb

import (
	"database/sql"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// earlierAdmission is a card or a confirmation that a version without the table admission stored.
type earlierAdmission struct {
	account, holder string
	how             apiv1.Returned
	by              sql.NullString
	created         int64
	isKnown         bool
}

// convertEarlierAdmissions runs once, so that a limit which the member has lifted does not return.
func (c Conn) convertEarlierAdmissions() error {
	if isFirstRun, err := c.Change(`INSERT OR IGNORE INTO converted (name) VALUES ('admissions')`); err != nil || !isFirstRun {
		return err
	}

	query := c.Query(`SELECT account, ?1, ?2, printed_by, created, 0 FROM card
		UNION ALL SELECT account, ?3 || device, how, NULL, created, known
		FROM returned JOIN device_person USING (device, account) WHERE how = ?4 ORDER BY 5`,
		string(HolderCard), apiv1.Returned_RETURNED_BY_CARD, devicePrefix, apiv1.Returned_RETURNED_CONFIRMED)
	admissions, err := query.Values(func(row *sql.Rows, a *earlierAdmission) error {
		return row.Scan(&a.account, &a.holder, &a.how, &a.by, &a.created, &a.isKnown)
	})
	if err != nil {
		return err
	}

	// Each step depends on which devices the steps before it have limited.
	for _, statements := range [][]string{convertAdmission, convertDescendants, convertLaterGroups} {
		for i := range admissions {
			if err := c.convert(&admissions[i], statements); err != nil {
				return err
			}
		}
	}

	return c.Exec(`INSERT OR IGNORE INTO merge_notice (workspace, initiative, participant, id, merged_by)
		SELECT workspace, initiative, participant, participant, '' FROM merged WHERE NOT known`)
}

func (c Conn) convert(a *earlierAdmission, statements []string) error {
	// The ids sort before those of later admissions.
	id := "0 " + a.account + " " + a.holder
	for _, statement := range statements {
		err := c.Exec(`WITH old (id, account, holder, how, admitted_by, created, known, card, words, icon)
			AS (VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)) `+statement,
			id, a.account, a.holder, a.how, a.by, a.created, a.isKnown,
			apiv1.Returned_RETURNED_BY_CARD, apiv1.Returned_RETURNED_BY_WORDS, apiv1.Returned_RETURNED_BY_ICON)
		if err != nil {
			return err
		}
	}
	return nil
}

// Earlier versions did not store the group. An admission gets the memberships of its time, all of which the facilitator
// had to lead.
var convertAdmission = []string{
	`INSERT INTO admission (id, account, how, admitted_by, everywhere, created)
		SELECT old.id, old.account, how, admitted_by, administers AND how <> card, old.created
		FROM old JOIN account ON account.id = old.account`,
	`INSERT INTO admission_place (admission, workspace, initiative, may)
		SELECT id, workspace, initiative, may FROM old JOIN membership USING (account)
		WHERE membership.created <= old.created`,
	`INSERT INTO admitted (account, holder, admission) SELECT account, holder, id FROM old`,
	`INSERT INTO admitted (account, holder, admission)
		SELECT account, '` + devicePrefix + `' || device, id FROM old JOIN returned USING (account, how) WHERE how = card`,
	`INSERT INTO dismissed (account, notice, device) SELECT account, id, '' FROM old WHERE known`,
}

// hasEarlierOwnDevice is an SQL condition on old: a device of the account could have made the later words and icons.
const hasEarlierOwnDevice = `EXISTS (SELECT 1 FROM device_person LEFT JOIN returned USING (device, account)
	WHERE device_person.account = old.account AND NOT ` + isAdmittedDevice + `
		AND (returned.how IS NULL OR returned.how NOT IN (old.words, old.icon) OR returned.created < old.created))`

// Earlier versions did not store which device made words or an icon. It is certain only if the person had no other.
var convertDescendants = []string{
	`INSERT OR IGNORE INTO admitted (account, holder, admission)
		SELECT account, '` + string(HolderWords) + `', id FROM old JOIN way_back USING (account)
		WHERE how <> card AND way_back.created >= old.created AND NOT ` + hasEarlierOwnDevice,
	`INSERT OR IGNORE INTO admitted (account, holder, admission)
		SELECT account, '` + devicePrefix + `' || later.device, id FROM old JOIN returned AS later USING (account)
		WHERE old.how <> card AND later.created >= old.created AND NOT ` + hasEarlierOwnDevice + `
			AND (later.how = icon OR later.how = words AND EXISTS (SELECT 1 FROM way_back
				WHERE way_back.account = old.account AND way_back.created BETWEEN old.created AND later.created))`,
}

// A person without a device of their own joined later groups on an admitted one. Their devices keep these groups, by a
// second admission that the words of a card do not get.
var convertLaterGroups = []string{
	`INSERT INTO admission (id, account, how, admitted_by, everywhere, created)
		SELECT id || ' later', account, how, admitted_by, 0, created FROM old
		WHERE EXISTS (SELECT 1 FROM membership WHERE account = old.account AND created > old.created)
			AND NOT EXISTS (SELECT 1 FROM device_person WHERE account = old.account AND NOT ` + isAdmittedDevice + `)`,
	`INSERT INTO admission_place (admission, workspace, initiative, may)
		SELECT admission.id, workspace, initiative, may
		FROM old JOIN admission ON admission.id = old.id || ' later' JOIN membership ON membership.account = old.account
		WHERE membership.created > old.created`,
	`INSERT INTO admitted (account, holder, admission)
		SELECT old.account, admitted.holder, admission.id
		FROM old JOIN admission ON admission.id = old.id || ' later' JOIN admitted ON admitted.admission = old.id
		WHERE admitted.holder <> '` + string(HolderCard) + `'`,
	`INSERT INTO dismissed (account, notice, device)
		SELECT old.account, admission.id, '' FROM old JOIN admission ON admission.id = old.id || ' later'`,
}
