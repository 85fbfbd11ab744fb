package minutesfile_test

import (
	"maps"
	"slices"
	"testing"

	"tavolo/pkg/formats/minutesfile"
)

func TestAGuestOfAFileJoinsNoGroup(t *testing.T) {
	t.Parallel()
	file := typicalSession(t).snapshot().File(decrypt)
	rolesWithoutGuest := rolesAfterImport(t, file)

	file.Participants = slices.Insert(file.Participants, 0, minutesfile.Participant{ID: "elena", Name: "Elena", Guest: true})
	file, _ = writeAndParse(t, file)
	record := importFile(t, file)
	checkNoSteps(t, "the same file", file, record.snapshot().Recorded(decrypt))

	exported := record.snapshot().File(decrypt).Participants
	if guest := exported[len(exported)-1]; guest.ID != "elena" || !guest.Guest {
		t.Errorf("participants = %+v, want the guest last", exported)
	}
	if members := record.snapshot().Initiative.ActiveMembers(); slices.Contains(members, "elena") {
		t.Errorf("members = %v, want them without the guest", members)
	}
	if got := record.roles(); !maps.Equal(got, rolesWithoutGuest) {
		t.Errorf("roles = %v, want %v", got, rolesWithoutGuest)
	}
}
