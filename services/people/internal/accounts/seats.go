package accounts

import (
	"context"
	"database/sql"
	"fmt"

	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/internal/sqlq"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// A seat is an account's identity as a participant of one initiative. New seats, their consents and name changes must
// also be recorded in the event log. They are stored with the membership as pending data (peoplev1.Owed) until the
// gateway confirms that the ledger has recorded them.

// shortIDLetter is the prefix of the short participant ids that this service assigns, as in "t12". It is the same for
// everyone, so that an id does not reveal whether a person is, for example, a service user.
const shortIDLetter = "t"

// enrolments handles the requests that enrol an account as a participant of an initiative, or change that enrolment.
type enrolments struct{ db *accountdb.DB }

// enrolmentForm is the form that a person fills in to become a participant of an initiative.
type enrolmentForm interface {
	GetConstituency() string
	GetEmployedByDepartment() bool
	GetConsentsGiven() []string
	GetConsentsRefused() []string
	GetConsentsUnasked() []string
	GetConsentsVersion() uint32
}

// join enrols an existing account as a participant of an initiative. If the account is already a participant, join can
// only correct an enrolment that is still waiting to be written to the event log.
func (s enrolments) join(ctx context.Context, req *peoplev1.BecomeRequest) (*peoplev1.BecomeResponse, error) {
	form := req.GetSeat()
	if !valid.UUID(req.Account) || !valid.ID(form.GetWorkspace()) || !valid.ID(form.GetInitiative()) {
		return nil, valid.ErrMalformed
	}

	return &peoplev1.BecomeResponse{}, s.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		member, err := tx.Membership(req.Account, form.Workspace, form.Initiative)
		if err != nil {
			return err
		}
		if err := checkNotBlocked(tx, member, apiv1.Grant_GRANT_TAKE_PART); err != nil {
			return err
		}

		member.Grant = max(member.Grant, apiv1.Grant_GRANT_TAKE_PART)
		if err := s.makeParticipant(ctx, tx, &member, form); err != nil {
			return err
		}
		if err := tx.SaveMembership(member); err != nil {
			return err
		}

		return tx.AnnounceAccount(req.Account)
	})
}

// checkNotBlocked returns the error account/shut-out if the person is blocked in the initiative or in the whole
// workspace. This prevents an old invitation from undoing a block.
func checkNotBlocked(tx *accountdb.Tx, member accountdb.Membership, offeredGrant apiv1.Grant) error {
	workspaceMember, err := tx.Membership(member.Account, member.Workspace, "")
	if err != nil {
		return err
	}

	// A person who was blocked in the workspace may since have been readmitted to this initiative. The block then does
	// not apply to a permission that they already have there.
	blockedByWorkspace := workspaceMember.Blocked() && member.Grant < offeredGrant
	if member.Blocked() || blockedByWorkspace {
		return decider.Refuse("account/shut-out")
	}
	return nil
}

// makeParticipant gives member a pseudonym and the next free short id, such as "t12". It stores the form as a pending
// enrolment (peoplev1.Owed), which the gateway later records in the event log. If member is already a participant, it
// only updates an enrolment that is still pending.
func (s enrolments) makeParticipant(
	ctx context.Context, tx *accountdb.Tx, member *accountdb.Membership, form enrolmentForm,
) (err error) {
	pending := &peoplev1.Owed{
		Constituency: form.GetConstituency(), EmployedByDepartment: form.GetEmployedByDepartment(),
		ConsentsGiven: form.GetConsentsGiven(), ConsentsRefused: form.GetConsentsRefused(),
		ConsentsUnasked: form.GetConsentsUnasked(), ConsentsVersion: form.GetConsentsVersion(),
	}

	if member.Participant != "" {
		earlier, err := s.readPending(*member)
		if err != nil {
			return err
		}
		if earlier.Ref == "" { // only a pending enrolment has a short id (Ref), so there is nothing to update
			return nil
		}
		pending.Id, pending.Ref, pending.Name = earlier.Id, earlier.Ref, earlier.Name
		return s.setPending(member, pending)
	}

	pending.Ref, member.Participant, err = s.db.Keys.NewParticipant(
		ctx, member.Workspace, member.Initiative, shortIDLetter)
	if err != nil {
		return err
	}
	if pending.Name, err = tx.AccountName(member.Account); err != nil {
		return err
	}

	return s.setPending(member, pending)
}

// rename changes a person's name. It also queues the new name for the event log, in every initiative in which the
// person is a participant.
func (s enrolments) rename(ctx context.Context, req *peoplev1.RenameRequest) (*peoplev1.RenameResponse, error) {
	name, err := valid.Name(req.Name)
	if err != nil {
		return nil, err
	}
	encryptedName, err := s.db.Encrypt(req.Account, accountdb.FieldName, name)
	if err != nil {
		return nil, err
	}

	return &peoplev1.RenameResponse{}, s.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		if err := tx.Exec(`UPDATE account SET name = ? WHERE id = ?`, encryptedName, req.Account); err != nil {
			return err
		}

		query := tx.Query(`SELECT account, workspace, initiative, participant, may, owed FROM membership
			WHERE account = ? AND participant <> ''`, req.Account)
		memberships, err := sqlq.Values(query, func(row *sql.Rows, m *accountdb.Membership) error {
			return row.Scan(&m.Account, &m.Workspace, &m.Initiative, &m.Participant, &m.Grant, &m.Pending)
		})
		if err != nil {
			return err
		}

		for _, member := range memberships {
			if err := s.queueNameChange(tx, member, name); err != nil {
				return err
			}
		}

		return nil
	})
}

// queueNameChange stores a new name in a membership's pending data (peoplev1.Owed), which the gateway later records in
// the event log.
func (s enrolments) queueNameChange(tx *accountdb.Tx, member accountdb.Membership, name string) error {
	pending, err := s.readPending(member)
	if err != nil {
		return err
	}
	// Only a pending enrolment has a short id (Ref); the new name is simply added to it. Otherwise start with empty
	// data, so that the name change gets a new command id.
	if pending.Ref == "" {
		pending = &peoplev1.Owed{}
	}

	pending.Name = name
	if err := s.setPending(&member, pending); err != nil {
		return err
	}

	return tx.SaveMembership(member)
}

// confirmRecorded is called after a pending enrolment or name change (req.Owed) was written to the event log. It
// deletes the pending data from the membership, unless newer pending data has replaced it in the meantime.
func (s enrolments) confirmRecorded(ctx context.Context, req *peoplev1.PaidRequest) (*peoplev1.PaidResponse, error) {
	recorded := req.GetOwed()
	return &peoplev1.PaidResponse{}, s.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		member, err := tx.Membership(recorded.GetAccount(), recorded.GetWorkspace(), recorded.GetInitiative())
		if err != nil || len(member.Pending) == 0 {
			return err
		}

		pending, err := s.readPending(member)
		if err != nil || pending.Id != recorded.Id {
			return err
		}

		member.Pending = nil
		return tx.SaveMembership(member)
	})
}

// setPending sets member.Pending to an enrolment or name change that is waiting to be written to the event log. The
// data contains a name, so it is encrypted. The caller saves member.
func (s enrolments) setPending(member *accountdb.Membership, pending *peoplev1.Owed) error {
	pending.Account, pending.Participant = member.Account, member.Participant
	pending.Workspace, pending.Initiative = member.Workspace, member.Initiative
	if pending.Id == "" {
		pending.Id = accountdb.NewID()
	}

	pendingJSON, err := protojson.Marshal(pending)
	if err != nil {
		return fmt.Errorf("encode pending enrolment: %w", err)
	}

	member.Pending, err = s.db.Encrypt(member.Account, accountdb.FieldPendingEnrolment, string(pendingJSON))
	return err
}

// readPending decrypts the enrolment or name change that is waiting to be recorded in the event log. It returns an
// empty message if nothing is waiting.
func (s enrolments) readPending(member accountdb.Membership) (*peoplev1.Owed, error) {
	pending := &peoplev1.Owed{}
	if len(member.Pending) == 0 {
		return pending, nil
	}

	pendingJSON, err := s.db.Decrypt(member.Account, accountdb.FieldPendingEnrolment, member.Pending)
	if err != nil {
		return nil, err
	}

	return pending, protojson.Unmarshal([]byte(pendingJSON), pending)
}

// listPending returns the account's enrolments and name changes that are not in the event log yet. They are stored in
// the column "owed".
func (s enrolments) listPending(conn accountdb.Conn, account string) ([]*peoplev1.Owed, error) {
	query := conn.Query(`SELECT owed FROM membership WHERE account = ? AND owed IS NOT NULL
		ORDER BY workspace, initiative`, account)

	return sqlq.Values(query, func(row *sql.Rows, pending **peoplev1.Owed) (err error) {
		member := accountdb.Membership{Account: account}
		if err := row.Scan(&member.Pending); err != nil {
			return err
		}
		*pending, err = s.readPending(member)
		return err
	})
}
