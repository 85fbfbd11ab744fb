package decision_test

import (
	"testing"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestWhoIsAServiceUser(t *testing.T) {
	t.Parallel()

	organisation := func(side string, speaksFor ...string) *eventv1.Elector {
		return &eventv1.Elector{Constituency: side, SpeaksFor: speaksFor}
	}
	for name, test := range map[string]struct {
		who           *eventv1.Elector
		strict, broad bool
	}{
		"a user":                    {&eventv1.Elector{Constituency: "user"}, true, true},
		"an employed user":          {&eventv1.Elector{Constituency: "user", EmployedByDepartment: true}, false, true},
		"a relative":                {&eventv1.Elector{Constituency: "family"}, false, true},
		"a peer support worker":     {&eventv1.Elector{Constituency: "psw"}, false, true},
		"a professional":            {&eventv1.Elector{Constituency: "professional"}, false, false},
		"no side":                   {&eventv1.Elector{}, false, false},
		"speaks for users":          {organisation("association", "user"), true, true},
		"speaks for families too":   {organisation("association", "family", "user"), false, true},
		"sits for users, not alone": {organisation("user", "professional", "user"), false, false},
		"does not say for whom":     {organisation("association"), false, false},
	} {
		capacity := decision.StatedCapacity(test.who)
		strict, broad := decision.StrictUsers.Includes(capacity), decision.BroadUsers.Includes(capacity)
		if strict != test.strict || broad != test.broad {
			t.Errorf("%s: strict, broad = %v, %v, want %v, %v", name, strict, broad, test.strict, test.broad)
		}
	}
}
