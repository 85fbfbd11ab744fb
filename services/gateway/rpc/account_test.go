package rpc

import (
	"bytes"
	"strings"
	"testing"
	"uuid"

	"tavolo/pkg/text/uuids"
)

func TestInvitationCodesAcceptTypedVariants(t *testing.T) {
	t.Parallel()

	seen := map[string]bool{}
	for range 1000 {
		code := newCode()
		if len(code) != 6 || strings.ContainsAny(code, "01IOL") || !invitationLookup(code).Code {
			t.Fatalf("newCode = %q, want six unambiguous characters", code)
		}
		seen[code] = true
	}

	if len(seen) < 990 {
		t.Errorf("%d different codes of 1000, want at least 990", len(seen))
	}

	for typed, isCode := range map[string]bool{
		"abc-d23": true, " ab cd 23 ": true, "ABCD2": false, "ABCD20": false, "htyBjrMVcvIJO08EOyThBw": false, "": false,
	} {
		if invitationLookup(typed).Code != isCode {
			t.Errorf("invitationLookup(%q).Code = %v, want %v", typed, !isCode, isCode)
		}
	}

	sameHash := func(a, b string) bool { return bytes.Equal(invitationLookup(a).Secret, invitationLookup(b).Secret) }
	if !sameHash("abc-d23", "ABCD23") {
		t.Error("two spellings of a code have different hashes, want the same")
	}
	if sameHash("htyBjrMVcvIJO08EOyThBw", "HTYBJRMVCVIJO08EOYTHBW") {
		t.Error("secrets that differ in case have the same hash, want different ones")
	}
}

func TestDerivedCommandIDsAreDeterministic(t *testing.T) {
	t.Parallel()
	base := uuid.NewV7()
	first, again, other := derivedID(base, "a"), derivedID(base, "a"), derivedID(base, "b")

	id, isV7 := uuids.ParseV7(first)
	hasStandardVariant := id[8]>>6 == 0b10
	hasSameTime := [6]byte(id[:]) == [6]byte(base[:])
	if !isV7 || !hasStandardVariant || !hasSameTime || first != again || first == other {
		t.Errorf("derivedID for a, a, b = %s, %s, %s; want UUIDv7s with the time of %s, equal for equal purposes",
			first, again, other, base)
	}
}
