package privacy

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// As a draft, the file would become a second meeting, with the texts that were erased in the first.
func TestMeetingsOwnFileGivesNoDraft(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	r.operator.SendAll(agreeOn(firstOutcome, "Si apre il sabato."), closeWordingSession)
	read := func(file string) string {
		request := &apiv1.ReadDocumentRequest{Workspace: DSM, Initiative: Orari, Name: "verbale.json", File: []byte(file)}
		return r.operator.Call(request, &apiv1.ReadDocumentResponse{})
	}

	file := r.minutesFile()
	ExpectCode(t, "the meeting's file", read(file), "draft/already-recorded")

	_, id, _ := strings.Cut(wordingSession, ":")
	ExpectCode(t, "the file of another meeting", read(strings.Replace(file, `"`+id+`"`, `"un-altro"`, 1)), "")
}

func TestFileWithoutSidesEnrolsNoOneTwice(t *testing.T) {
	t.Parallel()

	r := openWordingRecord(t, "Incontro", "Punto")
	r.operator.SendAll(agreeOn(firstOutcome, "Si apre il sabato."), closeWordingSession)
	request := &apiv1.ExportMinutesRequest{Workspace: DSM, Session: wordingSession, WithoutCapacities: true}
	file := MustCallAs[apiv1.ExportMinutesResponse](r.operator, request).File

	ExpectCode(t, "the import", r.operator.Call(&apiv1.ImportMinutesRequest{File: file}, &commandv1.Receipt{}), "minutes/without-sides")
}
