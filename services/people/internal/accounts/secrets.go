package accounts

import (
	"context"

	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// enteredSecrets remembers which device entered a secret last. It stores only a keyed hash of the secret's name, which
// would show who answered what question.
type enteredSecrets struct{ db *accountdb.DB }

func (s enteredSecrets) hash(name string) []byte { return s.db.Keys.Hash("entered secret", name) }

func (s enteredSecrets) note(
	ctx context.Context, req *peoplev1.NoteSecretsRequest,
) (*peoplev1.NoteSecretsResponse, error) {
	return &peoplev1.NoteSecretsResponse{}, s.db.Write(ctx, func(tx accountdb.Conn) error {
		for _, name := range req.Secrets {
			if err := tx.Exec(`DELETE FROM entered_secret WHERE secret = ?`, s.hash(name)); err != nil {
				return err
			}
			err := tx.Exec(`INSERT INTO entered_secret (secret, device) SELECT ?, id FROM device WHERE id = ?`,
				s.hash(name), req.Device)
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func (s enteredSecrets) find(
	ctx context.Context, req *peoplev1.EnteredSecretsRequest,
) (*peoplev1.EnteredSecretsResponse, error) {
	resp := &peoplev1.EnteredSecretsResponse{}
	for _, name := range req.Secrets {
		isEntered, err := s.db.Read(ctx).
			Query(`SELECT 1 FROM entered_secret WHERE secret = ? AND device = ?`, s.hash(name), req.Device).Exists()
		if err != nil {
			return nil, err
		}
		if isEntered {
			resp.Secrets = append(resp.Secrets, name)
		}
	}

	return resp, nil
}
