package accountdb

import (
	"context"
	"database/sql"
	"encoding/binary"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/text/placeholder"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/people/internal/keys"
)

// These names identify what an encrypted value contains. They are part of the cipher's authenticated data, so they must
// never change.
const (
	FieldName = "name"
	// FieldPendingEnrolment is the fixed encryption label for an enrolment or name change not yet in the event log.
	FieldPendingEnrolment = "owed"
	FieldErasureReason    = "why" // fixed encryption label for the reason why a person is erased
	// FieldClassificationReason is the fixed encryption label for an evaluator's reason for a classification.
	FieldClassificationReason = "coding"
	// FieldClaimedName is the fixed encryption label for the name that a person gave when asking for account recovery.
	FieldClaimedName = "asked"
	// FieldNewcomerForm is the fixed encryption label for the answers of a person who waits to be let in.
	FieldNewcomerForm = "newcomer form"
	// FieldChannel is the fixed encryption label for a notification address. The value is the name of its table.
	FieldChannel    = "way"
	FieldPushKey    = "push" // fixed encryption label for the key that signs browser notifications
	FieldTokenName  = "token"
	FieldDraftTitle = "draft title"
	FieldDraftForm  = "draft form" // fixed encryption label for the content of a draft questionnaire
	// FieldOrganisationAddress and FieldOrganisationCode are prefixes of encryption labels, for the e-mail address and
	// the access code of an organisation invited to a questionnaire. Callers append the organisation's respondent id.
	FieldOrganisationAddress = "address "
	FieldOrganisationCode    = "code " // prefix of an encryption label; the respondent id follows the space
)

// EncryptedColumn describes a database column whose values were produced by DB.Encrypt.
type EncryptedColumn struct {
	Table, Name string
	// owner and field are SQL expressions. For each row, they yield the owner and field arguments of DB.Encrypt.
	owner, field string
}

// EncryptedColumns lists all encrypted columns, so that DB.Rewrap can update them when the key-encryption key changes.
// Each entry has the table, the column, and SQL expressions for the owner and field arguments of DB.Encrypt.
var EncryptedColumns = []EncryptedColumn{
	{"account", "name", "id", quote(FieldName)},
	{"membership", "owed", "account", quote(FieldPendingEnrolment)},
	{"leaving", "why", "id", quote(FieldErasureReason)},
	{"coded", "reason", "account", quote(FieldClassificationReason)},
	{"asked_back", "name", "device", quote(FieldClaimedName)},
	{"request", "name", "id", quote(FieldClaimedName)},
	{"request", "form", "id", quote(FieldNewcomerForm)},
	{"way", "address", "account", quote(FieldChannel)},
	{"push_key", "private", "''", quote(FieldPushKey)},
	{"organisation", "address", "questionnaire", quote(FieldOrganisationAddress) + " || respondent"},
	{"organisation", "code", "questionnaire", quote(FieldOrganisationCode) + " || respondent"},
	{"token", "name", "id", quote(FieldTokenName)},
	{"questionnaire_draft", "title", "account", quote(FieldDraftTitle)},
	{"questionnaire_draft", "form", "account", quote(FieldDraftForm)},
}

func quote(field string) string { return "'" + field + "'" }

// An encrypted value consists of a header and the ciphertext. The header holds the version (epoch) of the
// key-encryption key, in big-endian order, followed by the wrapped data key.
const (
	kekVersionBytes = 4
	wrappedKeyBytes = 12 + 32 + 16 // nonce, key and authentication tag
	headerBytes     = kekVersionBytes + wrappedKeyBytes
)

// Encrypt encrypts text with a new key. The result contains that key, wrapped with the key-encryption key (KEK). owner
// is the id of the account or row that the text belongs to, and field labels the kind of text.
//
// Both are authenticated as associated data. vault.Place and vault.Owner merely carry them; the field names of these
// types come from the event log.
func (db *DB) Encrypt(owner, field, text string) ([]byte, error) {
	key := vault.NewKey()
	ownerAndField := vault.Place{Commit: owner, Field: field} // associated data; Commit is reused for the owner's id
	ciphertext, err := vault.Seal(key, ownerAndField, text)
	if err != nil {
		return nil, err
	}

	header := db.encodedEpoch()
	// Encrypt the new key with the KEK. owner and field are the associated data here too.
	header = append(header, db.Keys.KEK.Wrap(vault.Owner{Subject: owner, Record: field}, key.ID(), key)...)

	return proto.MarshalOptions{}.MarshalAppend(header, ciphertext)
}

// Decrypt decrypts a value that Encrypt produced. It fails with vault/does-not-open if owner or field differs, because
// both are associated data. vault.Owner and vault.Place merely carry them; their field names come from the event log.
func (db *DB) Decrypt(owner, field string, value []byte) (string, error) {
	wrappedKey, ciphertext, err := splitValue(value)
	if err != nil {
		return "", err
	}

	keyOwner := vault.Owner{Subject: owner, Record: field}
	key, err := db.Keys.KEK.Unwrap(keyOwner, vault.KeyID(ciphertext.KeyId), wrappedKey)
	if err != nil {
		return "", err
	}

	return vault.Open(key, vault.Place{Commit: owner, Field: field}, ciphertext)
}

// DecryptName decrypts the name of an account. On failure it logs an error and returns an empty name, so that the
// person can still sign in.
func (db *DB) DecryptName(account string, value []byte) string {
	name, err := db.Decrypt(account, FieldName, value)
	if err != nil {
		db.Log.Error("people: failed to decrypt a name: accounts.db or the key file was changed", "account", account)
	}
	return name
}

// DecryptTokenName decrypts the name of a token. On failure it logs an error and returns the note of a lost text, so
// that the token is still listed and can be withdrawn.
func (db *DB) DecryptTokenName(token string, value []byte) string {
	name, err := db.Decrypt(token, FieldTokenName, value)
	if err != nil {
		db.Log.Error("people: failed to decrypt the name of a token: accounts.db or the key file was changed", "token", token)
		return placeholder.Lost
	}
	return name
}

func splitValue(value []byte) (wrappedKey []byte, ciphertext *eventv1.Sealed, err error) {
	ciphertext = &eventv1.Sealed{}
	isParsed := len(value) >= headerBytes && proto.Unmarshal(value[headerBytes:], ciphertext) == nil
	if !isParsed || len(ciphertext.KeyId) != len(vault.KeyID{}) {
		return nil, nil, decider.Refuse("vault/does-not-open")
	}
	return value[kekVersionBytes:headerBytes], ciphertext, nil
}

// Rewrap re-encrypts all wrapped keys in the database with the current key-encryption key (KEK), in one transaction.
// lost is the number of keys that none of the known KEKs could decrypt.
func (db *DB) Rewrap(ctx context.Context) (lost int, err error) {
	err = db.Write(ctx, func(tx Conn) error {
		for _, column := range EncryptedColumns {
			undecryptableKeyCount, err := db.rewrapColumn(tx, column)
			if err != nil {
				return fmt.Errorf("re-encrypt the keys in column %s.%s: %w", column.Table, column.Name, err)
			}
			lost += undecryptableKeyCount
		}
		return nil
	})

	return lost, err
}

// rewrapColumn re-encrypts the wrapped keys in one column with the current key-encryption key (KEK). lost is the number
// of keys that it could not decrypt.
func (db *DB) rewrapColumn(tx Conn, column EncryptedColumn) (lost int, err error) {
	type encryptedValue struct {
		owner, field string
		value        []byte
	}

	// The first four bytes of a value hold the version (epoch) of the KEK that wraps its key.
	selectOutdated := fmt.Sprintf(`SELECT %s, %s, %s FROM %s WHERE length(%[3]s) > ? AND substr(%[3]s, 1, 4) <> ?`,
		column.owner, column.field, column.Name, column.Table)
	outdated, err := tx.Query(selectOutdated, headerBytes, db.encodedEpoch()).Values(
		func(row *sql.Rows, v *encryptedValue) error { return row.Scan(&v.owner, &v.field, &v.value) })
	if err != nil {
		return 0, err
	}

	update := fmt.Sprintf(`UPDATE %s SET %s = ? WHERE %s = ? AND %[2]s = ?`, column.Table, column.Name, column.owner)
	for _, old := range outdated {
		newValue, err := db.rewrapValue(old.owner, old.field, old.value)
		if err != nil {
			lost++
			continue
		}
		if err := tx.Exec(update, newValue, old.owner, old.value); err != nil {
			return lost, err
		}
	}

	return lost, nil
}

func (db *DB) encodedEpoch() []byte { return binary.BigEndian.AppendUint32(nil, db.Keys.KEK.Epoch()) }

// rewrapValue leaves the ciphertext unchanged.
func (db *DB) rewrapValue(owner, field string, value []byte) ([]byte, error) {
	oldWrappedKey, ciphertext, err := splitValue(value)
	if err != nil {
		return nil, err
	}

	epoch := db.encodedEpoch()
	keyOwner := vault.Owner{Subject: owner, Record: field}
	wrappedKey, err := db.Keys.KEK.Rewrap(keyOwner, vault.KeyID(ciphertext.KeyId), oldWrappedKey)
	if err != nil {
		return nil, err
	}
	if wrappedKey == nil { // the key already uses the current KEK; only the header's epoch was out of date
		wrappedKey = oldWrappedKey
	}

	return slices.Concat(epoch, wrappedKey, value[headerBytes:]), nil
}

// checkEpochs verifies that the key file has every KEK version (epoch) that account names were encrypted with. It fails
// with people/kek-expired if a needed KEK was destroyed, and with people/kek-wrong if the database is newer than the
// key file.
func (db *DB) checkEpochs(ctx context.Context) error {
	// Each encrypted name starts with its four-byte epoch.
	return db.Read(ctx).Query(`SELECT DISTINCT substr(name, 1, 4) FROM account`).Each(func(row *sql.Rows) error {
		var encodedEpoch []byte
		if err := row.Scan(&encodedEpoch); err != nil || len(encodedEpoch) != kekVersionBytes {
			return err
		}

		epoch := binary.BigEndian.Uint32(encodedEpoch)
		switch {
		case db.Keys.KEK.Has(epoch):
			return nil
		case epoch < db.Keys.KEK.Epoch():
			return decider.Refuse("people/kek-expired", "file", fileName)
		default:
			return decider.Refuse("people/kek-wrong", "file", keys.KEKFile)
		}
	})
}
