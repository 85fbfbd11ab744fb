package site

import (
	"crypto/hmac"
	"crypto/sha256"
	"math/big"
	"strings"

	"tavolo/internal/call/ballotcall"
	"tavolo/pkg/bus"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
)

// Codes on paper, for secret votes and for questionnaires. A code is sent in the body of a form and never in an
// address, so that no history, log or proxy stores it.

// codeLength is the length of a code: 8e11 codes, of which only a few are valid at a time.
const codeLength = 8

// deriveCode derives a person's code from the command id of the form. A form sent twice therefore yields the same
// codes, and printed codes stay valid. After a restart the key is new, and the ballots service refuses the repeated
// form.
func (s *Site) deriveCode(commandID, person string) string {
	mac := hmac.New(sha256.New, s.CodeKey)
	mac.Write([]byte(commandID + "\n" + person))
	number := new(big.Int).SetBytes(mac.Sum(nil))
	base := big.NewInt(int64(len(rpc.CodeAlphabet)))
	digit := new(big.Int)

	code := make([]byte, codeLength)
	for i := range code {
		number.DivMod(number, base, digit)
		code[i] = rpc.CodeAlphabet[digit.Int64()]
	}

	return string(code)
}

// GiveCodes sends a command that gives a code to each of the people, and returns the codes by person.
func GiveCodes(r *Request, command *commandv1.Command, people []string) (map[string]string, error) {
	codes := map[string]string{}
	command.Box = &commandv1.BoxWork{}
	for _, person := range people {
		codes[person] = r.deriveCode(command.Id, person)
		command.Box.Codes = append(command.Box.Codes, access.HashSecret(codes[person]))
	}

	_, err := bus.Call(r.Context(), r.Conn, ballotcall.Execute, command)
	return codes, err
}

// HashCode returns the hash of a typed code, ignoring case, spaces and hyphens.
func HashCode(code string) []byte {
	isSeparator := func(r rune) bool { return r == ' ' || r == '-' || r == '\u00a0' }
	return access.HashSecret(strings.ToUpper(strings.Join(strings.FieldsFunc(code, isSeparator), "")))
}

// LookUpCode returns the holder of a typed code and its vote or questionnaire. Wrong codes are rate-limited.
func LookUpCode(r *Request, code string) (*ballotsv1.CodeResponse, error) {
	return rpc.CallWithCode(r.Context(), r.API, ballotcall.LookUpCode, &ballotsv1.CodeRequest{Code: HashCode(code)})
}
