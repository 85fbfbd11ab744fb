package accountdb

import (
	"database/sql"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// An admission is a card or a confirmation: one person's word that a device is another's. That person could hold the
// device herself, so it gets only the admission's Scope, and so does everything that it creates.
//
//	card, confirmation ──► device ──► words, icon, passkey, login, address for notices ──► further devices
//
// Only the member lifts the limit, by approving the device on one of her own, or by signing in on it with her own words.

// operatorWait is how long a device that the operator confirmed reads no secrets. It leaves the member as much time to
// object as an erasure does.
const operatorWait = 7 * 24 * time.Hour

// Holder is something that acts for an account, or signs a device in to it.
type Holder string

const (
	HolderCard         Holder = "card"
	HolderConfirmation Holder = "confirmation"
	HolderWords        Holder = "words"
	// HolderPasskeys stands for all passkeys of an account, because adding one requires the first.
	HolderPasskeys Holder = "passkeys"
	HolderLogin    Holder = "login"

	devicePrefix, channelPrefix = "device ", "channel "
)

// DeviceHolder returns the Holder of a device.
func DeviceHolder(id string) Holder { return Holder(devicePrefix + id) }

// ChannelHolder returns the Holder of an address for notices.
func ChannelHolder(id string) Holder { return Holder(channelPrefix + id) }

// Device returns the id of a holder that is a device.
func (h Holder) Device() (id string, ok bool) { return strings.CutPrefix(string(h), devicePrefix) }

// Channel returns the id of a holder that is an address for notices.
func (h Holder) Channel() (id string, ok bool) { return strings.CutPrefix(string(h), channelPrefix) }

type scopeKey struct{ workspace, initiative string }

// Scope is the part of an account that a Holder has. The zero value is all of it.
type Scope struct {
	// admissions has the oldest first.
	admissions []string
	everywhere bool
	maxGrants  map[scopeKey]apiv1.Grant
}

// IsAdmitted reports whether the holder descends from an admission.
func (s Scope) IsAdmitted() bool { return len(s.admissions) > 0 }

// HasAllRights reports whether the holder has all groups and rights of the account.
func (s Scope) HasAllRights() bool { return !s.IsAdmitted() || s.everywhere }

// Admission returns the id of the holder's first admission, or "".
func (s Scope) Admission() string {
	if !s.IsAdmitted() {
		return ""
	}
	return s.admissions[0]
}

// DescendsFrom reports whether the holder has an admission.
func (s Scope) DescendsFrom(admission string) bool { return slices.Contains(s.admissions, admission) }

// Covers reports whether the holder has a group, or with an empty initiative the right in a whole workspace.
func (s Scope) Covers(workspace, initiative string) bool {
	_, isListed := s.maxGrants[scopeKey{workspace, initiative}]
	return isListed || s.HasAllRights()
}

// Restrict reduces an account's memberships to what the holder has. It changes them in place.
func (s Scope) Restrict(memberships []*apiv1.Membership) []*apiv1.Membership {
	memberships = slices.DeleteFunc(memberships, func(m *apiv1.Membership) bool {
		return !s.Covers(m.Workspace, m.Initiative)
	})

	for _, m := range memberships {
		m.SecretsWithheld = m.SecretsWithheld || s.IsAdmitted() && m.Participant != ""
		if !s.HasAllRights() {
			m.Grant = min(m.Grant, s.maxGrants[scopeKey{m.Workspace, m.Initiative}])
		}
	}

	return memberships
}

// Scope returns the part of an account that a holder has.
func (c Conn) Scope(account string, holder Holder) (Scope, error) {
	scope, hasWaited := Scope{maxGrants: map[scopeKey]apiv1.Grant{}}, false
	err := c.Query(`SELECT id, everywhere, created < ?, coalesce(workspace, ''), coalesce(initiative, ''), coalesce(may, 0)
		FROM admitted JOIN admission ON id = admitted.admission LEFT JOIN admission_place ON admission_place.admission = id
		WHERE admitted.account = ? AND holder = ? ORDER BY created, id`, c.db.Ago(operatorWait), account, string(holder)).
		Each(func(row *sql.Rows) error {
			var id string
			var everywhere, isOld bool
			var key scopeKey
			var grant apiv1.Grant
			if err := row.Scan(&id, &everywhere, &isOld, &key.workspace, &key.initiative, &grant); err != nil {
				return err
			}

			scope.admissions = append(scope.admissions, id)
			scope.everywhere = scope.everywhere || everywhere || key == scopeKey{} && grant > 0
			scope.maxGrants[key] = max(scope.maxGrants[key], grant)
			hasWaited = hasWaited || everywhere && isOld
			return nil
		})

	if hasWaited {
		return Scope{}, err
	}
	return scope, err
}

// AddAdmissions sets the field Admission of an account's devices.
func (c Conn) AddAdmissions(account string, devices []*apiv1.Device) error {
	for _, device := range devices {
		scope, err := c.Scope(account, DeviceHolder(device.Id))
		if err != nil {
			return err
		}
		device.Admission = scope.Admission()
	}
	return nil
}

// Admit stores that the account by, or the operator if it is empty, lets a card or a confirmed device into member's
// seat. The operator's confirmation covers all groups, because it is the only way back for an administrator.
func (c Conn) Admit(holder Holder, member Membership, by string) error {
	id, how := NewID(), apiv1.Returned_RETURNED_CONFIRMED
	if holder == HolderCard {
		how = apiv1.Returned_RETURNED_BY_CARD
	}

	err := c.Exec(`INSERT INTO admission (id, account, how, admitted_by, everywhere, created) VALUES (?, ?, ?, ?, ?, ?)`,
		id, member.Account, how, by, by == "" && holder == HolderConfirmation, c.db.Now().Unix())
	if err != nil {
		return err
	}

	member.Grant = min(max(member.Grant, apiv1.Grant_GRANT_TAKE_PART), apiv1.Grant_GRANT_FACILITATE)
	if err := c.widenAdmission(id, member); err != nil {
		return err
	}
	if err := c.Lift(member.Account, holder); err != nil {
		return err
	}

	return c.Exec(`INSERT INTO admitted (account, holder, admission) VALUES (?, ?, ?)`, member.Account, string(holder), id)
}

func (c Conn) widenAdmission(id string, to Membership) error {
	return c.Exec(`INSERT INTO admission_place (admission, workspace, initiative, may) VALUES (?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET may = max(may, excluded.may)`, id, to.Workspace, to.Initiative, to.Grant)
}

// Lift gives a holder the whole account.
func (c Conn) Lift(account string, holder Holder) error {
	return c.Exec(`DELETE FROM admitted WHERE account = ? AND holder = ?`, account, string(holder))
}

// Inherit gives a new holder the scope of the one that created it.
func (c Conn) Inherit(account string, from, to Holder) error {
	if err := c.Lift(account, to); err != nil {
		return err
	}
	return c.AddScope(account, from, to)
}

// AddScope adds the admissions of one holder to another.
func (c Conn) AddScope(account string, from, to Holder) error {
	return c.Exec(`INSERT OR IGNORE INTO admitted (account, holder, admission)
		SELECT account, ?, admission FROM admitted WHERE account = ? AND holder = ?`, string(to), account, string(from))
}

// WidenScope gives a device a grant that it brought itself, such as an invitation's. member is the account's membership
// before that. It fails with account/admitted-elsewhere for a seat that the person already has outside the scope, and
// with account/card-words if the facilitator's copy of a card would gain the grant too. A member without a workspace
// stands for the whole installation, which gives all rights but no secrets.
func (c Conn) WidenScope(device string, member Membership, grant apiv1.Grant) error {
	holder := DeviceHolder(device)
	scope, err := c.Scope(member.Account, holder)
	switch {
	case err != nil || scope.HasAllRights() || scope.maxGrants[scopeKey{member.Workspace, member.Initiative}] >= grant:
		return err
	case member.Participant != "" && !scope.Covers(member.Workspace, member.Initiative):
		return decider.Refuse("account/admitted-elsewhere")
	}

	card, err := c.Scope(member.Account, HolderCard)
	if err != nil {
		return err
	}
	admissions := slices.DeleteFunc(scope.admissions, card.DescendsFrom)
	if len(admissions) == 0 {
		return decider.Refuse("account/card-words")
	}

	member.Grant = grant
	return c.widenAdmission(admissions[0], member)
}

// PassOnGrant gives a new grant to the latest admission into member's group, if the person has no device of their own
// on which to use it.
func (c Conn) PassOnGrant(member Membership) error {
	return c.Exec(`UPDATE admission_place SET may = max(may, ?4) WHERE workspace = ?2 AND initiative = ?3
		AND admission = (SELECT max(id) FROM admission JOIN admission_place ON admission = id
			WHERE account = ?1 AND workspace = ?2 AND initiative = ?3)
		AND NOT EXISTS (SELECT 1 FROM device_person WHERE account = ?1 AND NOT `+isAdmittedDevice+`)`,
		member.Account, member.Workspace, member.Initiative, member.Grant)
}

// DevicesVouchedBy returns the personal devices of an account that are its own, or that only the account voucher and
// the operator let in. It omits those that still hold a card.
func (c Conn) DevicesVouchedBy(account, voucher string) ([]string, error) {
	return c.Query(`SELECT id FROM device WHERE account = ?1 AND NOT shared AND NOT `+HoldsCard+` AND NOT EXISTS (
		SELECT 1 FROM admitted JOIN admission ON admission.id = admitted.admission
		WHERE admitted.account = ?1 AND holder = ?3 || device.id AND NOT coalesce(admitted_by IN ('', ?2), 0))`,
		account, voucher, devicePrefix).Strings()
}

// isAdmittedDevice is an SQL condition on the table device_person.
const isAdmittedDevice = `EXISTS (SELECT 1 FROM admitted
	WHERE admitted.account = device_person.account AND holder = '` + devicePrefix + `' || device_person.device)`

// seatHolders selects the account ?1, and the accounts that share one of its seats through a merge.
const seatHolders = `SELECT ?1 UNION SELECT other.account FROM membership AS own
	LEFT JOIN merged AS own_merge USING (workspace, initiative, participant)
	JOIN merged AS pair ON pair.workspace = own.workspace AND pair.initiative = own.initiative
		AND pair.first = coalesce(own_merge.first, own.participant)
	JOIN membership AS other ON other.workspace = own.workspace AND other.initiative = own.initiative
		AND other.participant IN (pair.first, pair.participant)
	WHERE own.account = ?1`

// SharesSeat reports whether an admission or a merge has let another device into one of an account's seats.
func (c Conn) SharesSeat(account string) (bool, error) {
	return c.Query(`SELECT 1 WHERE EXISTS (SELECT 1 FROM admission WHERE account = ?1)
		OR (SELECT count(*) FROM (`+seatHolders+`)) > 1`, account).Exists()
}

// HasMergedDevice reports whether a device is signed in to another account that shares a seat with this one.
func (c Conn) HasMergedDevice(account string) (bool, error) {
	return c.Query(`SELECT 1 FROM device WHERE account <> ?1 AND account IN (`+seatHolders+`)`, account).Exists()
}

// AdmissionNotices returns the admission of a device, or nil, and the others into the person's seats that the person has
// not dismissed.
func (c Conn) AdmissionNotices(account, device string) (own *apiv1.Admission, others []*apiv1.Admission, err error) {
	scope, err := c.Scope(account, DeviceHolder(device))
	if err != nil {
		return nil, nil, err
	}

	// The last condition hides a device's own admission also after its limit has ended.
	query := c.Query(`SELECT admission.id, how, admitted_by IS '', admission.created, coalesce(account.id, ''), name
		FROM admission LEFT JOIN account ON account.id = admitted_by
		WHERE admission.account IN (`+seatHolders+`) AND (admission.id = ?3 OR NOT `+IsDismissed("admission.id")+`
			AND admission.id NOT IN (SELECT admission FROM admitted WHERE admitted.account = ?1 AND holder = ?4))
		ORDER BY admission.created, admission.id`, account, device, scope.Admission(), string(DeviceHolder(device)))
	err = query.Each(func(row *sql.Rows) error {
		admission := &apiv1.Admission{}
		var by string
		var encryptedName []byte
		err := row.Scan(&admission.Id, &admission.How, &admission.ByOperator, sqlq.Time(&admission.At), &by, &encryptedName)
		if by != "" {
			admission.By = c.db.DecryptName(by, encryptedName)
		}

		if admission.Id == scope.Admission() {
			own = admission
		} else {
			others = append(others, admission)
		}
		return err
	})

	return own, others, err
}

// IsDismissed returns an SQL condition: the account ?1 does not see the notice with an id on the device ?2.
func IsDismissed(idColumn string) string {
	return `EXISTS (SELECT 1 FROM dismissed
		WHERE dismissed.account = ?1 AND notice = ` + idColumn + ` AND dismissed.device IN ('', ?2))`
}

// Dismiss ends a notice on all of a person's devices. An admitted device ends it only for itself, because otherwise two
// of them could hide each other from the member.
func (c Conn) Dismiss(account, device, notice string) error {
	scope, err := c.Scope(account, DeviceHolder(device))
	if err != nil {
		return err
	}
	if !scope.IsAdmitted() {
		device = ""
	}

	return c.Exec(`INSERT OR IGNORE INTO dismissed (account, notice, device) VALUES (?, ?, ?)`, account, notice, device)
}

func (c Conn) deleteUnusedHolders() error {
	return c.Exec(`DELETE FROM admitted WHERE (holder LIKE ?1 || '%' OR holder LIKE ?2 || '%')
		AND holder NOT IN (SELECT ?1 || id FROM device UNION ALL SELECT ?2 || id FROM way)`, devicePrefix, channelPrefix)
}
