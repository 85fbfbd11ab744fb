package people

import (
	"slices"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

const (
	reads       = apiv1.Grant_GRANT_READ
	administers = apiv1.Grant_GRANT_ADMINISTER
)

func TestEndedTerms_LeaveAnAdministrator(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		held  []term
		ended []string
	}{
		"before the last day and without one": {[]term{{"ada", administers, 0, ""}, {"rita", reads, 11, ""}}, nil},
		"another administrator remains":       {[]term{{"ada", administers, 11, ""}, {"bruno", administers, 10, ""}}, []string{"bruno"}},
		"the last one to end remains": {
			[]term{{"ada", administers, 9, "2026-03-05"}, {"bruno", administers, 8, "2026-03-06"}, {"rita", reads, 10, ""}},
			[]string{"bruno", "rita"},
		},
		"of two on one day the last to act remains": {
			[]term{{"ada", administers, 9, "2026-03-05"}, {"bruno", administers, 9, "2026-03-06"}}, []string{"ada"},
		},
	} {
		var ended []string
		for _, e := range endedTerms(c.held, 10) {
			ended = append(ended, e.account)
		}
		if !slices.Equal(ended, c.ended) {
			t.Errorf("%s: %v end, want %v", name, ended, c.ended)
		}
	}
}

func TestEndAfterInvitation(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		held, invited term
		want          int64
	}{
		{term{}, term{grant: reads, ends: 5}, 5},
		{term{grant: reads, ends: 5}, term{grant: reads, ends: 9}, 9},
		{term{grant: reads, ends: 9}, term{grant: reads, ends: 5}, 9},
		{term{grant: reads}, term{grant: reads, ends: 5}, 0},
		{term{grant: reads}, term{grant: administers, ends: 5}, 5},
		{term{grant: administers, ends: 5}, term{grant: administers, ends: 9}, 5},
		{term{grant: administers, ends: 5}, term{grant: reads, ends: 9}, 5},
	} {
		if got := endAfterInvitation(c.held, c.invited); got != c.want {
			t.Errorf("%v, invited %v: ends %d, want %d", c.held, c.invited, got, c.want)
		}
	}
}
