package health

import (
	"errors"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
)

// Services is the result of asking each of Tavolo's services for a sign of life.
type Services struct {
	// Silent names those that did not answer.
	Silent []string
}

// withServices puts the check of the services first. It drops the results that would call fine
// what only a silent service knows.
func (s State) withServices(results []Matter) []Matter {
	if s.Services == nil {
		return results
	}

	silent := s.Services.Silent
	if len(silent) == 0 {
		return slices.Insert(results, 0, Passed("services", "upkeep/services"))
	}

	results = slices.DeleteFunc(results, func(m Matter) bool {
		return m.Of == "views" && slices.Contains(silent, "views") ||
			m.Says.Code == "upkeep/mail-none" && slices.Contains(silent, "people")
	})
	warning := decider.Refuse("upkeep/services-silent", "services", strings.Join(silent, ", "))
	return slices.Insert(results, 0, failedCheck("services", warning))
}

// isRefusedBySilence reports whether commands fail only because a service does not answer, which says nothing of the disk.
func (s State) isRefusedBySilence() bool {
	refusal, isRefused := errors.AsType[*decider.Refusal](s.Refused)
	return isRefused && s.Services != nil && slices.Contains(s.Services.Silent, refusal.Args["service"])
}
