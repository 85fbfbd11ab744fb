package site

import (
	"crypto/hmac"
	"crypto/sha256"
	"math/big"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ballotcall"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
)

// A paper code is a short printed secret with which a person answers a questionnaire from any device. Browsers send the
// code in the body of a form and never in a URL, so that no browser history, log or proxy stores it.

// codeLength is the number of characters in a paper code. It allows about 8e11 different codes, and only a few codes
// are valid at any time.
const codeLength = 8

// deriveCode returns a person's one-time paper code, which is an HMAC of the command id and the person. Resubmitting
// the form therefore shows the same codes that were issued the first time.
//
// A restart changes CodeKey. A form that is resubmitted after a restart yields other codes, so the ballots service
// rejects it.
func (s *Site) deriveCode(commandID, person string) string {
	return s.DeriveSecret(commandID+"\n"+person, codeLength)
}

// DeriveSecret returns a secret that can be typed from paper. It is the same for a subject until the next restart.
func (s *Site) DeriveSecret(subject string, length int) string {
	mac := hmac.New(sha256.New, s.CodeKey)
	mac.Write([]byte(subject))
	number := new(big.Int).SetBytes(mac.Sum(nil))
	base := big.NewInt(int64(len(rpc.CodeAlphabet)))
	digit := new(big.Int)

	code := make([]byte, length)
	for i := range code {
		number.DivMod(number, base, digit)
		code[i] = rpc.CodeAlphabet[digit.Int64()]
	}

	return string(code)
}

// GiveCodes issues a one-time code to each person, to be handed out on paper. It sends command to the ballots service
// with only the hashes of the codes. It returns the plaintext codes, keyed by person.
func GiveCodes(r *Request, command *commandv1.Command, people []string) (map[string]string, error) {
	codesByPerson := map[string]string{}
	command.Box = &commandv1.BoxWork{}
	for _, person := range people {
		codesByPerson[person] = r.deriveCode(command.Id, person)
		command.Box.Codes = append(command.Box.Codes, access.HashSecret(codesByPerson[person]))
	}

	_, err := bus.Call(r.Context(), r.Conn, ballotcall.Execute, command)
	return codesByPerson, err
}

// HashCode hashes a printed one-time code that a user typed in. It ignores case, spaces and hyphens.
func HashCode(code string) []byte {
	isSeparator := func(r rune) bool { return r == ' ' || r == '-' || r == '\u00a0' }
	withoutSeparators := strings.Join(strings.FieldsFunc(code, isSeparator), "")
	return access.HashSecret(strings.ToUpper(withoutSeparators))
}

// LookUpCode returns the person to whom a paper code was issued, and the questionnaire for which it is valid.
// Attempts with wrong codes are rate-limited.
func LookUpCode(r *Request, code string) (*ballotsv1.CodeResponse, error) {
	return r.API.CallWithCode(r.Context(), ballotcall.LookUpCode, &ballotsv1.CodeRequest{Code: HashCode(code)})
}
