package jointdocument

import (
	"encoding/json"
	"strconv"
	"strings"
	"testing"

	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// The conference of 2021 had 89 experts and 31 professionals. It had planned three to one.
func TestOrganisationsShowWhoIsMissing(t *testing.T) {
	t.Parallel()

	sent := &apiv1.DelegationView{Seats: 122}
	group := &apiv1.InitiativeView{Participants: []*apiv1.ParticipantView{
		{Participant: "a1", Name: "Sole", Body: "association", Constituency: "association", Delegation: sent},
	}}

	send := func(constituency string, people int) {
		for range people {
			who := "m" + strconv.Itoa(len(sent.Delegates))
			sent.Delegates = append(sent.Delegates, who)
			group.Participants = append(group.Participants, &apiv1.ParticipantView{Participant: who, Constituency: constituency})
		}
	}

	send("user", 80)
	send("family", 9)
	send("professional", 31)

	read := func(facilitates bool) string {
		t.Helper()
		reader := forms.Viewer{Workspace: "w", Facilitates: facilitates, NewCommandID: func() string { return "id" }}
		page, err := json.Marshal(organisationsPage("en", reader, group, ""))
		if err != nil {
			t.Fatal(err)
		}
		return string(page)
	}

	doctest.WantTexts(t, "page", read(true),
		"seats taken: 120 of 122", "Seats still free: 2.",
		"Experts: 89. Professionals: 31. Experts per professional: 2.87.",
		"More experts needed to reach three: 4.", "from professionals to experts: 1.",
	)

	doctest.WantNoTexts(t, "page of a participant", read(false), "Experts:")
}

func TestVersionNamesOrganisationsWithoutAnswer(t *testing.T) {
	t.Parallel()

	group := &apiv1.InitiativeView{Participants: []*apiv1.ParticipantView{
		{Participant: "a1", Name: "Sole", Body: "association"}, {Participant: "a2", Name: "Mare", Body: "association"},
		{Participant: "u1", Name: "Ada"},
	}}
	answer := &apiv1.EndorsementView{Organisation: "a1", Endorsement: eventv1.Endorsement_ENDORSEMENT_YES}
	first := &apiv1.VersionView{Version: 1}
	second := &apiv1.VersionView{Version: 2, Endorsements: []*apiv1.EndorsementView{answer}}

	for version, want := range map[uint32]bool{1: false, 2: true} { // only the last version accepts answers
		document := &apiv1.JointDocumentView{Id: "csm:t1", Version: version, Versions: []*apiv1.VersionView{first, second}}
		page, err := json.Marshal(versionPage("en", forms.Viewer{Workspace: "w"}, group, document, "", 0))
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Contains(string(page), "Still to answer: Mare.")
		doctest.Want(t, "version "+strconv.Itoa(int(version))+" names who has not answered", got, want)
	}
}

func TestPublishingAsksAboutRejectedPassages(t *testing.T) {
	t.Parallel()

	texts := []*apiv1.PassageText{{Text: "Testo"}}
	draft := &apiv1.JointDocumentView{Id: "csm:t1", Change: 7, Passages: []*apiv1.PassageView{
		{Passage: 1, ShownNumber: 1, Texts: texts},
		{Passage: 4, ShownNumber: 2, Texts: texts, Status: eventv1.PassageStatus_PASSAGE_STATUS_REFUSED},
	}}
	reader := forms.Viewer{Workspace: "w", Facilitates: true, NewCommandID: func() string { return "id" }}

	options := draftPage("en", reader, &apiv1.InitiativeView{}, draft).Forms[0].Choice.Options
	doctest.Want(t, "default", options[0], forms.Option{Value: "7", Text: "No, leave them out"})
	doctest.Want(t, "dissent", options[1], forms.Option{Value: "7 4", Text: "Yes, passage 2"})
}
