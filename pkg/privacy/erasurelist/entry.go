// Package erasurelist keeps the list of erasures: everything that a restore must not bring back.
//
// The list is a text file with one JSON entry a line. It holds ids and numbers, and nothing personal. Lines are only
// appended, and their order has no meaning, so two copies are merged by taking the lines of both.
//
// A person and a key are erased for good. A withdrawal can be undone by a later entry about the same subject.
// The list also says where texts have a name that was destroyed, because an older backup has those texts, and
// the name can no longer be searched for.
package erasurelist

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
)

// Kind says what a withdrawal is about, and what its IDs are. The values are stored.
type Kind string

// The kinds that the record states.
const (
	File           Kind = "file"    // workspace, session, name of the file
	Consent        Kind = "consent" // workspace, initiative, participant, code
	PublicGroup    Kind = "public"  // workspace, initiative
	PublicPlaces   Kind = "places"  // workspace, initiative
	NamesInMinutes Kind = "names"   // workspace, initiative
	AnswerLink     Kind = "link"    // workspace, initiative or decision, letter or ""
	Departure      Kind = "left"    // workspace, initiative, participant
	Removal        Kind = "removed" // workspace, initiative, participant
)

// The kinds that the people service stores. A tag tells one secret of an account from the next.
const (
	Request       Kind = "request"      // id of a request for erasure; see Entry.Plan
	SignIn        Kind = "sign-in"      // device, account
	Right         Kind = "right"        // account, workspace, initiative; see Entry.Grant
	LastDay       Kind = "last-day"     // account, workspace; see Entry.Grant
	Invitation    Kind = "invitation"   // id
	Token         Kind = "token"        // id
	Passkey       Kind = "passkey"      // account, id
	Card          Kind = "card"         // account, tag
	RecoveryWords Kind = "words"        // account, tag
	Login         Kind = "login"        // account, tag
	Channel       Kind = "channel"      // id of a member's e-mail address or browser
	Organisation  Kind = "organisation" // id of an address that is invited to a questionnaire
)

// Answers is the kind that the ballots service stores: the answers without names to a questionnaire that has ended. Its
// IDs are the workspace and the questionnaire.
const Answers Kind = "answers"

// The kinds that the feeds service stores.
const (
	Follower     Kind = "follower"     // id
	Subscription Kind = "subscription" // id
	Webhook      Kind = "webhook"      // id
)

// IDCounts has the number of IDs of each kind.
var IDCounts = map[Kind]int{
	File: 3, Consent: 4, PublicGroup: 2, PublicPlaces: 2, NamesInMinutes: 2, AnswerLink: 3, Departure: 3, Removal: 3,
	Request: 1, SignIn: 2, Right: 3, LastDay: 2, Invitation: 1, Token: 1, Passkey: 2, Card: 2, RecoveryWords: 2, Login: 2,
	Channel: 1, Organisation: 1, Follower: 1, Subscription: 1, Webhook: 1, Answers: 2, Workspace: 1,
}

// NoMembership is the Grant of a right whose membership was deleted. 0 is that of a blocked person.
const NoMembership = -1

// Entry is one line of the list: a person, some keys, a name's position, or a withdrawal.
type Entry struct {
	// Earlier versions read only these three fields, and erase whom they name. No other kind of entry may use them.
	Account   string     `json:"account,omitempty"`
	Workspace string     `json:"workspace,omitempty"` // empty means all workspaces
	Seats     [][]string `json:"seats,omitempty"`     // one {workspace, initiative, pseudonym} for each group joined

	// Keys are the ids of destroyed keys.
	Keys [][]byte `json:"keys,omitempty"`

	Name NamePosition `json:"name,omitzero"`

	// Kind and IDs are the subject of a withdrawal.
	Kind Kind     `json:"kind,omitempty"`
	IDs  []string `json:"ids,omitempty"`
	// At orders the entries of one subject, in Unix microseconds. If it is 0, Add makes the entry the latest. Keys
	// have it too, so that a restore can tell how recent a copy of the list is.
	At int64 `json:"at,omitempty"`
	// Sequence is that of the commit which states the withdrawal, and which was recorded at At.
	Sequence uint64 `json:"seq,omitempty"`
	// Undone says that the subject was given again, or that a request has ended.
	Undone bool `json:"undone,omitempty"`
	// Grant is the most that a Right may be. It also holds if the entry is Undone. For a LastDay it is the latest
	// end of the right, in Unix seconds.
	Grant int  `json:"grant,omitempty"`
	Plan  Plan `json:"plan,omitzero"`
}

// NamePosition is the stored form of peoplev1.NamePosition.
type NamePosition struct {
	Key          []byte   `json:"key"`
	Word         uint32   `json:"word"`
	Words        uint32   `json:"words"`
	Initiative   string   `json:"initiative"`
	Participants []string `json:"participants,omitempty"`
	InNotes      bool     `json:"in_notes,omitempty"`
}

// Plan says whom a Request is to erase, and when.
type Plan struct {
	Account     string `json:"account,omitempty"`
	Workspace   string `json:"workspace,omitempty"`
	Initiative  string `json:"initiative,omitempty"`
	Participant string `json:"participant,omitempty"`
	Due         int64  `json:"due,omitempty"` // Unix seconds
	Begun       bool   `json:"begun,omitempty"`
}

// Withdrawal returns the entry that withdraws a subject now.
func Withdrawal(kind Kind, ids ...string) Entry { return Entry{Kind: kind, IDs: ids} }

func (e Entry) subject() string { return string(e.Kind) + " " + strings.Join(e.IDs, " ") }

func (e Entry) isPerson() bool { return e.Account != "" || len(e.Seats) > 0 }

// isWellFormed accepts a kind that it does not know, so that the lines of a later version are kept.
func (e Entry) isWellFormed() bool {
	count, isKnown := IDCounts[e.Kind]
	isMalformedSeat := func(ids []string) bool { return len(ids) != 3 }
	return (!isKnown || len(e.IDs) == count) && !slices.ContainsFunc(e.Seats, isMalformedSeat)
}

// sumField ends a line. It holds the CRC-32 of the text before it, because a damaged id would still be an id.
const sumField = `,"sum":"`

func withSum(body string) string {
	return fmt.Sprintf(`%s%s%08x"}`, body, sumField, crc32.ChecksumIEEE([]byte(body)))
}

func encode(entry Entry) (line string, err error) {
	text, err := json.Marshal(entry)
	if err != nil || !entry.isWellFormed() || string(text) == "{}" {
		return "", fmt.Errorf("erased: malformed entry of kind %q", entry.Kind)
	}
	return withSum(strings.TrimSuffix(string(text), "}")), nil
}

func decode(line string) (entry Entry, isIntact bool) {
	decoder := json.NewDecoder(strings.NewReader(line))
	body, _, hasSum := strings.Cut(line, sumField)
	if !hasSum {
		decoder.DisallowUnknownFields()
	}
	if decoder.Decode(&entry) != nil || decoder.InputOffset() != int64(len(line)) || !entry.isWellFormed() {
		return Entry{}, false
	}

	if hasSum {
		return entry, line == withSum(body)
	}
	return entry, entry.Kind == "" && entry.Keys == nil && entry.Name.Key == nil // earlier versions listed people, without a sum
}
