package publiclist

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestTitle_NamesWhatTheFilterSelects(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		filter *feedv1.PublicFilter
		want   string
	}{
		"all decisions":                   {nil, ""},
		"a department":                    {&feedv1.PublicFilter{Workspace: "nord"}, "DSM Nord"},
		"a department without a name":     {&feedv1.PublicFilter{Workspace: "sud", Initiative: "casa"}, "Casa"},
		"equal titles in two departments": {&feedv1.PublicFilter{Initiative: "casa"}, "Casa"},
		"a group without a title":         {&feedv1.PublicFilter{Initiative: "casa2"}, "casa2"},
		"a private group":                 {&feedv1.PublicFilter{Workspace: "nord", Initiative: "ascolto"}, ""},
		"adopted is more than approved":   {&feedv1.PublicFilter{State: "adopted"}, "Deciso, chiesto o comunicato"},
		"words from right to left":        {&feedv1.PublicFilter{Words: "بيت"}, "«\u2068بيت\u2069»"},
		"every field": {
			fullFilter(), "Casa, DSM Nord, Formazione del personale, «più sale», Respinta, In ritardo, In attesa di risposta",
		},
	} {
		if got := Title("it", test.filter, Departments(test.filter, server())); got != test.want {
			t.Errorf("%s: Title = %q, want %q", name, got, test.want)
		}
	}
}

func TestOrigin_NamesTheDepartmentAmongSeveral(t *testing.T) {
	t.Parallel()

	departments := append(Departments(nil, server()), &apiv1.WorkspaceView{
		Id: "ovest", Name: "غرب", Initiatives: []*apiv1.InitiativeSummary{{Id: "casa", Title: "بيت"}},
	})
	for name, test := range map[string]struct {
		filter          *feedv1.PublicFilter
		workspace, want string
	}{
		"on the server's list":        {nil, "nord", "Casa, DSM Nord"},
		"on the department's list":    {&feedv1.PublicFilter{Workspace: "nord"}, "nord", "Casa"},
		"a department without a name": {nil, "sud", "Casa, sud"},
		"names from right to left":    {nil, "ovest", "\u2068بيت\u2069, \u2068غرب\u2069"},
		"no public group":             {nil, "est", ""},
	} {
		if got := Origin(test.filter, departments, test.workspace, "casa:d1"); got != test.want {
			t.Errorf("%s: Origin = %q, want %q", name, got, test.want)
		}
	}
}
