package meetings

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/node"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

// Version 1.8.0 wrote the data folder, on the day before the test clock's. Its group of ten has two questionnaires:
//
//	casa:chiuso  closed: three yes and two no with a code, and three no by people who signed in
//	casa:aperto  open: two yes with a code, and four no by people who signed in
func TestStoredQuestionnairesKeepTermsAndResults(t *testing.T) {
	t.Parallel()

	const unusedCode = "KCXD V5DG"
	dir := t.TempDir()
	Unpack(t, "testdata/questionnaires-1.8.0.tar.gz", dir)
	server := StartServer(t, node.Options{Dir: filepath.Join(dir, "data")})
	server.AwaitViews()
	operator := server.Operator()

	expectResult := func(id string, counts []uint32, leftOut uint32, notes ...string) {
		t.Helper()
		view := MustCallAs[apiv1.ListQuestionnairesResponse](operator,
			&apiv1.ListQuestionnairesRequest{Workspace: "dsm", Questionnaire: id}).Questionnaires[0]
		if d := cmp.Diff(counts, countsOf(view.Questions[0])); d != "" || view.LeftOut != leftOut {
			t.Errorf("%s leaves out %d people, want %d; counts (-want +got):\n%s", id, view.LeftOut, leftOut, d)
		}
		operator.OpenTab("/w/dsm/q/" + id + "?lang=it").Expect(notes...)
	}
	expectResult("casa:chiuso", []uint32{3, 2}, 3, "Mancano alcune risposte", "5 persone hanno usato un foglio")

	operator.OpenTab("/w/dsm/q/casa:aperto/paper?lang=it").Expect("Quattro e quattro non bastano", "Crea i fogli")
	enterCode(server.Browser(), unusedCode).Answer("next", "1")
	operator.OpenTab("/w/dsm/q/casa:aperto?lang=it").Expect(tooFewAnswers)

	newcomer := server.Browser()
	newcomer.Enter(MustCallAs[apiv1.InvitationMade](operator,
		&apiv1.InviteRequest{Workspace: "dsm", Initiative: "casa"}).Secret, "Ada")
	newcomer.OpenTab("/ask/dsm/casa:aperto").Answer("next", "2")

	page := operator.OpenTab("/w/dsm/q/casa:aperto?lang=it")
	page.Expect(enoughAnswers)
	page.Do("close")
	expectResult("casa:aperto", []uint32{3, 5}, 0, "3 persone hanno usato un foglio")
}
