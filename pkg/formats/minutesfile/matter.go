package minutesfile

// Matter is what a decision is about (docs/rules/figures.md, "Matters").
type Matter string

// The values of Matter.
const (
	MatterPlans   Matter = "plans"
	MatterService Matter = "service"
	MatterGroup   Matter = "group"
)

var matters = []Matter{MatterPlans, MatterService, MatterGroup}

func (c *checker) checkMatter(charter *Charter, n *node) {
	if charter.Matter != "" && charter.ToOtherBody {
		c.report(n.get("matter"), "minutes/matter-of-other-body")
	}
}
