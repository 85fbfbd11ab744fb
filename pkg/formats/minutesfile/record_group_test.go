package minutesfile_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/formats/minutesfile"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestFileKeepsWhatItOmitsOfTheGroup(t *testing.T) {
	t.Parallel()

	const (
		oneArea, rehabilitation = eventv1.Scope_SCOPE_AREA, eventv1.Area_AREA_REHABILITATION
		design                  = eventv1.Stage_STAGE_DESIGN
	)
	for _, test := range []struct {
		name   string
		inFile minutesfile.Initiative
		// want is nil if the group stays as it is.
		want *commandv1.DescribeInitiative
	}{
		{name: "only the id"},
		{name: "the same scope without its area", inFile: minutesfile.Initiative{Scope: minutesfile.ScopeArea}},
		{
			name: "a new title", inFile: minutesfile.Initiative{Title: "Orto"},
			want: &commandv1.DescribeInitiative{
				Title: &commandv1.Text{Form: &commandv1.Text_Clear{Clear: "Orto"}}, Scope: oneArea, Area: rehabilitation, Stage: design,
			},
		},
		{
			name: "a scope that has no area", inFile: minutesfile.Initiative{Scope: minutesfile.ScopeStrategicPlanning},
			want: &commandv1.DescribeInitiative{
				Title: &commandv1.Text{Form: &commandv1.Text_Clear{Clear: "Cucina"}}, Scope: eventv1.Scope_SCOPE_STRATEGIC_PLANNING, Stage: design,
			},
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()

			record := typicalSession(t)
			file, _ := writeAndParse(t, record.snapshot().File(decrypt))
			record.run(&commandv1.DescribeInitiative{
				Workspace: "dsm", Initiative: file.Initiative.ID, Title: sealedText("Cucina"),
				Scope: oneArea, Area: rehabilitation, Stage: design,
			})
			test.inFile.ID = file.Initiative.ID
			file.Initiative = test.inFile

			var got *commandv1.DescribeInitiative
			for _, step := range minutesfile.Steps(file, record.recorded(), idsAsPseudonyms(file)) {
				if described := step.Command.GetDescribeInitiative(); described != nil {
					got = described
				}
			}
			withoutIDs := protocmp.IgnoreFields(got, "workspace", "initiative")
			if diff := cmp.Diff(test.want, got, protocmp.Transform(), withoutIDs); diff != "" {
				t.Errorf("the group's new description (-want +got):\n%s", diff)
			}
		})
	}
}

func TestNewMeetingKeepsTheSidesThatItOmits(t *testing.T) {
	t.Parallel()

	record := typicalSession(t)
	file, _ := writeAndParse(t, record.snapshot().File(decrypt))
	recorded := record.recorded()
	recorded.Session = nil

	declared := func() (sides []string) {
		for _, step := range minutesfile.Steps(file, recorded, idsAsPseudonyms(file)) {
			if side := step.Command.GetDeclareCapacity(); side != nil {
				sides = append(sides, side.Constituency)
			}
		}
		return sides
	}

	for i, participant := range file.Participants {
		file.Participants[i] = minutesfile.Participant{ID: participant.ID}
	}
	file.Participants[0].Constituency = "volunteer"
	if diff := cmp.Diff([]string{"volunteer"}, declared()); diff != "" {
		t.Errorf("sides that the file changes (-want +got):\n%s", diff)
	}
}

func TestFileWithoutSidesCorrectsNoSide(t *testing.T) {
	t.Parallel()

	record := typicalSession(t)
	file, _ := writeAndParse(t, record.snapshot().File(decrypt))
	for i := range file.Participants {
		file.Participants[i].Constituency = ""
	}
	checkNoSteps(t, "a file without sides", file, record.recorded())
}

func TestEmploymentChangesOnlyIfAFileStatesIt(t *testing.T) {
	t.Parallel()

	record := typicalSession(t)
	exported, _ := writeAndParse(t, record.snapshot().File(decrypt))
	person := exported.Participants[0]
	if person.Constituency == "" || !person.NotEmployed {
		t.Fatalf("the export has %+v, want a side and the statement that she is not employed", person)
	}

	for name, test := range map[string]struct {
		inFile minutesfile.Participant
		want   []string
	}{
		"the same side": {inFile: minutesfile.Participant{Constituency: person.Constituency}},
		"another side":  {minutesfile.Participant{Constituency: "volunteer"}, []string{"volunteer true"}},
		"not employed":  {minutesfile.Participant{NotEmployed: true}, []string{string(person.Constituency) + " false"}},
	} {
		recorded := record.recorded()
		member := recorded.Members[person.ID]
		member.EmployedByDepartment = true
		recorded.Session, recorded.Members[person.ID] = nil, member

		test.inFile.ID = person.ID
		exported.Participants[0] = test.inFile
		file, _ := writeAndParse(t, exported)

		var got []string
		for _, step := range minutesfile.Steps(file, recorded, idsAsPseudonyms(file)) {
			if side := step.Command.GetDeclareCapacity(); side != nil {
				got = append(got, fmt.Sprint(side.Constituency, " ", side.EmployedByDepartment))
			}
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s: declared sides (-want +got):\n%s", name, diff)
		}
	}
}
