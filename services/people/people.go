// Package people holds the link between pseudonyms and people, which no other service has. It encrypts (seals)
// names and free texts before they go into the log, decrypts them for authorized readers, and assigns a random
// pseudonym to each participant of an initiative.
//
//	gateway, import ──people.seal──► a new key for each text, durable ──► sealed texts ──► ledger ──► log
//	views, gateway  ──people.open──► texts, or that they were erased
//	gateway, import ──people.enrol─► pseudonyms, durable
//	views           ──people.destroy► destroys the keys of corrected or withdrawn texts
//	gateway, clerk  ──people.ask_to_forget, leaving, forget─► erases a person (forgetting.go)
//	gateway         ──people.news───► sends people their news (news.go)
//	gateway         ──people.identify, enter, invite …─► devices, accounts and permissions (accounts.go)
//
// The log is never deleted, so it contains only ciphertext. The keys are in a separate SQLite file, never in NATS,
// with its own folder and backups: destroying a key makes its text unreadable in every copy of the log.
//
// Invariants:
//   - A key is on disk before its sealed text leaves the service. So after a power failure every text in the log
//     has its key.
//   - Each text has its own key, so that one contribution can be erased without the others of the same person.
//   - No file, log line or error contains a name, text, short id, secret or token. The files contain pseudonyms,
//     ids, hashes and wrapped keys.
//
// The permissions of the bus and the gateway decide who may send requests. There must be only one instance, because
// a second one would have other keys.
//
// The log gets seats, names and consents from commands that the gateway sends to the ledger.
package people

import (
	"context"
	"encoding/hex"
	"errors"
	"log/slog"
	"maps"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/typed"
	"tavolo/pkg/vault"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

const (
	// textCharactersMax is the maximum length of a text: about eight printed pages.
	textCharactersMax = 20_000
	// maxTexts is the maximum number of texts or short ids in a
	// request. A request of this size delays others by less than 0.2 s.
	maxTexts = 5_000
	// idBytesMax is the maximum length of a workspace id, initiative id, field name or short id.
	idBytesMax = 200
	// loggedKeysMax is the maximum number of key ids in a log line about texts that cannot be decrypted.
	loggedKeysMax = 5
)

type Options struct {
	// Conn is the service's own connection. Stop does not close it.
	Conn *nats.Conn
	// Dir is the folder of the databases and the KEK, for these files only. It is created if it is missing.
	Dir string
	// ErasureListCopy is the path of a second copy of the list of erased
	// people, on another disk. Empty means that there is none.
	ErasureListCopy string
	// Mirror stores everything on a second machine before it is confirmed. Nil: there is none.
	Mirror sqlite.Mirror
	// Logger defaults to slog.Default.
	Logger *slog.Logger
	// Mail is the server for e-mail. Nil disables e-mail, and people cannot enter an address.
	Mail *Mail
	// PublicURL is the base address of links in messages. With https, browser notifications are available too.
	PublicURL string
	// Login is the department's own login. Nil: there is none.
	Login *Login
	// Loopback allows browser notifications to this machine, and a login there. For tests only.
	Loopback bool
	// NewsInterval is the interval between checks for news. 0 means newsInterval.
	NewsInterval time.Duration
	// Now returns the current time for invitations and devices. Nil means the system clock.
	Now func() time.Time
}

type Service struct {
	keys     *keyStore
	accounts *accounts
	log      *slog.Logger
	news     *news
	stop     func()
}

// Start opens or creates the key store and handles requests until Stop.
//
// It refuses to start if other users can read the keys (people/key-file-open, sqlite/open-to-others), if part of
// the store is missing (people/kek-missing, people/keys-missing), or if the KEK does not fit the store
// (people/kek-wrong, people/kek-damaged), or does not exist any more (people/kek-expired). With such a store, every text
// would appear as erased.
func Start(o Options) (*Service, error) {
	s := &Service{log: o.Logger}
	if s.log == nil {
		s.log = slog.Default()
	}

	var err error
	if s.keys, err = openKeys(o.Dir, o.Mirror); err != nil {
		return nil, err
	}
	if s.accounts, err = openAccounts(o, s.keys, s.log); err != nil {
		return nil, errors.Join(err, s.keys.close())
	}

	endpoints := map[string]bus.Handler{
		"people.seal":    typedHandler(s.seal),
		"people.open":    typedHandler(s.open),
		"people.enrol":   typedHandler(s.enrol),
		"people.destroy": typedHandler(s.destroy),
	}

	maps.Copy(endpoints, s.accounts.endpoints())
	maps.Copy(endpoints, s.accounts.evaluatorEndpoints())
	maps.Copy(endpoints, s.accounts.tokenEndpoints())
	maps.Copy(endpoints, s.accounts.rightEndpoints())
	maps.Copy(endpoints, s.accounts.passkeyEndpoints())
	maps.Copy(endpoints, openLogins(o, s.accounts).endpoints())

	if s.news, err = openNews(o, s.accounts, s.log); err != nil {
		return nil, errors.Join(err, s.accounts.close(), s.keys.close())
	}
	if err := s.accounts.repeatErasures(context.Background()); err != nil { // before the service handles requests
		return nil, errors.Join(err, s.accounts.close(), s.keys.close())
	}

	maps.Copy(endpoints, s.news.endpoints())
	for _, event := range securityEvents {
		endpoints["people."+event] = s.logEvent(event, endpoints["people."+event])
	}

	if s.stop, err = bus.Serve(o.Conn, bus.People, "1.0.0", endpoints); err != nil {
		return nil, errors.Join(err, s.accounts.close(), s.keys.close())
	}

	s.news.start()
	s.news.repeat(nil, s.accounts.endRights, "people: rights did not end after their last day; tried again later")
	return s, nil
}

// HasSealed reports whether the store in dir has ever sealed a
// text, and so whether there must be a log. Call it before Start.
func HasSealed(dir string) (sealed bool, err error) {
	db, err := sqlite.Open(filepath.Join(dir, keysFile), sqlite.Options{Durable: true, SecureDelete: true})
	if err != nil {
		return false, err
	}
	err = db.Read().QueryRow(`SELECT EXISTS (SELECT 1 FROM key)`).Scan(&sealed)
	return sealed, errors.Join(err, db.Close())
}

// Lacks reports whether the store has no record of one of these keys. The store is then older than the log, or
// belongs to another one. Destroyed keys still have a record.
func (s *Service) Lacks(ctx context.Context, ids [][]byte) (bool, error) {
	known, err := s.keys.find(ctx, ids)
	for _, id := range ids {
		if _, ok := known[string(id)]; !ok {
			return true, err
		}
	}
	return false, err
}

// Stop waits for requests in progress and closes the databases.
func (s *Service) Stop() error {
	s.stop()
	s.news.stop()
	return errors.Join(s.accounts.close(), s.keys.close())
}

// typedHandler turns a handler of typed messages into a handler of bytes.
func typedHandler[Q any, R proto.Message, PQ interface {
	*Q
	proto.Message
}](handle func(context.Context, PQ) (R, error)) bus.Handler {
	return bus.Typed(handle, decider.Refuse("people/request-unreadable"))
}

// seal encrypts each text with a new key. When it returns, either all keys are durable or none exists. It stores no
// key for texts about erased people, which therefore can never be read.
//
// A repeated request creates new keys. The unused first ones are destroyed when the
// person is erased. Reusing them would save about 0.3 kB per text, but the repeated
// request may contain another text, and a destroyed key must never come back.
func (s *Service) seal(ctx context.Context, req *peoplev1.SealRequest) (*peoplev1.SealResponse, error) {
	if err := checkSeal(req); err != nil {
		return nil, err
	}

	resp := &peoplev1.SealResponse{Sealed: make([]*eventv1.Sealed, len(req.Words))}
	var keys []newKey
	gone := map[string]bool{}
	for i, w := range req.Words {
		key := vault.NewKey()
		sealed, err := vault.Seal(key, vault.Place{Workspace: req.Workspace, Commit: w.Commit, Field: w.Field}, w.Text)
		if err != nil {
			return nil, err
		}

		resp.Sealed[i] = sealed
		if _, looked := gone[w.Subject]; !looked {
			gone[w.Subject] = s.accounts.erasureList.has(req.Workspace, w.Subject)
		}
		if gone[w.Subject] { // minutes from before the erasure may name the person again; the ledger refuses them later
			continue
		}

		keys = append(keys, newKey{vault.KeyID(sealed.KeyId), key, vault.Owner{Workspace: req.Workspace, Subject: w.Subject, Record: w.Commit + "/" + strconv.Itoa(i)}})
	}

	if size := proto.Size(resp); size > bus.MaxPayload {
		return nil, decider.Refuse("people/answer-too-large", "bytes", strconv.Itoa(size), "limit", strconv.Itoa(bus.MaxPayload))
	}
	if err := s.keys.add(ctx, keys); err != nil {
		return nil, err
	}

	return resp, nil
}

func checkSeal(req *peoplev1.SealRequest) error {
	if err := checkCount(len(req.Words)); err != nil {
		return err
	}
	if !isID(req.Workspace) {
		return malformed("workspace", 0)
	}

	for i, w := range req.Words {
		switch {
		case !isUUID(w.GetCommit()):
			return malformed("commit", i+1)
		case w.Subject != "" && !isUUID(w.Subject): // a short id would be stored in plain text
			return malformed("subject", i+1)
		case !isID(w.Field):
			return malformed("field", i+1)
		case w.Text == "": // in a response, an empty text means that it cannot be decrypted
			return decider.Refuse("people/text-empty", "number", strconv.Itoa(i+1))
		}

		if over := typed.Over(w.Text, textCharactersMax); over > 0 {
			return decider.Refuse("people/text-too-long", "over", strconv.Itoa(over), "number", strconv.Itoa(i+1), "limit", strconv.Itoa(textCharactersMax))
		}
	}

	return nil
}

// open decrypts texts. Each result has the text, or Gone if the key was destroyed or is unknown. If neither is set,
// the key exists but does not decrypt the text, because the text was changed, moved, or sealed by a newer version.
//
// Such a text does not fail the request, because one damaged commit would then hide a whole workspace. The service
// logs the ids of the keys as an error.
func (s *Service) open(ctx context.Context, req *peoplev1.OpenRequest) (*peoplev1.OpenResponse, error) {
	if err := checkCount(len(req.Words)); err != nil {
		return nil, err
	}
	if !isID(req.Workspace) {
		return nil, malformed("workspace", 0)
	}

	ids := make([][]byte, len(req.Words))
	for i, w := range req.Words {
		ids[i] = w.GetSealed().GetKeyId()
	}

	kept, err := s.keys.find(ctx, ids)
	if err != nil {
		return nil, err
	}

	resp := &peoplev1.OpenResponse{Words: make([]*peoplev1.OpenedWords, len(req.Words))}
	var unopened []string
	for i, w := range req.Words {
		opened := &peoplev1.OpenedWords{}
		resp.Words[i] = opened
		k, known := kept[string(ids[i])]
		if len(ids[i]) == len(vault.KeyID{}) && (!known || k.wrapped == nil) {
			opened.Gone = true
			continue
		}

		key, err := s.keys.unwrap(ids[i], k)
		if err == nil {
			opened.Text, err = vault.Open(key, vault.Place{Workspace: req.Workspace, Commit: w.GetCommit(), Field: w.GetField()}, w.GetSealed())
		}

		if err != nil {
			unopened = append(unopened, hex.EncodeToString(ids[i]))
		}
	}

	if len(unopened) > 0 {
		s.log.ErrorContext(ctx, "people: texts do not open: the log or the key store was changed, or a newer program sealed them; compare with a backup",
			"correlation", bus.Correlation(ctx), "texts", len(unopened), "keys", strings.Join(unopened[:min(len(unopened), loggedKeysMax)], " "))
	}

	return resp, nil
}

// destroy destroys keys. When it returns without an error, no file of the store contains them any more.
func (s *Service) destroy(ctx context.Context, req *peoplev1.DestroyRequest) (*peoplev1.DestroyResponse, error) {
	if err := checkCount(len(req.Keys)); err != nil {
		return nil, err
	}
	return &peoplev1.DestroyResponse{}, s.keys.destroy(ctx, req.Keys)
}

// enrol returns the pseudonyms of short ids. A short id always has the same pseudonym within an initiative. New
// pseudonyms are durable when it returns. Short ids are compared byte by byte.
func (s *Service) enrol(ctx context.Context, req *peoplev1.EnrolRequest) (*peoplev1.EnrolResponse, error) {
	if err := checkCount(len(req.Refs)); err != nil {
		return nil, err
	}
	if !isID(req.Workspace) {
		return nil, malformed("workspace", 0)
	}
	if !isID(req.Initiative) {
		return nil, malformed("initiative", 0)
	}

	for i, ref := range req.Refs {
		if !isID(ref) {
			return nil, malformed("ref", i+1)
		}
	}

	participants, err := s.keys.pseudonyms(ctx, req.Workspace, req.Initiative, req.Refs)
	if err != nil {
		return nil, err
	}

	return &peoplev1.EnrolResponse{Participants: participants}, nil
}

func checkCount(n int) error {
	if n > maxTexts {
		return decider.Refuse("people/too-many-words", "count", strconv.Itoa(n), "limit", strconv.Itoa(maxTexts))
	}
	return nil
}

// malformed refuses an id without quoting it, because it may be
// a name. number counts from 1; 0 means that there is only one.
func malformed(what string, number int) error {
	if number == 0 {
		return decider.Refuse("people/id-malformed", "what", what)
	}
	return decider.Refuse("people/id-malformed", "what", what, "number", strconv.Itoa(number))
}

func isID(s string) bool { return s != "" && len(s) <= idBytesMax }

// isUUID accepts only the canonical form in lower case.
func isUUID(s string) bool {
	return len(s) == 36 && uuid.Validate(s) == nil && s == strings.ToLower(s)
}
