package overviewtext

import (
	"fmt"
	"strings"

	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// ApartFromTable3 says how many of a row's departments are not confirmed or questioned. It is empty if none is.
func ApartFromTable3(lang string, row *apiv1.Table3Row) string {
	var sentences []string
	if row.NotConfirmed > 0 {
		sentences = append(sentences, catalogue.Pages.Say(lang, "page/table3-not-confirmed", "n", fmt.Sprint(row.NotConfirmed)))
	}
	if row.Questioned > 0 {
		sentences = append(sentences, catalogue.Pages.Say(lang, "page/table3-questioned", "n", fmt.Sprint(row.Questioned)))
	}
	return strings.Join(sentences, " ")
}
