package accounts

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestEndAfterInvitation(t *testing.T) {
	t.Parallel()
	const read, administer = apiv1.Grant_GRANT_READ, apiv1.Grant_GRANT_ADMINISTER

	for _, c := range []struct {
		current, invited term
		want             int64
	}{
		{term{}, term{read, 5}, 5},
		{term{read, 5}, term{read, 9}, 9},
		{term{read, 9}, term{read, 5}, 9},
		{term{read, 0}, term{read, 5}, 0},
		{term{read, 0}, term{administer, 5}, 5},
		{term{administer, 5}, term{administer, 9}, 5},
		{term{administer, 5}, term{read, 9}, 5},
	} {
		if got := endAfterInvitation(c.current, c.invited); got != c.want {
			t.Errorf("endAfterInvitation(%v, %v) = %d, want %d", c.current, c.invited, got, c.want)
		}
	}
}
