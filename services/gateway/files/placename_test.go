package files

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestDisplayNameIsTheSmallestPlace(t *testing.T) {
	t.Parallel()

	for _, test := range []struct{ address, regions, want string }{
		{"", "20,20", "Sardegna"},
		{"", "19,20", "Isole"},
		{"", "18,20", "Sud e Isole"},
		{"", "03,20", "Italia"},
		{"", "22,22", "Provincia autonoma di Trento"},
		{"", "21,22", "Trentino-Alto Adige"},
		{"", "22,05", "Nord-Est"},
		{"", "20,", "Italia"},
		{"", ",", "Italia"},
		{"region/04", "22", "Trentino-Alto Adige"},
	} {
		place, _ := TerritoryByCode(test.address)
		for code := range strings.SplitSeq(test.regions, ",") {
			place.Departments = append(place.Departments, &apiv1.WorkspaceView{RegionCode: code})
		}
		if got := place.DisplayName().It; got != test.want {
			t.Errorf("DisplayName of %q with the regions %s = %q, want %q", test.address, test.regions, got, test.want)
		}
	}
}
