package citations

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
)

func TestQuestionedAgreementIsNotShownAsDecisive(t *testing.T) {
	t.Parallel()

	const content = "strict_role,broad_role,label\ndecisive,decisive,questioned\ndecisive,decisive,decided\n"
	file, err := export.ReadCitedFile("decisions", []byte(content))
	if err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, row := range (page{Locale: "it", file: file}).table("", []string{"strict_role", "broad_role"}, file.Rows).Rows {
		got = append(got, doc.PlainText(row[0]), doc.PlainText(row[1]))
	}
	want := []string{"Messo in dubbio", "Messo in dubbio", "Decisionale", "Decisionale"}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("roles (-want +got):\n%s", d)
	}
}
