// Package logproof lets outsiders verify that an event log has not been altered.
//
// The stored commits of a workspace are the leaves of a Merkle tree (RFC 6962). From time to time, the installation
// signs a checkpoint: four lines with the number of commits and the root hash, which fit into a QR code. With an
// earlier checkpoint, anyone can verify that today's log begins with exactly the same commits. The check fails if a
// commit was changed, removed or inserted.
//
//	commits ──Leaf──► Tree ──Root──► Checkpoint ──Key.Sign──► text: on minutes, in exports, in browsers
//
// This proves that nothing has changed since the checkpoint, not that the content was true. Erasing a text by
// destroying its key does not affect the proof, because the leaves contain ciphertext.
//
// A Signer stores the checkpoints, and package datadir rejects a data folder that does not match them.
package logproof

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"tavolo/pkg/domain/decider"
)

const (
	// originPrefix starts the first line of a checkpoint; the workspace follows.
	originPrefix = "tavolo/"
	// keyName is the key name in signatures. It is the same for all installations, which are distinguished by the key
	// hash that follows it.
	keyName = "tavolo"
)

// Checkpoint is a fingerprint of a workspace's event log at one time: the number of commits and their Merkle root hash.
type Checkpoint struct {
	Workspace string
	// Size is the number of commits.
	Size uint64
	// Root is the Merkle tree hash over those commits.
	Root tlog.Hash
	// At is the time of signing, in whole seconds, by the installation's clock.
	At time.Time
}

// Signed is a signed checkpoint: the size and root hash of an event log, with the text that carries the signature.
type Signed struct {
	Checkpoint
	// Text is the form that people and programs store: the four lines of the checkpoint, an empty line, and the signature.
	Text string
}

// text returns the four lines that the signature covers.
func (c Checkpoint) text() string {
	return fmt.Sprintf("%s%s\n%d\n%s\n%s\n", originPrefix, c.Workspace, c.Size, c.Root, c.At.UTC().Format(time.RFC3339))
}

// parseCheckpoint parses the four lines of an unsigned checkpoint. ok is false unless the text is exactly what
// Checkpoint.text would produce.
func parseCheckpoint(text string) (c Checkpoint, ok bool) {
	lines := strings.Split(text, "\n")
	if len(lines) != 5 || lines[4] != "" { // the newline of the fourth line leaves an empty fifth element
		return c, false
	}

	var hasOrigin bool
	var sizeErr, rootErr, timeErr error
	c.Workspace, hasOrigin = strings.CutPrefix(lines[0], originPrefix)
	c.Size, sizeErr = strconv.ParseUint(lines[1], 10, 63)
	c.Root, rootErr = tlog.ParseHash(lines[2])
	c.At, timeErr = time.Parse(time.RFC3339, lines[3])

	allParsed := hasOrigin && errors.Join(sizeErr, rootErr, timeErr) == nil
	return c, allParsed && c.text() == text
}

// Key signs the checkpoints of an installation (Ed25519).
type Key struct {
	signer note.Signer
	public string
}

// NewKey generates a private signing key, encoded as one line of text. Store it in a file that only its owner can read.
func NewKey() (secret string, err error) {
	secret, _, err = note.GenerateKey(rand.Reader, keyName)
	return secret, err
}

// ReadKey parses a private key that NewKey generated.
func ReadKey(secret string) (*Key, error) {
	secret = strings.TrimSpace(secret)
	signer, err := note.NewSigner(secret)
	if err != nil {
		return nil, fmt.Errorf("history: parse signing key: %w", err)
	}

	public, err := derivePublicKey(secret)
	return &Key{signer: signer, public: public}, err
}

func derivePublicKey(secret string) (string, error) {
	parts := strings.SplitN(secret, "+", 5)
	data, err := base64.StdEncoding.DecodeString(parts[len(parts)-1])
	if err != nil || len(data) != 1+ed25519.SeedSize {
		return "", errors.New("history: parse signing key: invalid seed")
	}

	seed := data[1:] // the first byte names the algorithm
	public, _ := ed25519.NewKeyFromSeed(seed).Public().(ed25519.PublicKey)
	return note.NewEd25519VerifierKey(keyName, public)
}

// Public returns the public key as one line of text. Anyone can verify this installation's checkpoints with it.
func (k *Key) Public() string { return k.public }

// Sign signs a checkpoint.
func (k *Key) Sign(c Checkpoint) (Signed, error) {
	text, err := note.Sign(&note.Note{Text: c.text()}, k.signer)
	return Signed{Checkpoint: c, Text: string(text)}, err
}

// The error codes of Open and OpenText.
const (
	// CodeNoCheckpoint means that the text contains no checkpoint.
	CodeNoCheckpoint = "history/no-checkpoint"
	// CodeUnsigned means that the text was not signed with the given key, or was changed afterwards.
	CodeUnsigned = "history/unsigned"
)

// SignText signs a text that is not a checkpoint, and returns it with the signature appended. The text must end with a
// newline, and must not begin like a checkpoint.
func (k *Key) SignText(text string) (string, error) {
	if strings.HasPrefix(text, originPrefix) {
		return "", errors.New("history: checkpoints must be signed with Key.Sign, not with Key.SignText")
	}

	signed, err := note.Sign(&note.Note{Text: text}, k.signer)
	return string(signed), err
}

// OpenText verifies the signature of a text from SignText or Sign, and returns the text without the signature. As in
// note.Open, to "open" a signed text means to verify and unwrap it.
func OpenText(signed, publicKey string) (string, error) {
	verifier, err := note.NewVerifier(strings.TrimSpace(publicKey))
	if err != nil {
		return "", decider.Refuse("history/no-key")
	}

	verified, err := note.Open([]byte(signed), note.VerifierList(verifier))
	if err != nil {
		return "", decider.Refuse(CodeUnsigned)
	}

	// note.Open ignores the unused bits in a signature's last base64 character. Reject changes to those bits too.
	for _, signature := range verified.Sigs {
		if _, err := base64.StdEncoding.Strict().DecodeString(signature.Base64); err != nil {
			return "", decider.Refuse(CodeUnsigned)
		}
	}

	return verified.Text, nil
}

// Open parses a signed checkpoint and verifies its signature with a public key.
func Open(text, publicKey string) (signed Signed, err error) {
	verifiedText, err := OpenText(text, publicKey)
	if err != nil {
		return signed, err
	}

	checkpoint, ok := parseCheckpoint(verifiedText)
	if !ok {
		return signed, decider.Refuse(CodeNoCheckpoint)
	}

	return Signed{Checkpoint: checkpoint, Text: text}, nil
}
