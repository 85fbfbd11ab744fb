package draft

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/runes"
	"golang.org/x/text/transform"
	"golang.org/x/text/unicode/norm"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Recognition of people: names in lists, and the constituencies that they represent.

// sides maps words for a person's function to constituencies. The first match counts.
var sides = []struct {
	words pattern
	code  string
}{
	{lazy(`(?i)\b(esp|utenti? espert[oi]|supporto tra pari|facilitatori? sociali?|peer)\b`), "psw"},
	{
		lazy(`(?i)\bass\.|\b(?:associazion\w*|coop\w*|volontari\w*|onlus|odv|aps|association)\b`),
		"association",
	},
	{lazy(`(?i)\b(utent[ei]|usagers?|ospit[ei]|service users?|users?)\b`), "user"},
	{lazy(`(?i)\b(familiar[ei]|famigli[ae]|genitor[ei]|mamma|madre|padre|sorella|fratello|carers?|relatives?|family)\b`), "family"},
	{lazy(`(?i)\b(direttor[ei]|direttric[ei]|direzione|primario|director)\b`), "director"},
	{lazy(`(?i)\b(comune|regione|provincia|assessor[ei]|sindac[oa]|municip\w*|ministero|prefettura|istituzion[ei]|council(?:lor)?)\b`), "institution"},
	{lazy(`(?i)\b(ricercator[ei]|ricercatric[ei]|universit\w+|researchers?)\b`), "researcher"},
	{lazy(`(?i)\b(operator[ei]|operatric[ei]|op\.|infermier\w*|medic[oi]|psichiatr\w*|psicolog\w*|educat\w*|assistent[ei] social[ei]|oss|terapist\w*|tecnic[oi]|professionist[ai]|dsm|csm|ulss|asl|ausl|nurse|staff|professionals?)\b`), "professional"},
	{lazy(`(?i)\b(cittadin[oiae]|citizens?)\b`), "citizen"},
}

// constituencyIn returns the constituency that a text refers to, or "".
func constituencyIn(words string) string {
	for _, s := range sides {
		if s.words().MatchString(words) {
			return s.code
		}
	}
	return ""
}

var (
	honours  = lazy(`(?i)^(?:i |la |il |lo |le |gli |the )?(?:signor[ae]?|sig\.?(?:ra|na)?|sigg\.?|dott?\.?(?:ssa|\.ssa|\.)?|dr\.?(?:ssa)?|prof\.?(?:ssa)?|avv\.|ing\.|mr\.?|mrs\.?|ms\.?)\s+`)
	bracket  = lazy(`\s*[(\[]([^)\]]*)[)\]]`)
	bulleted = lazy(`^\s*(?:[-*•·▪◦–—]|\d{1,3}[.)]|[a-z][.)])\s+`)
	joined   = lazy(`\s+(?:e|ed|and|&)\s+`)
)

var article = lazy(`^(?:Il|La|Lo|I|Gli|Le|The|Un|Una)\s+\p{Ll}`)

// nameParticles are lower-case words that can start a name.
var nameParticles = map[string]bool{
	"de": true, "di": true, "da": true, "del": true, "della": true, "la": true, "lo": true, "van": true, "von": true,
	"el": true, "d'": true,
}

// cleanName returns a name without titles, bullets and punctuation, or "" if the text does not look like a name.
func cleanName(s string) string {
	s = strings.Trim(bulleted().ReplaceAllString(strings.TrimSpace(s), ""), " \t.,;:*_")
	for honours().MatchString(s) {
		s = honours().ReplaceAllString(s, "")
	}
	for nameSuffix().MatchString(s) {
		s = strings.TrimRight(nameSuffix().ReplaceAllString(s, ""), " ,")
	}
	words := strings.Fields(s)
	// Parents with the class of their child: "R. Gallo IC".
	for len(words) > 2 && schoolClass().MatchString(words[len(words)-1]) {
		words = words[:len(words)-1]
	}
	s = strings.Join(words, " ")
	if len(words) == 0 || len(words) > 6 || len(s) > 80 || strings.ContainsAny(s, "0123456789:?!@/") ||
		officesOf(s) != nil {
		return ""
	}
	capitals := 0
	for _, w := range words {
		if unicode.IsUpper([]rune(w)[0]) {
			capitals++
		}
	}
	if capitals == 0 || 2*capitals < len(words) || !unicode.IsUpper([]rune(words[0])[0]) && !nameParticles[words[0]] {
		return ""
	}
	if article().MatchString(s) { // "Il presidente"
		return ""
	}
	whole := s == strings.ToUpper(s) && len(s) > 4
	for i, w := range words { // convert names in capitals
		if whole || len(w) > 3 && w == strings.ToUpper(w) && !strings.Contains(w, ".") {
			words[i] = capitalized(w)
		}
	}
	return strings.Join(words, " ")
}

// capitalized converts a word to lower case with a capital at the start and after an apostrophe: "D'Alba".
func capitalized(w string) string {
	r := []rune(strings.ToLower(w))
	for i := range r {
		if i == 0 || r[i-1] == '\'' || r[i-1] == '-' {
			r[i] = unicode.ToUpper(r[i])
		}
	}
	return string(r)
}

var (
	// nameSuffix matches additions after a name without a comma.
	nameSuffix = lazy(`(?i)[\s,]+(?:delegat[oa]|sindac[oa]|assessor[ea]|presidente|segretari[oa]|assente|presente|giustificat[oa]|ingiustificat[oa]|` +
		`(?:per|con|anche per|tramite|by) (?:delega|proxy)(?: .*)?|in proprio|di persona|in person|absent)$`)
	schoolClass = lazy(`^(?:[1-5]|I{1,3}|IV|V)[°^]?[A-Z]{1,2}$`)
	proxied     = lazy(
		`(?i)\b(?:per|tramite|con) delega\b|\bdelega a\b|\bha delegato\b|\b(?:by|gave) (?:a )?proxy\b`,
	)
	proxyOf = lazy(`(?i)\b(?:(?:anche )?(?:per|con) )?(?:delega (?:di|da|per)|proxy (?:for|of))\s+(.+)$`)
	groupOf = lazy(
		`(?i)rappresentant|component|membri|\bsoci\b|delegat|invitat|ospit|in proprio|di persona|members|guests`,
	)
	initialed = lazy(`(?:^|\s)((?:\p{Lu}\.\s?)+(?:\p{Lu}[\pL']+\s?){1,3})$`)
)

// meetingOffices matches offices in the meeting. It does not match other offices such as "presidente
// dell'associazione".
var meetingOffices = []struct {
	words  pattern
	office eventv1.Office
}{
	{
		lazy(`(?i)^\W*(?:(?:il|la|the) )?(?:presidente|chair(?:man|woman|person)?)(?: della (?:seduta|riunione)| dell'assemblea)?\W*$`),
		eventv1.Office_OFFICE_CHAIR,
	},
	{
		lazy(
			`(?i)^\W*(?:(?:il|la|the) )?(?:segretari[oa](?: verbalizzante)?|verbalizzante|secretary|minute[- ]taker)\W*$`,
		),
		eventv1.Office_OFFICE_SECRETARY,
	},
	{
		lazy(`(?i)^\W*(?:(?:il|la|the) )?(?:facilitat(?:ore|rice)|moderat(?:ore|rice)|facilitator)\W*$`),
		eventv1.Office_OFFICE_FACILITATOR,
	},
	{
		lazy(`(?i)^\W*(?:(?:il|la|the) )?(?:coordinat(?:ore|rice)|coordinator)\W*$`),
		eventv1.Office_OFFICE_COORDINATOR,
	},
}

// officesOf returns the offices in a text that contains nothing else, such as "Secretary".
func officesOf(words string) (held []eventv1.Office) {
	for _, part := range strings.FieldsFunc(joined().ReplaceAllString(words, ","), func(c rune) bool {
		return strings.ContainsRune(",;/", c)
	}) {
		for _, o := range meetingOffices {
			if o.words().MatchString(part) && !slices.Contains(held, o.office) {
				held = append(held, o.office)
			}
		}
	}
	return held
}

// nameAndRole reads a cell with a name and possibly the person's function.
func nameAndRole(cell string) (name, side string, held []eventv1.Office) {
	for _, m := range bracket().FindAllStringSubmatch(cell, -1) {
		side, held = constituencyIn(m[1]), append(held, officesOf(m[1])...)
	}
	if name = cleanName(bracket().ReplaceAllString(cell, "")); name == "" {
		name = cell
	}
	return name, side, held
}

// splitList splits a list of people at commas outside brackets, or at dashes if these separate the whole list.
func splitList(list string) (parts []string) {
	dash := " \x00 "
	if bare := bracket().ReplaceAllString(list, ""); !strings.ContainsAny(bare, ",;\t|") &&
		strings.Count(plainDashes.Replace(bare), " - ") > 1 {
		dash = " - "
	}
	list = strings.ReplaceAll(plainDashes.Replace(list), dash, "|")
	depth, from := 0, 0
	for i, c := range list {
		switch c {
		case '(', '[':
			depth++
		case ')', ']':
			depth--
		case ',', ';', '\t', '|':
			if depth <= 0 {
				parts, from = append(parts, list[from:i]), i+1
			}
		}
	}
	return append(parts, list[from:])
}

var plainDashes = strings.NewReplacer(" – ", " - ", " — ", " - ")

// peopleIn reads a list of people in one line: "Ada Bianchi (utente), Carlo Neri, infermiere; Vera e Piero Lago".
func peopleIn(list string, line int) (all []*apiv1.GuessedPerson) {
	group := ""
	for _, p := range splitList(list) {
		// "Genitori: Ada, Bruno"
		if i := strings.LastIndex(p, ":"); i > 0 && (constituencyIn(p[:i]) != "" || groupOf().MatchString(p[:i])) {
			group, p = constituencyIn(p[:i]), p[i+1:]
		}
		if m := proxyOf().FindStringSubmatchIndex(p); m != nil { // "Ada Riva con delega di Carlo Neri"
			all = append(all, personIn(strings.TrimRight(p[:m[0]], " ("), group, line, all)...)
			if name := cleanName(strings.Trim(p[m[2]:m[3]], " ()")); name != "" {
				all = append(all, &apiv1.GuessedPerson{Name: name, Absent: true, ByProxy: true, Line: uint32(line)})
			}
			continue
		}
		for _, one := range joined().Split(p, -1) {
			all = append(all, personIn(one, group, line, all)...)
		}
	}
	return joinSplitNames(all)
}

// personIn reads one entry of a list. The entry can also be the function of the previous person: "Carlo Neri,
// infermiere".
func personIn(one, side string, line int, before []*apiv1.GuessedPerson) []*apiv1.GuessedPerson {
	var held []eventv1.Office
	for _, m := range bracket().FindAllStringSubmatch(one, -1) {
		if said := constituencyIn(m[1]); said != "" {
			side = said
		}
		held = append(held, officesOf(m[1])...)
	}
	plain := bracket().ReplaceAllString(one, "")
	if name, what, ok := strings.Cut(plain, " - "); ok {
		plain, held = name, append(held, officesOf(what)...)
		if side == "" {
			side = constituencyIn(what)
		}
	}
	name := cleanName(plain)
	// "del Comitato M. Chiara Trevi"
	if m := initialed().FindStringSubmatch(strings.TrimSpace(plain)); name == "" && m != nil {
		name = cleanName(m[1])
	}
	if name != "" && constituencyIn(name) == "" {
		byProxy := proxied().MatchString(one)
		return []*apiv1.GuessedPerson{{
			Name: name, Constituency: side, Offices: held, Line: uint32(line), ByProxy: byProxy,
			Absent: byProxy || absenceWords().MatchString(one),
		}}
	}
	if len(before) > 0 {
		last := before[len(before)-1]
		if last.Constituency == "" {
			last.Constituency = constituencyIn(plain)
		}
		last.Offices = append(last.Offices, officesOf(plain)...)
	}
	return nil
}

var absenceWords = lazy(`(?i)\b(?:assente|(?:in)?giustificat[oa]|absent|apologies)\b`)

// joinSplitNames joins a first name and a surname that are separated by a comma, in a list of otherwise full names.
func joinSplitNames(all []*apiv1.GuessedPerson) []*apiv1.GuessedPerson {
	var short []int
	for i, p := range all {
		if !strings.Contains(p.Name, " ") {
			short = append(short, i)
		}
	}
	if len(all) < 5 || len(short) != 2 || short[1] != short[0]+1 {
		return all
	}
	all[short[0]].Name += " " + all[short[1]].Name
	return slices.Delete(all, short[1], short[1]+1)
}

func plain(s string) string {
	t, _, err := transform.String(transform.Chain(norm.NFD, runes.Remove(runes.In(unicode.Mn)), norm.NFC), strings.ToLower(s))
	if err != nil {
		return s
	}
	return t
}

// samePerson reports whether one name contains all words of the other. An initial matches a word.
func samePerson(a, b string) bool {
	short, long := strings.Fields(plain(a)), strings.Fields(plain(b))
	if len(short) > len(long) {
		short, long = long, short
	}
	for _, w := range short {
		w = strings.TrimSuffix(w, ".")
		if !slices.ContainsFunc(long, func(o string) bool { return o == w || len(w) == 1 && strings.HasPrefix(o, w) }) {
			return false
		}
	}
	return len(short) > 0
}

// find returns the index of a person in the draft, or -1 if the name matches no person or several.
func find(d *apiv1.ReadDocumentResponse, name string) int {
	at := -1
	for i, p := range d.People {
		if samePerson(p.Name, name) {
			if at >= 0 {
				return -1
			}
			at = i
		}
	}
	return at
}

// add adds a person to the draft, or merges them with an existing entry.
func add(d *apiv1.ReadDocumentResponse, p *apiv1.GuessedPerson) *apiv1.GuessedPerson {
	if i := find(d, p.Name); i >= 0 {
		d.People[i].Absent = d.People[i].Absent && p.Absent
		d.People[i].ByProxy = d.People[i].ByProxy && d.People[i].Absent || d.People[i].Absent && p.ByProxy
		for _, o := range p.Offices {
			if !slices.Contains(d.People[i].Offices, o) {
				d.People[i].Offices = append(d.People[i].Offices, o)
			}
		}
		if d.People[i].Constituency == "" {
			d.People[i].Constituency = p.Constituency
		}
		return d.People[i]
	}
	d.People = append(d.People, p)
	return p
}

var offices = []struct {
	words  pattern
	office eventv1.Office
}{
	{lazy(`(?i)\b(?:presiede(?:va)?(?: l'assemblea| la (?:seduta|riunione))?|presidente(?: della seduta)?|chair(?:ed by|person)?)\s*(?::|è|e'|il|la|,)?\s*(.+)`), eventv1.Office_OFFICE_CHAIR},
	{lazy(`(?i)\b(?:verbalizza(?:nte|tore|trice)?|segretari[oa](?: verbalizzante)?|redige il verbale|minutes(?: taken)? by|secretary)\s*(?::|è|e'|il|la|,)?\s*(.+)`), eventv1.Office_OFFICE_SECRETARY},
	{lazy(`(?i)\b(?:facilita(?:tore|trice)?|conduce|modera(?:tore|trice)?|facilitator)\s*(?::|è|e'|il|la|,)?\s*(.+)`), eventv1.Office_OFFICE_FACILITATOR},
	{lazy(`(?i)\b(?:coordina(?:tore|trice)?)\s*(?::|è|e'|il|la|,)?\s*(.+)`), eventv1.Office_OFFICE_COORDINATOR},
}

var verbOffice = lazy(
	`(?i)^(?:presiede|verbalizza |redige|chaired by|minutes|conduce|coordina |facilita |modera )`,
)

var sentenceEnd = lazy(`[.;,]|\s(?:alle|e|che|in|con|la|il|apre|dichiara|verbalizza|presiede|funge|assume)\s`)

// officesIn finds the people who chaired, took the minutes or facilitated.
func officesIn(d *apiv1.ReadDocumentResponse, l string, line int) {
	for _, o := range offices {
		m := o.words().FindStringSubmatch(l)
		if m == nil {
			continue
		}
		who := m[1]
		for honours().MatchString(who) { // the full stop of a title does not end the sentence
			who = honours().ReplaceAllString(who, "")
		}
		if end := sentenceEnd().FindStringIndex(who); end != nil {
			who = who[:end[0]]
		}
		name := cleanName(bracket().ReplaceAllString(who, ""))
		if name == "" || constituencyIn(name) != "" || len(strings.Fields(name)) > 4 {
			continue
		}
		alone := len(strings.Fields(name)) == 1 && !strings.Contains(m[0], ":")
		if alone && find(d, name) < 0 && !verbOffice().MatchString(m[0]) { // "Presidente Regionale"
			continue
		}
		p := add(d, &apiv1.GuessedPerson{Name: name, Line: uint32(line)})
		if !slices.Contains(p.Offices, o.office) {
			p.Offices = append(p.Offices, o.office)
		}
	}
}
