package territory_test

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/territory"
)

func TestFindAcceptsDifferentSpellings(t *testing.T) {
	t.Parallel()

	for name, code := range map[string]string{
		"Emilia-Romagna": "08", "emilia romagna": "08", "08": "08", "Regione Emilia-Romagna": "08", "Tuscany": "09", "Toscana": "09", "Friuli Venezia Giulia": "06", "Friuli V.G.": "06", "P.A. Trento": "22",
		"Valle d’Aosta": "02", "Valle d'Aosta": "02", "Vallée d'Aoste": "02", "Bolzano": "21", "Provincia autonoma di Trento": "22", "Trentino-Alto Adige": "04", " puglia ": "16", "Apulia": "16",
	} {
		if r, ok := territory.Find(name); !ok || r.Code != code {
			t.Errorf("Find(%q) = %q, %v; want %s", name, r.Code, ok, code)
		}
	}

	for _, name := range []string{"", "-", "Atlantide", "Nord"} {
		if r, ok := territory.Find(name); ok {
			t.Errorf("Find(%q) = %s, want no region", name, r.Code)
		}
	}

	if n := len(territory.Regions()); n != 22 {
		t.Errorf("%d regions and provinces, want 22", n)
	}
}

func TestBuiltInPartitionsContainEveryRegion(t *testing.T) {
	t.Parallel()

	want := map[string]map[string]int{territory.Macro5: {"north_west": 4, "north_east": 6, "centre": 4, "south": 6, "islands": 2}, territory.Macro3: {"north": 10, "centre": 4, "south_islands": 8}}
	builtIn, err := territory.PartitionsWith()
	if err != nil {
		t.Fatal(err)
	}

	for list, areas := range want {
		p, ok := builtIn.Named(list)
		if !ok {
			t.Fatalf("partition %s is missing", list)
		}

		got := map[string]int{}
		for _, r := range territory.Regions() {
			a, ok := p.Of(r.It)
			if !ok {
				t.Errorf("%s: %s is in no area", p.List, r.It)
			}
			got[a.Code]++
		}

		for code, n := range areas {
			if got[code] != n {
				t.Errorf("%s: %s has %d regions and provinces, want %d", p.List, code, got[code], n)
			}
		}
	}

	if _, ok := builtIn.Named("macro4"); ok {
		t.Error("Named(macro4) found a partition, want none")
	}
}

// allRegionsBut04 has all regions except the one with the two provinces.
const allRegionsBut04 = `"01","02","03","05","06","07","08","09","10","11","12","13","14","15","16","17","18","19","20"`

func customList(areas ...string) []byte {
	var encoded []string
	for _, regions := range areas {
		encoded = append(encoded, `{"code":"a`+strconv.Itoa(len(encoded))+`","it":"A","en":"A","regions":[`+regions+`]}`)
	}
	return []byte(`{"list":"mine","version":2,"areas":[` + strings.Join(encoded, ",") + `]}`)
}

func TestParseCustomPartition(t *testing.T) {
	t.Parallel()
	p, err := territory.Parse(customList(allRegionsBut04+`,"21"`, `"22"`))
	if err != nil {
		t.Fatal(err)
	}

	trento, _ := p.Of("Trento")
	bolzano, _ := p.Of("Bolzano")
	if _, inOneArea := p.Of("Trentino-Alto Adige"); trento.Code != "a1" || bolzano.Code != "a0" || inOneArea || p.Version != 2 {
		t.Errorf("Trento %s, Bolzano %s, their region in one area: %v; want a1, a0, false", trento.Code, bolzano.Code, inOneArea)
	}
}

func TestPartitionNamesMustBeUniqueAndValid(t *testing.T) {
	t.Parallel()

	p, err := territory.Parse(customList(allRegionsBut04 + `,"04"`))
	if err != nil {
		t.Fatal(err)
	}

	partitions, err := territory.PartitionsWith(p)
	if err != nil || len(partitions) != 3 {
		t.Fatalf("With = %d partitions, %v; want 3", len(partitions), err)
	}

	if found, ok := partitions.Named("mine"); !ok || found != p {
		t.Error("Named(mine) does not return the added partition")
	}

	_, err = territory.PartitionsWith(p, p)
	decidertest.Answer{T: t, Err: err}.Refused("territory/list-twice")
	unknown := []byte(
		`{"list":"mine","version":1,"areas":[{"code":"unknown","it":"A","en":"A","regions":[` + allRegionsBut04 + `,"04"]}]}`,
	)
	_, err = territory.Parse(unknown)
	decidertest.Answer{T: t, Err: err}.Refused("territory/area-incomplete")

	for _, list := range []string{"", "region", "North/South", "2"} { // the name appears in URLs
		_, err := territory.Parse([]byte(
			`{"list":"` + list + `","version":1,"areas":[{"code":"a","it":"A","en":"A","regions":[` + allRegionsBut04 + `,"04"]}]}`,
		))
		decidertest.Answer{T: t, Err: err}.Refused("territory/list-name")
	}
}

func TestParseRequiresEveryRegionOnce(t *testing.T) {
	t.Parallel()
	parse := func(list []byte) decidertest.Answer {
		_, err := territory.Parse(list)
		return decidertest.Answer{T: t, Err: err}
	}

	parse(customList(allRegionsBut04)).Refused("territory/region-missing")
	parse(customList(allRegionsBut04 + `,"21"`)).Refused("territory/region-missing") // the other province is missing
	parse(customList(allRegionsBut04+`,"04"`, `"01"`)).Refused("territory/region-twice")
	parse(customList(allRegionsBut04+`,"04"`, `"22"`)).Refused("territory/region-twice") // province 22 lies in region 04
	parse(customList(`"99"`)).Refused("territory/unknown-region")
}

func TestParseExplainsErrors(t *testing.T) {
	t.Parallel()

	parse := func(list string) decidertest.Answer {
		_, err := territory.Parse([]byte(list))
		return decidertest.Answer{T: t, Err: err}
	}

	parse(`{"list":"mine","areas":[]}`).Refused("territory/no-version")
	parse(`{"list":"mine","version":1,"colour":"red"}`).Refused("territory/unknown-key")
	parse(`{"list":"mine","version":1,"areas":[{"code":"a","regions":[]}]}`).Refused("territory/area-incomplete")
	parse("{\"list\":\"mine\",\n\"version\":\"one\"}").Refused("territory/wrong-kind")
	parse("{\"list\":\"mine\"\n\"version\":1}").Refused("territory/not-json")
	parse("{\"list\":\"mine\",\n").Refused("territory/not-json")
	parse("{\"list\":\"mi\xeane\",\"version\":1}").Refused("territory/not-utf8")
	parse("list: mine\nversion: 1\n").Refused("territory/not-json")
	parse("").Refused("territory/unreadable")
	_, err := territory.Parse([]byte("{\"list\":\"mine\"\n\"version\":1}"))

	var r *decider.Refusal
	if !errors.As(err, &r) || r.Args["line"] != "2" {
		t.Errorf("Parse with a missing comma = %v, want a refusal at line 2", err)
	}
}

// People who type a list use names, and spreadsheets turn 01 into 1.
func TestParseAcceptsRegionNames(t *testing.T) {
	t.Parallel()
	named := strings.NewReplacer(
		`"08"`, `"Emilia-Romagna"`, `"01"`, `"1"`, `"16"`, `"Puglia"`,
	).Replace(string(customList(allRegionsBut04 + `,"04"`)))

	p, err := territory.Parse([]byte(named))
	if err != nil {
		t.Fatal(err)
	}

	for _, region := range []string{"Emilia-Romagna", "Piemonte", "Apulia"} {
		if a, ok := p.Of(region); !ok || a.Code != "a0" {
			t.Errorf("%s is in %q, want a0", region, a.Code)
		}
	}
}

func TestRegionIsInTheAreaOfBothItsProvinces(t *testing.T) {
	t.Parallel()
	p, err := territory.Parse(customList(allRegionsBut04, `"21","22"`))
	if err != nil {
		t.Fatal(err)
	}

	if area, ok := p.Of("Trentino-Alto Adige"); !ok || area.Code != "a1" {
		t.Errorf("Of(Trentino-Alto Adige) = %q, %v; want a1, true", area.Code, ok)
	}
}
