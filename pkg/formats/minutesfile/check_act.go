package minutesfile

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/italy"
)

// allowedKeysByActKind lists the required and optional YAML keys for each kind of entry in a decision's `acts` list. An
// entry is an event such as an objection or a ratification. Every entry may also have commonActKeys.
var allowedKeysByActKind = map[ActKind]struct{ required, optional []string }{
	ActFinalAct:                {required: []string{"same_as_outcome"}, optional: []string{"in_part"}},
	ActDeferred:                {},
	ActObjectionRaised:         {required: []string{"objector"}},
	ActObjectionIntegrated:     {required: []string{"objector"}},
	ActObjectionWithdrawn:      {required: []string{"objector"}},
	ActObjectionDismissed:      {required: []string{"objector", "by"}, optional: []string{"allowed_by_rule"}},
	ActReversed:                {required: []string{"by"}},
	ActImplementationDue:       {required: []string{"due"}, optional: []string{"owner", "from_tasks"}},
	ActImplemented:             {optional: []string{"owner", "from_tasks"}},
	ActImplementationRefused:   {optional: []string{"owner"}},
	ActImplementationExplained: {optional: []string{"owner"}},
	ActImplementationSeen:      {required: []string{"by"}},
	ActSent:                    {},
	ActNotYet:                  {},
	ActStoppedWaiting:          {},
	ActPassedOn:                {required: []string{"written_at"}},
	ActBegun:                   {required: []string{"written_at"}},
	ActCalledOff:               {required: []string{"written_at"}},
}

// commonActKeys are the keys that every kind of act may have.
var commonActKeys = []string{"kind", "by", "at", "reason", "written_at"}

func (c *checker) checkActs(acts []Act, n *node) {
	for i := range acts {
		act, actNode := &acts[i], n.entry(i)
		c.checkActKeys(act, actNode)
		c.checkParticipant(act.Objector, actNode.get("objector"))
		c.checkParticipant(act.Owner, actNode.get("owner"))

		// All voters together can reverse a decision or dismiss an objection. `by` then has the reserved id Electorate.
		allowsAllVoters := act.Kind == ActReversed || act.Kind == ActObjectionDismissed
		isByAllVoters := allowsAllVoters && act.By == Electorate
		if !isByAllVoters {
			c.checkParticipant(act.By, actNode.get("by"))
		}
		c.checkActTimes(act, actNode)
	}
}

func (c *checker) checkActKeys(act *Act, n *node) {
	yamlKeysForKind := allowedKeysByActKind[act.Kind]
	allowed := slices.Concat(commonActKeys, yamlKeysForKind.required, yamlKeysForKind.optional)
	slices.Sort(allowed)
	allowed = slices.Compact(allowed)

	for _, key := range yamlKeysForKind.required {
		isByOtherBody := act.Kind == ActReversed && !act.WrittenAt.IsZero()
		if n.get(key) == nil && !isByOtherBody {
			c.reportMissingKey(n, key, "minutes/act-needs", "kind", string(act.Kind), "key", key)
		}
	}

	for _, child := range n.childNodes() {
		if !slices.Contains(allowed, child.key) {
			c.report(child, "minutes/act-key", "kind", string(act.Kind), "key", child.key, "keys", strings.Join(allowed, ", "))
		}
	}
}

// checkActTimes adds a problem if an act is dated or due before the session opened. An act is an event in a decision's
// history, such as an objection. The check is skipped if the session could not be decoded.
func (c *checker) checkActTimes(act *Act, n *node) {
	openedAt := c.file.Session.OpenedAt
	if openedAt.IsZero() || !decodedOK(c.file.root.get("session")) {
		return
	}

	isBeforeSession := act.At.Before(openedAt)
	if act.WholeDay || c.file.Session.WholeDay { // a time of day is unknown, so compare only the dates
		isBeforeSession = formatDay(act.At) < formatDay(openedAt)
	}
	if !act.At.IsZero() && isBeforeSession {
		c.report(n.get("at"), "minutes/act-before-session", "kind", string(act.Kind))
	}

	if act.Due == (Deadline{}) {
		return
	}
	if dueAt := act.Due.End(); !dueAt.After(openedAt) {
		c.report(n.get("due"), "minutes/due-before-session", "opened", italy.Day(openedAt))
	}
}
