package minutesfile

import (
	"cmp"
	"encoding/json"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// appliedCharter is the charter under which a decision was taken. An export has it in place of the written one if the
// file's standing rule cannot give it.
type appliedCharter struct {
	// Charter and Rule are encoded as an unchanged export has them once it is parsed.
	Charter, Rule json.RawMessage
	// StoredRule is the rule's message in the log, which may omit defaults.
	StoredRule []byte
}

func (r *Record) appliedCharters(shortIDs map[string]string, decrypt Open) map[string]appliedCharter {
	charters := map[string]appliedCharter{}
	for _, d := range r.Decisions {
		if d.Charter.GetRule() == nil {
			continue
		}

		exported := exportCharter(d.Charter, shortIDs)
		exported.Rule, exported.Ratifier = asParsed(exported.Rule), decrypt(d.Ratifier)
		exported.Ratification = cmp.Or(exported.Ratification, DefaultRatification)
		charter, charterErr := json.Marshal(exported)
		rule, ruleErr := json.Marshal(exported.Rule)
		stored, storedErr := proto.Marshal(d.Charter.Rule)
		if cmp.Or(charterErr, ruleErr, storedErr) == nil {
			charters[localIDOf(d.ID)] = appliedCharter{charter, rule, stored}
		}
	}
	return charters
}

// asParsed fills in the defaults that a rule has once it was written to a file and read again.
func asParsed(rule *Rule) *Rule {
	return new(ruleCodec.read(&reader{}, ruleCodec.write(rule)))
}

// storedRule returns nil if the file changes the rule. One that only gained its defaults would count as replaced.
func (r *Recorded) storedRule(d Decision) *eventv1.Rule {
	applied, isRecorded := r.AppliedCharters[d.ID]
	stored := &eventv1.Rule{}
	if !isRecorded || !equalJSON(applied.Rule, d.Charter.Rule) || proto.Unmarshal(applied.StoredRule, stored) != nil {
		return nil
	}

	stored.Options = 0 // the ledger counts them
	return stored
}
