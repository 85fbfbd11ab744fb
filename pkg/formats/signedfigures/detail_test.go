package signedfigures_test

import (
	"os"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/signedfigures"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func openVersion2(t *testing.T) (signedfigures.File, *apiv1.SignedView) {
	t.Helper()
	text, err := os.ReadFile("testdata/version2.txt")
	if err != nil {
		t.Fatal(err)
	}

	file, err := signedfigures.Open(string(text))
	if err != nil {
		t.Fatal(err)
	}
	return file, file.Departments[0].Detail.Views[0]
}

func TestOpen_ReadsVersion2(t *testing.T) {
	t.Parallel()

	file, view := openVersion2(t)
	var decisions uint32
	for _, quarter := range view.Quarters {
		for _, tally := range quarter.Tallies {
			decisions += tally.N
		}
	}

	whole := view.Years[len(view.Years)-1]
	if basis := whole.Headline.Basis; file.Version != 2 || decisions == 0 || decisions != basis.Decisions+basis.LeftOut {
		t.Errorf("version %d has %d decisions in its quarters, and the basis %v", file.Version, decisions, basis)
	}
}

func TestOpen_DropsRetiredCautions(t *testing.T) {
	t.Parallel()

	file, view := openVersion2(t)
	view.Years[0].Headline.Cautions = []*apiv1.Caution{{Code: "vetoed"}, {Code: "outvoted"}, {Code: "fragile"}}
	text, err := signedfigures.Sign(file, newKey(t))
	if err != nil {
		t.Fatal(err)
	}

	opened, err := signedfigures.Open(text)
	if err != nil {
		t.Fatal(err)
	}
	if got := opened.Departments[0].Detail.Views[0].Years[0].Headline.Cautions; len(got) != 1 || got[0].Code != "outvoted" {
		t.Errorf("cautions = %v, want only outvoted", got)
	}
}

// A region of version 1.8.0 requires the retired parts, and says that a file is newer only if its version is.
func TestSign_WritesVersion3(t *testing.T) {
	t.Parallel()

	file, _ := openVersion2(t)
	if text, err := signedfigures.Sign(file, newKey(t)); err != nil || !strings.Contains(text, `{"version":3,`) {
		t.Errorf("Sign() = %.300s, %v; want version 3", text, err)
	}
}

func TestSign_LeavesOutIdsAndAnswers(t *testing.T) {
	t.Parallel()

	file, view := openVersion2(t)
	year := view.Years[0]
	year.Headline.Groups = map[string]*apiv1.Basis{"private": {}}
	year.Headline.Votes = []*apiv1.VoteRow{{Role: "private"}}
	year.Headline.Cautions = []*apiv1.Caution{{
		Code: "outvoted", Decisions: []string{"private"}, Answer: "private", AnsweredAt: timestamppb.Now(),
	}}

	text, err := signedfigures.Sign(file, newKey(t))
	if err != nil || strings.Contains(text, "private") || strings.Contains(text, "answeredAt") {
		t.Errorf("Sign() = %s, %v; want no id and no answer", text, err)
	}
	if !strings.HasPrefix(text, "tavolo-figures/1\n") {
		t.Errorf("the file begins with %.20q, and an earlier region could not say that it is newer", text)
	}
}

func TestOpen_RefusesFiguresThatNoRecordGives(t *testing.T) {
	t.Parallel()

	key := newKey(t)
	for name, spoil := range map[string]func(*apiv1.SignedView){
		"a fifth quarter":    func(v *apiv1.SignedView) { v.Quarters[len(v.Quarters)-1].Quarter = 5 },
		"a repeated quarter": func(v *apiv1.SignedView) { v.Quarters[1] = v.Quarters[0] },
		"an unknown role":    func(v *apiv1.SignedView) { v.Quarters[0].Tallies = []*apiv1.SignedTally{{Role: "king", Reason: "x"}} },
		"a year of no basis": func(v *apiv1.SignedView) { v.Years[0].Headline.Basis = nil },
		"a part above all": func(v *apiv1.SignedView) {
			v.Years[0].Headline.Cautions = []*apiv1.Caution{{Code: "outvoted", Share: &apiv1.TableShare{N: 2, Of: 1}}}
		},
		"a huge count":       func(v *apiv1.SignedView) { v.Years[0].Headline.Basis.Meetings = 1 << 31 },
		"an unknown caution": func(v *apiv1.SignedView) { v.Years[0].Headline.Cautions = []*apiv1.Caution{{Code: "new"}} },
		"a text as a reason": func(v *apiv1.SignedView) {
			v.Quarters[0].Tallies = []*apiv1.SignedTally{{Role: "none", Reason: "Call me"}}
		},
		"an unknown matter": func(v *apiv1.SignedView) {
			v.Quarters[0].Tallies = []*apiv1.SignedTally{{Role: "none", Reason: "x", Matter: 9}}
		},
	} {
		file, view := openVersion2(t)
		spoil(view)

		text, err := signedfigures.Sign(file, key)
		if err == nil {
			_, err = signedfigures.Open(text)
		}
		if decider.CodeOf(err) != "figures/unreadable" {
			t.Errorf("%s: got %v, want figures/unreadable", name, err)
		}
	}
}
