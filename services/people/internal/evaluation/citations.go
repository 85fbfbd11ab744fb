package evaluation

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

const (
	// maxCitations is how many new citations an account may create within citationWindow. No evaluator can delete a
	// citation, so a limit without a window would stop an evaluator for good.
	maxCitations   = 200
	citationWindow = 365 * 24 * time.Hour
)

// citations stores cited tables. The gateway decides who may create and read them.
type citations struct{ db *accountdb.DB }

// cite returns the stored citation with the id of the request's, which is the first one that was stored.
func (c citations) cite(ctx context.Context, req *peoplev1.CiteRequest) (stored *peoplev1.Citation, err error) {
	citation := req.Citation
	isComplete := valid.ID(citation.GetId()) && len(citation.Departments) > 0 && len(citation.File) > 0
	if !isComplete || req.Account != "" && !valid.UUID(req.Account) {
		return nil, valid.ErrMalformed
	}

	err = c.db.Write(ctx, func(tx accountdb.Conn) error {
		if stored, err = findCitation(tx, citation.Id); err != nil || stored != nil {
			return err
		}
		stored = citation
		return c.insert(tx, req.Account, citation)
	})
	return stored, err
}

func (c citations) insert(tx accountdb.Conn, account string, citation *peoplev1.Citation) error {
	err := tx.Query(`SELECT count(*) FROM citation WHERE account = ? AND created > ?`, account, c.db.Ago(citationWindow)).
		RequireBelow(maxCitations, decider.Refuse("citation/too-many", "most", strconv.Itoa(maxCitations)))
	if err != nil {
		return err
	}

	var ids []string
	for _, department := range citation.Departments {
		ids = append(ids, department.Id)
	}
	departments, _ := json.Marshal(ids) // strings always encode

	citation.CreatedAt = timestamppb.New(c.db.Now())
	content, err := proto.Marshal(citation)
	if err != nil {
		return fmt.Errorf("encode citation: %w", err)
	}

	return tx.Exec(`INSERT INTO citation (id, account, departments, created, content) VALUES (?, nullif(?, ''), ?, ?, ?)`,
		citation.Id, account, string(departments), citation.CreatedAt.Seconds, content)
}

func (c citations) get(ctx context.Context, req *peoplev1.CitationRequest) (*peoplev1.Citation, error) {
	citation, err := findCitation(c.db.Read(ctx), req.Id)
	if err == nil && citation == nil {
		return nil, decider.Refuse("citation/unknown")
	}
	return citation, err
}

// findCitation returns nil for an unknown id.
func findCitation(conn accountdb.Conn, id string) (*peoplev1.Citation, error) {
	var content []byte
	if found, err := conn.Query(`SELECT content FROM citation WHERE id = ?`, id).Find(&content); err != nil || !found {
		return nil, err
	}

	citation := &peoplev1.Citation{}
	if err := proto.Unmarshal(content, citation); err != nil {
		return nil, fmt.Errorf("decode citation %s: %w", id, err)
	}
	return citation, nil
}
