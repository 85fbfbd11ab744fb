package forms

import (
	"fmt"
	"strings"
)

// describeByReaders makes each line on readers the description of its form's text fields and buttons, because a screen
// reader that moves from field to field skips the paragraphs between them.
func (m *markup) describeByReaders() {
	for i, form := range m.forms {
		for j, line := range form.readers {
			id := fmt.Sprintf("readers-%d-%d", i, j)
			line.setAttr("id", id)

			for _, c := range form.controls {
				if c.tag() == "textarea" || c.isSubmit() {
					c.setAttr("aria-describedby", strings.TrimSpace(c.attr("aria-describedby")+" "+id))
				}
			}
		}
	}
}
