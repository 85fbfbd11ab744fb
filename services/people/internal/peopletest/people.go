package peopletest

import (
	"cmp"
	"crypto/sha256"
	"testing"

	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
)

// Short names for the permission levels.
const (
	Read       = apiv1.Grant_GRANT_READ
	TakePart   = apiv1.Grant_GRANT_TAKE_PART
	Facilitate = apiv1.Grant_GRANT_FACILITATE
	Administer = apiv1.Grant_GRANT_ADMINISTER
)

// Person is a signed-in test user, as the Identify request returns it: an account id, a device id and memberships.
type Person = *peoplev1.IdentifyResponse

// Pseudonym returns the person's participant pseudonym in their first membership.
func Pseudonym(person Person) string { return person.Memberships[0].Participant }

// Hash returns the SHA-256 of a secret, which is the form in which the gateway sends secrets. It returns nil for "".
func Hash(secret string) []byte {
	if secret == "" {
		return nil
	}
	sum := sha256.Sum256([]byte(secret))
	return sum[:]
}

// NewID returns a new UUIDv7.
func NewID() string { return accountdb.NewID() }

// EnterForm holds a test's input for accepting an invitation.
type EnterForm struct {
	// Secret is the invitation's secret, and ID is the request id (default: random). Token is the device's current
	// token, if any. NewToken is the token for a new device; by default the person's Name is used as the token.
	Secret, Name, Token, NewToken, ID, Constituency string
	// IsCode means that Secret is the invitation's short code. Shared means that several people use the device.
	IsCode, Shared bool
	// EndsEvaluation is the consent of an evaluator who joins a group.
	EndsEvaluation bool
}

// TryEnter accepts an invitation, which the API calls "entering". Unlike Enter, it returns an error instead of failing.
func (s *Server) TryEnter(e EnterForm) (*peoplev1.EnterResponse, error) {
	return Call(s, peoplecall.Enter, &peoplev1.EnterRequest{
		Invitation: &peoplev1.LookRequest{Secret: Hash(e.Secret), Code: e.IsCode},
		Token:      Hash(e.Token), NewToken: Hash(cmp.Or(e.NewToken, e.Name, "unused")), Kind: "phone",
		Entry: &apiv1.EnterRequest{
			Name: e.Name, Id: cmp.Or(e.ID, NewID()), Shared: e.Shared, Constituency: e.Constituency, EndsEvaluation: e.EndsEvaluation,
		},
	})
}

// Enter accepts an invitation, and fails the test on error.
func (s *Server) Enter(e EnterForm) *peoplev1.EnterResponse {
	s.T.Helper()
	return OK(s.TryEnter(e))(s.T)
}

// Join accepts an invitation as a new person on a personal device, and returns that person. For convenience, the
// device's token is the person's name, so tests can look the person up with Identify(name).
func (s *Server) Join(secret, name string) Person {
	s.T.Helper()
	s.Enter(EnterForm{Secret: secret, Name: name})
	return s.Identify(name)
}

// JoinFirst creates the first account, named Giulia, which administers the whole installation.
func (s *Server) JoinFirst() Person {
	s.T.Helper()
	setupInvitation := Must(s, peoplecall.InviteFirst, &peoplev1.FirstRequest{Secret: Hash("first")})
	WantEqual(s.T, "first link is needed", setupInvitation.Needed, true)
	return s.Join("first", "Giulia")
}

// Invite creates an invitation to the test workspace "dsm" that is valid for a week. The invitation's short code is the
// word "code", a space and the secret. maxUses 0 means unlimited.
func (s *Server) Invite(secret string, grant apiv1.Grant, initiative string, maxUses uint32) *peoplev1.InviteResponse {
	s.T.Helper()
	return Must(s, peoplecall.Invite, &peoplev1.InviteRequest{
		Secret: Hash(secret), Code: Hash("code " + secret),
		Invitation: &apiv1.InviteRequest{
			Workspace: "dsm", Initiative: initiative, Grant: grant, Hours: 7 * 24, Uses: maxUses,
		},
	})
}

// StartWithLink starts a server with one administrator and one open invitation. The invitation has the secret "link"
// and lets people take part in the test initiative "orari".
func StartWithLink(t testing.TB) *Server {
	t.Helper()
	s := Start(t)
	s.JoinFirst()
	s.Invite("link", TakePart, "orari", 0)
	return s
}

// StartWithGroup is like StartWithLink, and also adds the facilitator Elena (invited with the secret "lead") and the
// participant Dina.
func StartWithGroup(t testing.TB) (s *Server, elena, dina Person) {
	t.Helper()
	s = StartWithLink(t)
	s.Invite("lead", Facilitate, "orari", 0)
	return s, s.Join("lead", "Elena"), s.Join("link", "Dina")
}

// Identify returns who is signed in on the device with a token.
func (s *Server) Identify(token string) Person {
	s.T.Helper()
	return Must(s, peoplecall.Identify, &peoplev1.IdentifyRequest{Token: Hash(token)})
}

// Me returns the view of the person on a device.
func (s *Server) Me(device string) *apiv1.MeView {
	s.T.Helper()
	return Must(s, peoplecall.Me, &peoplev1.MeRequest{Device: device}).Me
}

// SignOut signs person out of the given device. The request comes from person.Device.
func (s *Server) SignOut(person Person, device string) (*peoplev1.SignOutResponse, error) {
	req := &peoplev1.SignOutRequest{Account: person.Account, Here: person.Device, Device: device}
	return Call(s, peoplecall.SignOut, req)
}

// Enrol returns the pseudonym of each short id (such as "t4") in an initiative of the test workspace "dsm".
func (s *Server) Enrol(initiative string, shortIDs ...string) []string {
	s.T.Helper()
	resp := Must(s, peoplecall.Enrol, &peoplev1.EnrolRequest{Workspace: "dsm", Initiative: initiative, Refs: shortIDs})
	return WantLen(s.T, "pseudonyms", resp.Participants, len(shortIDs))
}
