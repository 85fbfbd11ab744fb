package rights

import (
	"context"
	"database/sql"

	"tavolo/pkg/storage/sqlq"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// visitors answers what the gateway must know of an evaluator who records a visit.
type visitors struct{ db *accountdb.DB }

func (v visitors) describe(ctx context.Context, req *peoplev1.VisitorRequest) (*peoplev1.VisitorResponse, error) {
	if !valid.UUID(req.Account) || !valid.ID(req.Workspace) {
		return nil, valid.ErrMalformed
	}

	conn := v.db.Read(ctx)
	name, err := conn.AccountName(req.Account)
	if err != nil {
		return nil, err
	}

	// A former member keeps the membership, with its participant and without a permission.
	member, err := conn.Membership(req.Account, req.Workspace, req.Initiative)
	if err != nil {
		return nil, err
	}

	resp := &peoplev1.VisitorResponse{
		Pseudonym: v.db.Keys.AccountPseudonym(req.Account), Name: name, Seated: member.Participant != "",
	}
	_, err = conn.Query(`SELECT ended FROM former_lead WHERE account = ? AND workspace = ? AND initiative IN ('', ?)
		ORDER BY ended DESC LIMIT 1`, req.Account, req.Workspace, req.Initiative).Find(sqlq.Time(&resp.LedUntil))
	if err != nil {
		return nil, err
	}

	return resp, v.addGiver(conn, req, resp)
}

func (v visitors) addGiver(conn accountdb.Conn, req *peoplev1.VisitorRequest, resp *peoplev1.VisitorResponse) error {
	var giver sql.NullString
	isKnown, err := conn.Query(`SELECT giver FROM right_giver WHERE account = ? AND workspace = ?`,
		req.Account, req.Workspace).Find(&giver)
	if err != nil || !giver.Valid {
		resp.GivenByOperator = isKnown
		return err
	}

	resp.Giver = v.db.Keys.AccountPseudonym(giver.String)
	resp.GiverName, err = conn.AccountName(giver.String)
	return err
}
