package overhttp

import (
	"testing"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/peoplecall"
	. "tavolo/tests/gatewaytest"
)

func TestAccessLog_ListsAnAdministratorWhoUsesTheAPI(t *testing.T) {
	t.Parallel()

	for procedure, request := range map[string]string{
		apipath.QuestionnaireServiceListQuestionnaires: `{"workspace":"dsm","initiative":"orari"}`,
		apipath.JointDocumentServiceListJointDocuments: `{"workspace":"dsm","initiative":"orari"}`,
		apipath.InitiativeServiceGetOwnYear:            `{"workspace":"dsm","initiative":"orari","participant":"p-ada"}`,
	} {
		server := Start(t)
		administrator := server.SignIn("luca", Member(Administer, "", ""))
		server.Post(procedure, request, append(administrator, "Origin", server.URL(""))...).WantOK()

		opened := LastRequest(server, peoplecall.RecordAccess).GetOpened()
		if len(opened) != 1 || !opened[0].Administers || opened[0].Initiative != "orari" {
			t.Errorf("%s logged %v, want an administrator in the group orari", procedure, opened)
		}
	}
}
