package people

// To enter, a client sends an invitation and a name. One transaction creates the account, the membership and the
// device, so that a crash leaves nothing incomplete. The seat, the consents and the name must also get into the
// log: they are stored with the membership as owed, until the gateway confirms that the ledger has recorded them.

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// repeatWindow is how long a client that missed the response may repeat an entry.
const repeatWindow = time.Hour

// shortIDLetter begins all short ids that this service assigns. A different letter per constituency would reveal a
// person's constituency.
const shortIDLetter = "t"

// entering is an entry in progress.
type entering struct {
	a      *accounts
	ctx    context.Context
	tx     *sql.Tx
	req    *peoplev1.EnterRequest
	now    time.Time
	device deviceRow
}

// deviceRow is a device; its id is empty if there is none.
type deviceRow struct {
	id, account string
	shared      bool
}

// enter accepts an invitation. A signed-in person joins with the existing account. On a shared device, a request
// with a name creates another account, which is then signed in.
//
// Refusals: account/invitation-unknown, account/invitation-ended,
// account/name-missing, account/name-too-long, account/name-known, account/shut-out.
func (a *accounts) enter(ctx context.Context, req *peoplev1.EnterRequest) (*peoplev1.EnterResponse, error) {
	if !isUUID(req.GetEntry().GetId()) || len(req.NewToken) != hashBytes {
		return nil, decider.Refuse("people/request-unreadable")
	}

	resp := &peoplev1.EnterResponse{}
	err := a.write(ctx, func(tx *sql.Tx) error {
		e := &entering{a: a, ctx: ctx, tx: tx, req: req, now: a.now()}
		i, err := a.findInvitation(ctx, tx, req.Invitation)
		if err != nil {
			return err
		}

		if err := e.recogniseDevice(`token = ?`, req.Token); err != nil {
			return err
		}

		before, err := e.earlierAccount(i)
		if err != nil {
			return err
		}

		if before != "" {
			resp.Device, resp.TokenIsNew, err = e.repeat(i, before)
			return err
		}

		if err := i.checkValid(e.now); err != nil {
			return err
		}

		account, err := e.findOrCreateAccount(i)
		if err != nil {
			return err
		}

		if err := e.addMembership(i, account, true); err != nil {
			return err
		}
		if resp.Device, resp.TokenIsNew, err = e.signIn(account); err != nil {
			return err
		}

		_, err = tx.Exec(`INSERT INTO entry (id, invitation, account, device, created) VALUES (?, ?, ?, ?, ?)`,
			entryHash(req.Entry.Id), i.id, account, resp.Device, e.now.Unix())
		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(resp.Device)
	return resp, nil
}

func (e *entering) recogniseDevice(where string, key any) error {
	err := e.tx.QueryRow(`SELECT id, coalesce(account, ''), shared FROM device WHERE `+where, key).Scan(&e.device.id, &e.device.account, &e.device.shared)
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	return err
}

// earlierAccount returns the account that an earlier request with the same entry id created, or "". It refuses an id that
// belongs to another invitation or has expired.
func (e *entering) earlierAccount(i invitation) (account string, err error) {
	var of string
	var created int64
	err = e.tx.QueryRow(`SELECT invitation, account, created FROM entry WHERE id = ?`, entryHash(e.req.Entry.Id)).Scan(&of, &account, &created)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return "", nil
	case err == nil && (of != i.id || i.revoked || e.now.Sub(time.Unix(created, 0)) > repeatWindow):
		return "", decider.Refuse("account/invitation-ended")
	}

	return account, err
}

// repeat handles a repeated entry. It returns the same account on the same device, and makes the new token valid.
func (e *entering) repeat(i invitation, account string) (device string, tokenIsNew bool, err error) {
	if err := e.addMembership(i, account, false); err != nil {
		return "", false, err
	}
	if e.device.id != "" && e.device.account == account {
		return e.device.id, false, nil
	}

	var first string
	if err := e.tx.QueryRow(`SELECT device FROM entry WHERE id = ?`, entryHash(e.req.Entry.Id)).Scan(&first); err != nil {
		return "", false, err
	}

	e.device = deviceRow{}
	if err := e.recogniseDevice(`id = ?`, first); err != nil {
		return "", false, err
	}

	if e.device.id == "" || e.device.account != account { // signed out or switched meanwhile
		e.device = deviceRow{}
		return e.signIn(account)
	}

	_, err = e.tx.Exec(`UPDATE device SET token = ? WHERE id = ?`, e.req.NewToken, first)
	return first, true, err
}

// findOrCreateAccount returns the account that enters: the one signed in on the device, or a new one.
func (e *entering) findOrCreateAccount(i invitation) (account string, err error) {
	another := e.req.Entry.Name != "" && (e.device.shared || e.req.Entry.Shared)
	if account = e.device.account; account == "" || another {
		name, err := checkName(e.req.Entry.Name)
		if err != nil {
			return "", err
		}

		if e.req.Entry.AskIfKnown { // the gateway found the name in the group
			return "", decider.Refuse("account/name-known")
		}

		id, err := uuid.NewV7()
		if err != nil {
			return "", err
		}

		account = id.String()
		sealed, err := e.a.encrypt(account, "name", name)
		if err != nil {
			return "", err
		}

		if _, err := e.tx.Exec(`INSERT INTO account (id, name, administers, created) VALUES (?, ?, 0, ?)`, account, sealed, e.now.Unix()); err != nil {
			return "", err
		}
	}

	if i.workspace == "" {
		_, err = e.tx.Exec(`UPDATE account SET administers = 1 WHERE id = ?`, account)
	}

	return account, err
}

// addMembership creates or extends the membership that the invitation grants, with a seat for participants. A repeated
// request can correct owed data.
func (e *entering) addMembership(i invitation, account string, first bool) error {
	may, used := i.may, i.workspace == ""
	if i.workspace != "" {
		m, err := readMembership(e.tx, account, i.workspace, i.initiative)
		if err != nil {
			return err
		}

		if err := m.checkNotBlocked(e.tx, may); err != nil {
			return err
		}

		used = !m.exists
		held := m.grant

		m.grant = max(m.grant, may)
		if i.initiative != "" && m.grant >= apiv1.Grant_GRANT_TAKE_PART {
			q := e.req.Entry
			s := &peoplev1.Owed{Constituency: q.Constituency, EmployedByDepartment: q.EmployedByDepartment, ConsentsGiven: q.ConsentsGiven,
				ConsentsRefused: q.ConsentsRefused, ConsentsUnasked: q.ConsentsUnasked, ConsentsVersion: q.ConsentsVersion}
			if err := e.a.assignSeat(e.ctx, e.tx, &m, s); err != nil {
				return err
			}
		}

		if err := errors.Join(m.write(e.tx, e.now), i.extendTerm(e.tx, m, held)); err != nil {
			return err
		}
		if err := e.addFurtherWorkspaces(i, account); err != nil {
			return err
		}
	}

	if !first || !used {
		return nil
	}

	_, err := e.tx.Exec(`UPDATE invitation SET used = used + 1 WHERE id = ?`, i.id)
	return err
}

// addFurtherWorkspaces adds the further workspaces of an invitation. It skips those in which the person is blocked.
func (e *entering) addFurtherWorkspaces(i invitation, account string) error {
	also, err := e.a.furtherWorkspaces(e.ctx, e.tx, i.id)
	for _, workspace := range also {
		m, failed := readMembership(e.tx, account, workspace, "")
		if failed == nil && !m.blocked() {
			held := m.grant
			m.grant = max(held, i.may)
			failed = errors.Join(m.write(e.tx, e.now), i.extendTerm(e.tx, m, held))
		}
		err = errors.Join(err, failed)
	}

	return err
}

// signIn signs the account in on the device, and creates the device if there is none.
func (e *entering) signIn(account string) (device string, isNew bool, err error) {
	if device = e.device.id; device == "" {
		id, err := uuid.NewV7()
		if err != nil {
			return "", false, err
		}
		device, isNew = id.String(), true
		_, err = e.tx.Exec(`INSERT INTO device (id, token, kind, shared, account, since, seen) VALUES (?, ?, ?, ?, ?, ?, ?)`,
			device, e.req.NewToken, e.req.Kind, e.req.Entry.Shared, account, e.now.Unix(), e.now.Unix())
		if err != nil {
			return "", false, err
		}
	} else if _, err := e.tx.Exec(`UPDATE device SET account = ?, shared = max(shared, ?), seen = max(seen, ?) WHERE id = ?`, account, e.req.Entry.Shared, e.now.Unix(), device); err != nil {
		return "", false, err
	}

	_, err = e.tx.Exec(`INSERT INTO device_person (device, account) VALUES (?, ?) ON CONFLICT DO NOTHING`, device, account)
	return device, isNew, err
}

// becomeParticipant gives a member a seat in the initiative. For a member who
// has one, it only updates data that the log does not have yet.
func (a *accounts) becomeParticipant(
	ctx context.Context, req *peoplev1.BecomeRequest,
) (*peoplev1.BecomeResponse, error) {
	q := req.GetSeat()
	if !isUUID(req.Account) || !isID(q.GetWorkspace()) || !isID(q.GetInitiative()) {
		return nil, decider.Refuse("people/request-unreadable")
	}

	var devices []string
	err := a.write(ctx, func(tx *sql.Tx) error {
		m, err := readMembership(tx, req.Account, q.Workspace, q.Initiative)
		if err != nil {
			return err
		}

		if err := m.checkNotBlocked(tx, apiv1.Grant_GRANT_TAKE_PART); err != nil {
			return err
		}

		m.grant = max(m.grant, apiv1.Grant_GRANT_TAKE_PART)
		s := &peoplev1.Owed{Constituency: q.Constituency, EmployedByDepartment: q.EmployedByDepartment, ConsentsGiven: q.ConsentsGiven,
			ConsentsRefused: q.ConsentsRefused, ConsentsUnasked: q.ConsentsUnasked, ConsentsVersion: q.ConsentsVersion}
		if err := a.assignSeat(ctx, tx, &m, s); err != nil {
			return err
		}
		if err := m.write(tx, a.now()); err != nil {
			return err
		}

		devices, err = devicesOf(ctx, tx, req.Account)
		return err
	})
	if err != nil {
		return nil, err
	}

	a.announceDeviceChange(devices...)
	return &peoplev1.BecomeResponse{}, nil
}

// assignSeat gives a membership without a seat a pseudonym and the next free short id. s has the other data for the log.
// If the log does not have an existing seat yet, s replaces the data stored for it.
func (a *accounts) assignSeat(ctx context.Context, tx *sql.Tx, m *membership, s *peoplev1.Owed) error {
	if m.participant != "" {
		o, err := a.readPending(m)
		if err != nil || o == nil || o.Ref == "" {
			return err
		}
		s.Participant, s.Id, s.Ref, s.Name = o.Participant, o.Id, o.Ref, o.Name
		return a.storePending(m, s)
	}

	var err error
	if s.Ref, s.Participant, err = a.keys.newParticipant(ctx, m.workspace, m.initiative, shortIDLetter); err != nil {
		return err
	}

	m.participant = s.Participant
	var sealed []byte
	if err := tx.QueryRow(`SELECT name FROM account WHERE id = ?`, m.account).Scan(&sealed); err != nil {
		return err
	}

	s.Name = a.nameOf(m.account, sealed)
	return a.storePending(m, s)
}

// membership is a row of the membership table.
type membership struct {
	account, workspace, initiative, participant string
	grant                                       apiv1.Grant
	owed                                        []byte
	exists                                      bool // the row exists
}

func readMembership(tx *sql.Tx, account, workspace, initiative string) (membership, error) {
	m := membership{account: account, workspace: workspace, initiative: initiative, exists: true}
	err := tx.QueryRow(`SELECT participant, may, owed FROM membership WHERE account = ? AND workspace = ? AND initiative = ?`, account, workspace, initiative).
		Scan(&m.participant, &m.grant, &m.owed)
	if errors.Is(err, sql.ErrNoRows) {
		m.exists, err = false, nil
	}
	return m, err
}

// checkNotBlocked refuses to extend the membership of a person who is blocked in the initiative or in the whole workspace
// (account/shut-out). Only an administrator can unblock them, not an earlier invitation. Grants that they received
// after the block stay valid.
func (m membership) checkNotBlocked(tx *sql.Tx, may apiv1.Grant) error {
	whole, err := readMembership(tx, m.account, m.workspace, "")
	if err != nil {
		return err
	}

	if m.blocked() || whole.blocked() && m.grant < may {
		return decider.Refuse("account/shut-out")
	}

	return nil
}

func (m membership) blocked() bool { return m.exists && m.grant == apiv1.Grant_GRANT_UNSPECIFIED }

func (m membership) write(tx *sql.Tx, now time.Time) error {
	_, err := tx.Exec(`INSERT INTO membership (account, workspace, initiative, participant, may, owed, created) VALUES (?, ?, ?, ?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET participant = excluded.participant, may = excluded.may, owed = excluded.owed`,
		m.account, m.workspace, m.initiative, m.participant, m.grant, m.owed, now.Unix())
	return err
}

// storePending stores the data that the log does not have yet in the membership. It contains names and is therefore encrypted.
func (a *accounts) storePending(m *membership, o *peoplev1.Owed) error {
	o.Account, o.Workspace, o.Initiative, o.Participant = m.account, m.workspace, m.initiative, m.participant
	if o.Id == "" {
		id, err := uuid.NewV7()
		if err != nil {
			return err
		}
		o.Id = id.String()
	}

	text, err := protojson.Marshal(o)
	if err != nil {
		return err
	}

	m.owed, err = a.encrypt(m.account, "owed", string(text))
	return err
}

// readPending returns the data that the log does not have yet, or nil.
func (a *accounts) readPending(m *membership) (*peoplev1.Owed, error) {
	if len(m.owed) == 0 {
		return nil, nil
	}

	text, err := a.decrypt(m.account, "owed", m.owed)
	if err != nil {
		return nil, err
	}

	o := &peoplev1.Owed{}
	return o, protojson.Unmarshal([]byte(text), o)
}

// pendingFor returns all data of a person that the log does not have yet.
func (a *accounts) pendingFor(ctx context.Context, r reader, account string) (all []*peoplev1.Owed, err error) {
	err = each(ctx, r, func(rows *sql.Rows) error {
		m := membership{account: account}
		if err := rows.Scan(&m.owed); err != nil {
			return err
		}
		o, err := a.readPending(&m)
		all = append(all, o)
		return err
	}, `SELECT owed FROM membership WHERE account = ? AND owed IS NOT NULL ORDER BY workspace, initiative`, account)

	return all, err
}

// confirmRecorded deletes owed data that is now in the log. Data added since then stays.
func (a *accounts) confirmRecorded(ctx context.Context, req *peoplev1.PaidRequest) (*peoplev1.PaidResponse, error) {
	err := a.write(ctx, func(tx *sql.Tx) error {
		m, err := readMembership(tx, req.GetOwed().GetAccount(), req.GetOwed().GetWorkspace(), req.GetOwed().GetInitiative())
		if err != nil || !m.exists {
			return err
		}
		o, err := a.readPending(&m)
		if err != nil || o == nil || o.Id != req.Owed.Id {
			return err
		}
		m.owed = nil
		return m.write(tx, a.now())
	})

	return &peoplev1.PaidResponse{}, err
}
