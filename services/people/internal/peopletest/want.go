package peopletest

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/domain/decider"
)

// NoError ends the test if a step failed.
func NoError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// OK unwraps a (value, error) pair and fails the test on error, as in OK(os.ReadFile(name))(t).
func OK[T any](result T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		NoError(t, err)
		return result
	}
}

// ErrorOf returns only the error of a (value, error) pair.
func ErrorOf[T any](_ T, err error) error { return err }

// WantEqual compares two values, which may be protobuf messages.
func WantEqual[T any](t testing.TB, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got, protocmp.Transform(), cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// WantDifferent checks that got is not the unwanted value.
func WantDifferent[T comparable](t testing.TB, what string, got, unwanted T) {
	t.Helper()
	if got == unwanted {
		t.Errorf("%s = %#v, want another value", what, got)
	}
}

// WantLen ends the test unless a list has this length. It returns the list.
func WantLen[T any](t testing.TB, what string, list []T, length int) []T {
	t.Helper()
	if len(list) != length {
		t.Fatalf("%s = %v, want %d elements", what, list, length)
	}
	return list
}

// WantContains checks that a text contains all parts.
func WantContains(t testing.TB, what, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s does not contain %q:\n%s", what, part, text)
		}
	}
}

// WantLacks checks that a text contains none of the parts.
func WantLacks(t testing.TB, what, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			t.Errorf("%s must not contain %q:\n%s", what, part, text)
		}
	}
}

// WantCode checks that err has the given error code. An empty code matches a nil error.
func WantCode(t testing.TB, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code {
		t.Errorf("got error %v, want refusal %q", err, code)
	}
}

// WantRefusal checks the code and the arguments of a refusal.
func WantRefusal(t testing.TB, err error, code string, args ...string) {
	t.Helper()
	if want := decider.Refuse(code, args...); err == nil || err.Error() != want.Error() {
		t.Errorf("got error %v, want refusal %v", err, want)
	}
}
