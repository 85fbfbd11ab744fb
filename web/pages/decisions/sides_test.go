package decisions

import (
	"fmt"
	"strings"
	"testing"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Documents that leave the group merge sides of one or two people with another (ownership.md, 6).
func TestASideOfOneOrTwoPeopleStandsWithAnother(t *testing.T) {
	t.Parallel()

	for sides, want := range map[string]string{
		"user=5 professional=3":            "[{[user] 5} {[professional] 3}]",
		"user=1 professional=3 director=6": "[{[professional user] 4} {[director] 6}]",
		"user=2 family=1 professional=4":   "[{[professional] 4} {[user family] 3}]",
		"user=1 family=1 professional=4":   "[{[professional user family] 6}]",
		"user=1 family=1":                  "[{[user family] 2}]",
		"user=2":                           "[{[user] 2}]",
		"":                                 "[]",
	} {
		var views []*apiv1.SideView
		for side := range strings.FieldsSeq(sides) {
			code, digits, _ := strings.Cut(side, "=")
			people, _ := doc.Locale("it").ParseNumber(digits)
			views = append(views, &apiv1.SideView{Constituency: code, People: people})
		}
		doctest.Want(t, "mergeSmall("+sides+")", fmt.Sprint(mergeSmall(views)), want)
	}
}
