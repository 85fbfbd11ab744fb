package meetings

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/node"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

const (
	conference, charter = "conferenza-2021", "carta-nazionale"
	consensusText       = charter + ":documento"
)

// passagesOf2021 are the passages of the document of 2021 by agenda item. Where the text of the document is known, line
// is its line and status what it says there.
var passagesOf2021 = []struct{ item, line, text, status string }{
	{"sapere-esperienziale", "231", "sono stati condivisi gli elementi caratterizzanti", "AGREED"},
	{"professionista", "260", "È stata rifiutata una definizione", "REFUSED"},
	{"volontariato", "268", "Si è concordato nel differenziare", "AGREED"},
	{"volontariato-familiari", "272", "suscettibile di ulteriore approfondimento", "OPEN"},
	{"selezione", "343", "Alcuni hanno sostenuto l'opportunità", "MINORITY_VIEW"},
	{"selezione-formalizzata", "353", "Restano in parte da definire", "OPEN"},
	{"formazione", "", "Percorsi formativi professionalizzanti", "AGREED"},
	{"contenuti-formazione", "", "I contenuti e la docenza della formazione", "AGREED"},
	{"rapporto-paritario", "", "Il rapporto tra operatori ed esperti", "AGREED"},
	{"qualifiche", "", "Le qualifiche vicine ad altre figure", "AGREED"},
	{"riconoscimento", "658", "ha visto concordi tutti", "UNANIMOUS"},
	{"atto-indirizzo", "", "Chiedere un atto di indirizzo", "AGREED"},
}

// The minutes of the conference are imported as they are, and the document is entered with its source. Only what the
// minutes do not show is stated: a minority view, and a consent without recorded votes.
func TestConferenceOf2021HasItsDocument(t *testing.T) {
	t.Parallel()

	data := filepath.Join(t.TempDir(), "data")
	files := "../../pkg/formats/minutesfile/testdata/conference-2021-"
	RunProgram(t, "import", "--data", data, files+"09-27.json", files+"11-10.json")
	server := StartServer(t, node.Options{Dir: data})
	callAPI := func(request, response proto.Message) {
		t.Helper()
		MustCall(t, OperatorClient(t, data), server.URL, request, response)
	}

	receipt, group := &commandv1.Receipt{}, &apiv1.InitiativeView{}
	callAPI(&apiv1.GetInitiativeRequest{Workspace: conference, Initiative: charter}, group)
	var organisations []string
	authors := map[string]string{}

	for _, p := range group.Participants {
		if authors[p.Ref] = p.Participant; strings.HasPrefix(p.Ref, "org") {
			organisations = append(organisations, p.Participant)
			callAPI(&commandv1.DeclareCapacity{
				Workspace: conference, Initiative: charter, Participant: p.Participant, Constituency: "association",
				Body: "association",
			}, receipt)
		}
	}

	callAPI(&commandv1.CreateJointDocument{
		Workspace: conference, Jointdocument: consensusText, Title: ClearText("Documento di consenso"),
		Source: ClearText("Prima conferenza nazionale, 2021"),
	}, receipt)

	version := func(version uint32) *apiv1.JointDocumentView {
		t.Helper()
		list := &apiv1.ListJointDocumentsResponse{}
		callAPI(&apiv1.ListJointDocumentsRequest{
			Workspace: conference, Jointdocument: consensusText, Version: version, AtLeastSequence: receipt.Sequence,
		}, list)
		return list.Documents[0]
	}

	status := func(p *apiv1.PassageView) string { return strings.TrimPrefix(p.Status.String(), "PASSAGE_STATUS_") }
	byHand := 0
	for i, p := range passagesOf2021 {
		write := &commandv1.WritePassage{
			Workspace: conference, Jointdocument: consensusText, Text: ClearText(p.text), By: authors["u01"],
			Item: charter + ":" + p.item,
		}

		if i > 0 {
			write.By = authors["u21"]
		}

		callAPI(write, receipt)
		if now := version(0).Passages[i]; status(now) != p.status {
			byHand++
			write.Passage, write.Replaces = now.Passage, []uint32{now.Texts[0].Number}
			write.Stated = eventv1.PassageStatus(eventv1.PassageStatus_value["PASSAGE_STATUS_"+p.status])
			write.StatedIn = ClearText("riga " + p.line)
			callAPI(write, receipt)
		}
	}

	if byHand != 2 {
		t.Errorf("%d of %d statuses were entered by hand, want 2", byHand, len(passagesOf2021))
	}

	callAPI(&commandv1.PublishVersion{
		Workspace: conference, Jointdocument: consensusText, Change: version(0).Change, EndorsedBy: organisations,
	}, receipt)

	document := version(1)
	for i, p := range document.Passages {
		if want := passagesOf2021[i]; status(p) != want.status || p.Texts[0].Text != want.text {
			t.Errorf("%s: %v, want %s", want.item, p, want.status)
		}
	}

	yes := 0
	for _, e := range document.Versions[0].Endorsements {
		if e.Endorsement == eventv1.Endorsement_ENDORSEMENT_YES {
			yes++
		}
	}

	vote := &apiv1.DecisionView{}
	callAPI(&apiv1.GetDecisionRequest{
		Workspace: conference, Decision: charter + ":2021-11-10:adesione", AtLeastSequence: receipt.Sequence,
	}, vote)

	if yes != 43 || len(vote.Ballots) != 43 {
		t.Errorf("%d organisations endorse the document, and %d consented; want 43 each", yes, len(vote.Ballots))
	}

	// Erasing the author of a passage removes its words from the published version.
	callAPI(&apiv1.ForgetPersonRequest{
		Workspace: conference, Initiative: charter, Participant: authors["u01"], Reason: "Chiesto per iscritto",
		AtOnce: true,
	}, &apiv1.ForgetPersonResponse{})

	for end := time.Now().Add(TestTimeout); version(1).Passages[0].Texts[0].Text != ""; time.Sleep(PollPause) {
		if time.Now().After(end) {
			t.Fatal("the words of an erased person remain in the published version")
		}
	}

	if p := version(1).Passages[1]; p.Texts[0].Text == "" || status(p) != "REFUSED" {
		t.Errorf("the next passage is %v, want its text and the status REFUSED", p)
	}
}
