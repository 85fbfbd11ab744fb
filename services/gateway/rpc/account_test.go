package rpc

import (
	"bytes"
	"strings"
	"testing"

	"github.com/google/uuid"
)

func TestInvitationCodesAcceptTypedVariants(t *testing.T) {
	t.Parallel()

	seen := map[string]bool{}
	for range 1000 {
		c, err := newCode()
		if err != nil || len(c) != 6 || strings.ContainsAny(c, "01IOL") || !invitationLookup(c).Code {
			t.Fatalf("%q %v", c, err)
		}
		seen[c] = true
	}

	if len(seen) < 990 {
		t.Errorf("%d different codes of 1000", len(seen))
	}

	for typed, code := range map[string]bool{
		"abc-d23": true, " ab cd 23 ": true, "ABCD2": false, "ABCD20": false, "htyBjrMVcvIJO08EOyThBw": false, "": false,
	} {
		if invitationLookup(typed).Code != code {
			t.Errorf("%q is taken for a code: %v", typed, !code)
		}
	}

	if !bytes.Equal(invitationLookup("abc-d23").Secret, invitationLookup("ABCD23").Secret) ||
		bytes.Equal(invitationLookup("htyBjrMVcvIJO08EOyThBw").Secret, invitationLookup("HTYBJRMVCVIJO08EOYTHBW").Secret) {
		t.Error("codes are read in any writing, and secrets as they are")
	}
}

func TestDerivedCommandIDsAreDeterministic(t *testing.T) {
	t.Parallel()
	from := uuid.Must(uuid.NewV7())
	one, again, other := derivedID(from, "a"), derivedID(from, "a"), derivedID(from, "b")

	id, err := uuid.Parse(one)
	if err != nil || id.Version() != 7 || id.Variant() != uuid.RFC4122 || one != again || one == other ||
		id.Time() != from.Time() {
		t.Errorf("%s, %s, %s from %s", one, again, other, from)
	}
}
