package minutesfile

import (
	"cmp"
	"slices"
	"strings"
)

// This file reads and checks a member's request, and whether an outside decision followed the group.

// Followed says whether an outside decision followed the group's opinion.
type Followed string

// The values of Followed.
const (
	FollowedYes    Followed = "yes"
	FollowedInPart Followed = "in_part"
	FollowedNo     Followed = "no"
)

// followedField also reads true and false, because YAML 1.1 tools write yes and no back in that form.
func followedField() fieldCodec[Charter] {
	values := []Followed{FollowedYes, FollowedInPart, FollowedNo}
	field := enumField("followed", values, "", func(c *Charter) *Followed { return &c.Followed })
	readWord := field.read
	field.read = func(r *reader, n *node, into *Charter) {
		switch {
		case n.kind != boolNode:
			readWord(r, n, into)
		case readBool(r, n):
			into.Followed = FollowedYes
		default:
			into.Followed = FollowedNo
		}
	}
	return field
}

func (c *checker) checkFollowed(d *Decision, n *node) {
	if d.Charter == nil || d.Charter.Followed == "" {
		return
	}

	isOutside := d.rule() != nil && d.rule().Method == MethodElsewhere
	wasHeard := slices.ContainsFunc(d.Electorate, func(e Elector) bool { return e.Standing == StandingConsulted })
	if !isOutside || !wasHeard {
		c.report(n.get("charter").get("followed"), "minutes/followed-without-hearing")
	}
}

// completeMemberRequest fills in what goes without saying: asked_by makes a member's request, which only advises.
func (d *Decision) completeMemberRequest(n *node) {
	d.MemberRequest = d.MemberRequest || d.AskedBy != "" && n.get("member_request") == nil
	if d.MemberRequest {
		d.Charter = cmp.Or(d.Charter, &Charter{Ratification: DefaultRatification})
		d.Charter.OnlyAdvises = true
	}
}

// The keys of a member's request and of its charter. All others describe a question to the group.
var (
	memberRequestKeys = []string{
		"id", "question", "member_request", "asked_by", "charter", "acts", "disputes", "corrected_because",
	}
	memberCharterKeys = []string{
		"only_advises", "to_other_body", "ratifier", "open_question", "confirmer", "confirm_within_days",
		"confirm_from_sending",
	}
)

func (c *checker) checkMemberRequest(d *Decision, n *node) {
	if !d.MemberRequest {
		c.report(n.get("asked_by"), "minutes/asked-by-without-request")
		return
	}

	reportOthers := func(object *node, allowed []string) {
		for _, child := range object.childNodes() {
			isDefault := child.key == "ratification" && d.Charter.Ratification == DefaultRatification
			if !slices.Contains(allowed, child.key) && !isDefault {
				c.report(child, "minutes/member-request-key", "key", child.key, "keys", strings.Join(allowed, ", "))
			}
		}
	}
	reportOthers(n, memberRequestKeys)
	reportOthers(n.get("charter"), memberCharterKeys)

	for i, act := range d.Acts {
		if act.Kind.concernsVote() {
			c.report(n.get("acts").entry(i).get("kind"), "minutes/member-request-act", "kind", string(act.Kind))
		}
	}

	c.checkParticipant(d.AskedBy, n.get("asked_by"))
	c.checkActs(d.Acts, n.get("acts"))
	c.checkDisputes(d, n)
	if d.Charter.Ratification == DefaultRatification && d.Charter.PrecommittedBy == "" {
		c.checkRatifier(d.Charter, n.get("charter"))
	}
}
