package minutes

import (
	"slices"
	"strings"
	"time"
)

// Acts after a decision: the required and the allowed keys of each kind, and times after the opening of the session.

// actKeys lists the required and the optional keys of each kind, in addition to commonActKeys.
var actKeys = map[ActKind]struct{ required, optional []string }{
	ActFinalAct:                {required: []string{"by", "same_as_outcome"}},
	ActDeferred:                {},
	ActObjectionRaised:         {required: []string{"objector"}},
	ActObjectionIntegrated:     {required: []string{"objector"}},
	ActObjectionWithdrawn:      {required: []string{"objector"}},
	ActObjectionDismissed:      {required: []string{"objector", "by"}, optional: []string{"allowed_by_rule"}},
	ActReversed:                {required: []string{"by"}},
	ActImplementationDue:       {required: []string{"due"}, optional: []string{"owner"}},
	ActImplemented:             {optional: []string{"owner"}},
	ActImplementationRefused:   {optional: []string{"owner"}},
	ActImplementationExplained: {optional: []string{"owner"}},
}

var commonActKeys = []string{"kind", "by", "at", "reason"}

func (c *checker) checkActs(acts []Act, n *node) {
	for i := range acts {
		act, actNode := &acts[i], n.entry(i)
		c.checkActKeys(act, actNode)
		c.checkParticipant(act.Objector, actNode.get("objector"))
		c.checkParticipant(act.Owner, actNode.get("owner"))
		electorateMayAct := act.Kind == ActReversed || act.Kind == ActObjectionDismissed
		if act.By != Electorate || !electorateMayAct {
			c.checkParticipant(act.By, actNode.get("by"))
		}
		c.checkActTimes(act, actNode)
	}
}

func (c *checker) checkActKeys(act *Act, n *node) {
	keys := actKeys[act.Kind]
	allowed := slices.Concat(commonActKeys, keys.required, keys.optional)
	slices.Sort(allowed)
	allowed = slices.Compact(allowed)

	for _, key := range keys.required {
		if n.get(key) == nil {
			c.refuseAt(n.line, n.column, joinPath(n.path(), key), "minutes/act-needs", "kind", string(act.Kind), "key", key)
		}
	}

	for _, child := range n.list() {
		if !slices.Contains(allowed, child.key) {
			c.refuse(child, "minutes/act-key", "kind", string(act.Kind), "key", child.key, "keys", strings.Join(allowed, ", "))
		}
	}
}

func (c *checker) checkActTimes(act *Act, n *node) {
	opened := c.file.Session.OpenedAt
	if opened.IsZero() || !isDecoded(c.file.root.get("session")) {
		return
	}

	isBeforeSession := act.At.Before(opened)
	if act.WholeDay || c.file.Session.WholeDay { // only the day of one of them is known
		isBeforeSession = formatDay(act.At) < formatDay(opened)
	}
	if !act.At.IsZero() && isBeforeSession {
		c.refuse(n.get("at"), "minutes/act-before-session", "kind", string(act.Kind))
	}
	if act.Due != (Deadline{}) && !act.Due.End(opened.Location()).After(opened) {
		c.refuse(n.get("due"), "minutes/due-before-session", "opened", opened.Format(time.DateOnly))
	}
}
