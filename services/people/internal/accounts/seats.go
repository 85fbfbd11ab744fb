package accounts

import (
	"context"
	"database/sql"
	"fmt"

	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/keys"
	"tavolo/services/people/internal/valid"
)

// A seat is an account's identity as a participant of one initiative. New seats, their consents and name changes must
// also be recorded in the event log. They are stored with the membership as pending data (peoplev1.Owed) until the
// gateway confirms that the ledger has recorded them.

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

// If the account is already a participant, join can only correct an enrolment that is still waiting to be written to
// the event log.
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
		if err := tx.WidenScope(req.Here, member, apiv1.Grant_GRANT_TAKE_PART); err != nil {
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

	// A workspace-wide block only prevents gaining a higher permission. For example, a blocked person who was later
	// readmitted to this initiative may accept an invitation for the permission that they already have.
	blockedByWorkspace := workspaceMember.Blocked() && member.Grant < offeredGrant
	if member.Blocked() || blockedByWorkspace {
		return decider.Refuse("account/shut-out")
	}
	return nil
}

// makeParticipant gives member a pseudonym and the next free short id, such as "t12". It queues the enrolment form as a
// peoplev1.Owed message, which the gateway later writes to the event log. If member is already a participant,
// makeParticipant only updates an enrolment that is still queued.
func (s enrolments) makeParticipant(
	ctx context.Context, tx *accountdb.Tx, member *accountdb.Membership, form enrolmentForm,
) (err error) {
	enrolment := &peoplev1.Owed{
		Constituency: form.GetConstituency(), EmployedByDepartment: form.GetEmployedByDepartment(),
		ConsentsGiven: form.GetConsentsGiven(), ConsentsRefused: form.GetConsentsRefused(),
		ConsentsUnasked: form.GetConsentsUnasked(), ConsentsVersion: form.GetConsentsVersion(),
	}

	if member.Participant != "" {
		queuedChange, err := s.readPendingChange(*member)
		if err != nil {
			return err
		}
		if queuedChange.Ref == "" { // Ref is the short id; it is empty if no enrolment is queued
			return nil
		}
		enrolment.Id, enrolment.Ref, enrolment.Name = queuedChange.Id, queuedChange.Ref, queuedChange.Name
		return s.setPendingChange(member, enrolment)
	}

	enrolment.Ref, member.Participant, err = s.db.Keys.NewParticipant(
		ctx, member.Workspace, member.Initiative, keys.ShortIDLetter)
	if err != nil {
		return err
	}
	if enrolment.Name, err = tx.AccountName(member.Account); err != nil {
		return err
	}

	return s.setPendingChange(member, enrolment)
}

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

		// "may" is the permission level, and "owed" is a change that is waiting to be written to the event log.
		query := tx.Query(`SELECT account, workspace, initiative, participant, may, owed FROM membership
			WHERE account = ? AND participant <> ''`, req.Account)
		memberships, err := query.Values(func(row *sql.Rows, m *accountdb.Membership) error {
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

func (s enrolments) queueNameChange(tx *accountdb.Tx, member accountdb.Membership, name string) error {
	pending, err := s.readPendingChange(member)
	if err != nil {
		return err
	}
	// If an enrolment is pending (Ref, its short id, is set), add the name to it. Otherwise start a new change. The new
	// change gets its own id, so that it is not mistaken for a retry of an earlier name change.
	if pending.Ref == "" {
		pending = &peoplev1.Owed{}
	}

	pending.Name = name
	if err := s.setPendingChange(&member, pending); err != nil {
		return err
	}

	return tx.SaveMembership(member)
}

// confirmRecorded keeps a newer pending change that has replaced the recorded one in the meantime. The API calls a
// pending change "owed", and a written one "paid".
func (s enrolments) confirmRecorded(ctx context.Context, req *peoplev1.PaidRequest) (*peoplev1.PaidResponse, error) {
	writtenChange := req.GetOwed()
	return &peoplev1.PaidResponse{}, s.db.ChangeAccess(ctx, func(tx *accountdb.Tx) error {
		member, err := tx.Membership(
			writtenChange.GetAccount(), writtenChange.GetWorkspace(), writtenChange.GetInitiative())
		if err != nil || len(member.Pending) == 0 {
			return err
		}

		pending, err := s.readPendingChange(member)
		if err != nil || pending.Id != writtenChange.Id {
			return err
		}

		member.Pending = nil
		return tx.SaveMembership(member)
	})
}

// setPendingChange encrypts the change, because it contains a name. The caller saves member.
func (s enrolments) setPendingChange(member *accountdb.Membership, pending *peoplev1.Owed) error {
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

func (s enrolments) readPendingChange(member accountdb.Membership) (*peoplev1.Owed, error) {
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

func (s enrolments) listPendingChanges(conn accountdb.Conn, account string) ([]*peoplev1.Owed, error) {
	// The column "owed" holds the encrypted pending change.
	query := conn.Query(`SELECT owed FROM membership WHERE account = ? AND owed IS NOT NULL
		ORDER BY workspace, initiative`, account)

	return query.Values(func(row *sql.Rows, pending **peoplev1.Owed) (err error) {
		member := accountdb.Membership{Account: account}
		if err := row.Scan(&member.Pending); err != nil {
			return err
		}
		*pending, err = s.readPendingChange(member)
		return err
	})
}
