package feed_test

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/feed"
	"tavolo/pkg/text/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

var site = feed.Site{Base: "https://tavolo.example.it", Authority: "tavolo.example.it"}

// testPages returns the test pages: empty, the sample, an older page, and every kind of entry with characters that XML
// treats specially.
func testPages(t *testing.T) (responses []*feedv1.PullResponse) {
	t.Helper()

	sample := feed.Sample()
	responses = append(responses, &feedv1.PullResponse{Subscription: "s"}, sample)
	older, _ := proto.Clone(sample).(*feedv1.PullResponse)
	older.More = true
	responses = append(responses, older)
	kinds := &feedv1.PullResponse{Subscription: "s"}

	for k := range feedv1.EntryKind_name {
		if k == 0 {
			continue
		}

		e, _ := proto.Clone(sample.Entries[0]).(*feedv1.NumberedEntry)
		e.Entry.Kind, e.Entry.Id, e.N = feedv1.EntryKind(k), feed.Tag(site.Authority, feed.ID("dsm-esempio", uint64(100+k))), uint64(10+k)
		e.Entry.Question = "Sì & <b>no</b>? ]]> \x00\x0b\ufffe \"'"
		if k == int32(feedv1.EntryKind_ENTRY_KIND_STRUCK) {
			e.Entry.Question, e.Entry.Rule, e.Entry.Summary, e.Entry.Roles = "", nil, &feedv1.Summary{Label: "struck"}, nil
		}

		e.Entry.Contested = k == int32(feedv1.EntryKind_ENTRY_KIND_CONTESTED)
		kinds.Entries = append(kinds.Entries, e)
	}

	slices.SortFunc(kinds.Entries, func(a, b *feedv1.NumberedEntry) int { return int(b.N) - int(a.N) })
	return append(responses, kinds)
}

// node is an XML element.
type node struct {
	name     xml.Name
	attr     []xml.Attr
	text     string
	children []*node
}

func parse(t *testing.T, data []byte) *node {
	t.Helper()

	d := xml.NewDecoder(bytes.NewReader(data))
	root := &node{}
	stack := []*node{root}
	for {
		token, err := d.Token()
		if err == io.EOF {
			return root.children[0]
		}

		if err != nil {
			t.Fatalf("%v in %s", err, data)
		}

		top := stack[len(stack)-1]
		switch x := token.(type) {
		case xml.StartElement:
			n := &node{name: x.Name, attr: x.Attr}
			top.children = append(top.children, n)
			stack = append(stack, n)
		case xml.EndElement:
			stack = stack[:len(stack)-1]
		case xml.CharData:
			top.text += string(x)
		}
	}
}

func (n *node) childrenNamed(local string) (found []*node) {
	for _, c := range n.children {
		if c.name.Space == atomNamespace && c.name.Local == local {
			found = append(found, c)
		}
	}
	return found
}

func (n *node) attribute(name string) string {
	for _, a := range n.attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

const atomNamespace = "http://www.w3.org/2005/Atom"

// tagURI matches a tag: URI of RFC 4151.
var tagURI = regexp.MustCompile(`^tag:[a-z0-9.-]+,\d{4}(-\d\d){0,2}:[A-Za-z0-9._~!$&'()*+,;=:@/?%-]*$`)

// checkAtom checks a document against the requirements of RFC 4287 and RFC 5005. The comments name the sections.
func checkAtom(t *testing.T, data []byte, archive bool) {
	t.Helper()

	if !bytes.HasPrefix(data, []byte(`<?xml version="1.0" encoding="UTF-8"?>`)) {
		t.Error("the feed lacks the XML declaration")
	}

	root := parse(t, data)
	if root.name.Space != atomNamespace || root.name.Local != "feed" {
		t.Fatalf("root element = %v, want an Atom feed", root.name)
	}

	checkCount := func(n *node, name string, least, most int) {
		if got := len(n.childrenNamed(name)); got < least || got > most {
			t.Errorf("%s has %d elements %s, want %d to %d", n.name.Local, got, name, least, most)
		}
	}

	// 4.1.1: exactly one id, title, updated; at least one author unless every entry has one; one self; at most one
	// alternate of a type and language.
	allowedChildren := map[string][]string{"feed": {"author", "category", "contributor", "generator", "icon", "id", "link", "logo", "rights", "subtitle", "title", "updated", "entry"},
		"entry": {"author", "category", "content", "contributor", "id", "link", "published", "rights", "source", "summary", "title", "updated"}}

	for name, most := range map[string]int{"id": 1, "title": 1, "updated": 1} {
		checkCount(root, name, 1, most)
	}

	checkCount(root, "author", 1, 99)
	for _, n := range append([]*node{root}, root.childrenNamed("entry")...) {
		for _, c := range n.children {
			if c.name.Space == atomNamespace && !slices.Contains(allowedChildren[n.name.Local], c.name.Local) {
				t.Errorf("%s may not hold %s", n.name.Local, c.name.Local)
			}
		}

		alternate := map[string]int{}
		for _, l := range n.childrenNamed("link") { // 4.2.7: href is an IRI, rel a name or an IRI
			if u, err := url.Parse(l.attribute("href")); err != nil || l.attribute("href") == "" || !u.IsAbs() {
				t.Errorf("href of a link = %q, want an absolute address", l.attribute("href"))
			}
			if l.attribute("rel") == "alternate" {
				alternate[l.attribute("type")+l.attribute("hreflang")]++
			}
		}

		for kind, n := range alternate {
			if n > 1 {
				t.Errorf("%d alternate links of type %q, want at most 1", n, kind)
			}
		}

		for _, name := range []string{"updated", "published"} { // 3.3: RFC 3339, T and Z in upper case
			for _, date := range n.childrenNamed(name) {
				if _, err := time.Parse(time.RFC3339, date.text); err != nil || strings.ContainsAny(date.text, "tz") {
					t.Errorf("%s = %q, want a time in RFC 3339", name, date.text)
				}
			}
		}

		for _, id := range n.childrenNamed("id") { // 4.2.6: an IRI, never to be changed
			if !tagURI.MatchString(id.text) {
				t.Errorf("id %q is no tag: URI", id.text)
			}
		}

		for _, c := range n.childrenNamed("category") { // 4.2.2: a category needs a term
			if c.attribute("term") == "" {
				t.Error("the feed has a category without a term")
			}
		}
	}

	if xmlLang := root.attribute("lang"); xmlLang == "" {
		t.Error("the feed lacks xml:lang")
	}

	ids := map[string]bool{}
	for _, e := range root.childrenNamed("entry") {
		// 4.1.2: exactly one id, title and updated; at most one content and published; an entry without content
		// needs an alternate link.
		for name, least := range map[string]int{"id": 1, "title": 1, "updated": 1, "content": 0, "published": 0} {
			checkCount(e, name, least, 1)
		}

		if len(e.childrenNamed("content")) == 0 && !slices.ContainsFunc(e.childrenNamed("link"), func(l *node) bool { return l.attribute("rel") == "alternate" }) {
			t.Error("the feed has an entry without content and without alternate")
		}

		// 4.1.3.3: text has no child elements
		if c := e.childrenNamed("content"); len(c) == 1 && (c[0].attribute("type") != "text" || len(c[0].children) != 0 ||
			strings.TrimSpace(c[0].text) == "") {
			t.Errorf("content = %q of type %q, want plain text", c[0].text, c[0].attribute("type"))
		}
		if strings.TrimSpace(e.childrenNamed("title")[0].text) == "" {
			t.Error("the feed has an entry without a title")
		}

		id := e.childrenNamed("id")[0].text
		if ids[id] { // 4.1.1: a feed may repeat an id only with another updated; Tavolo never does
			t.Errorf("the feed has the id %s twice", id)
		}

		ids[id] = true
	}

	// RFC 5005: current and prev-archive links, and the archive marker.
	rels := map[string]int{}
	for _, l := range root.childrenNamed("link") {
		rels[l.attribute("rel")]++
	}

	for _, rel := range []string{"self", "current"} {
		if rels[rel] != 1 {
			t.Errorf("the feed has %d links of rel %s, want 1", rels[rel], rel)
		}
	}

	marked := slices.ContainsFunc(root.children, func(n *node) bool {
		return n.name.Space == "http://purl.org/syndication/history/1.0" && n.name.Local == "archive"
	})

	if marked != archive || rels["prev-archive"] > 1 || rels["next"] > 1 {
		t.Errorf("archive marker = %v, links = %v; want %v and at most one older page", marked, rels, archive)
	}
}

func TestAtom_ConformsToRFC(t *testing.T) {
	t.Parallel()

	for n, response := range testPages(t) {
		for _, lang := range catalogue.Languages() {
			for _, before := range []uint64{0, 99} {
				data, err := feed.Atom(site, lang, response, before, 50)
				if err != nil {
					t.Fatal(err)
				}
				t.Run(fmt.Sprint(n, lang, before), func(t *testing.T) { checkAtom(t, data, before > 0) })
				if again, _ := feed.Atom(site, lang, response, before, 50); !bytes.Equal(data, again) {
					t.Error("a second Atom of the same entries differs from the first")
				}
			}
		}
	}
}

func TestCheckAtom_DetectsInvalidFeeds(t *testing.T) {
	t.Parallel()

	good, err := feed.Atom(site, "en", feed.Sample(), 0, 50)
	if err != nil {
		t.Fatal(err)
	}

	for from, to := range map[string]string{
		"<id>tag:": "<id>urn:", "<title>Decisions on Tavolo</title>": "", "2026-04-11T16:30:00.000Z</updated>": "yesterday</updated>", `rel="self"`: `rel="me"`,
		"<category term=\"recorded\">": "<category>", "<published>": "<born>", `href="https://tavolo.example.it/feeds"`: `href=""`, "<author>": "<writer>",
	} {
		bad := strings.Replace(string(good), from, to, 1)
		if from[0] == '<' && strings.HasPrefix(from, "<author") || from == "<published>" {
			bad = strings.Replace(bad, "</"+from[1:], "</"+to[1:], 1)
		}

		if bad == string(good) {
			t.Errorf("%q is not in the sample", from)
			continue
		}

		inner := &testing.T{}
		done := make(chan struct{})
		go func() { defer close(done); checkAtom(inner, []byte(bad), false) }()
		<-done

		if !inner.Failed() {
			t.Errorf("checkAtom accepts %q in place of %q, want a failure", to, from)
		}
	}
}

func compileSchema(t *testing.T, name string) *jsonschema.Schema {
	t.Helper()
	c := jsonschema.NewCompiler()
	c.AssertFormat()

	s, err := c.Compile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}

	return s
}

func checkValid(t *testing.T, s *jsonschema.Schema, data []byte) {
	t.Helper()
	v, err := jsonschema.UnmarshalJSON(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}

	if err := s.Validate(v); err != nil {
		t.Errorf("schema violation: %v in %s", err, data)
	}
}

func TestJSONFeed_ConformsToSchema(t *testing.T) {
	t.Parallel()

	s := compileSchema(t, "jsonfeed-1.1.schema.json")
	for _, response := range testPages(t) {
		for _, lang := range catalogue.Languages() {
			data, err := feed.JSONFeed(site, lang, response, 0, 50)
			if err != nil {
				t.Fatal(err)
			}

			checkValid(t, s, data)
			var f struct {
				Next  string `json:"next_url"`
				Items []struct {
					Tavolo struct{ N string } `json:"_tavolo"`
				}
			}
			if err := json.Unmarshal(data, &f); err != nil || len(f.Items) != len(response.Entries) || (f.Next != "") != response.More {
				t.Errorf("JSONFeed has %d items and next %q (error %v), want %d and more = %v",
					len(f.Items), f.Next, err, len(response.Entries), response.More)
			}

			for i, item := range f.Items {
				if item.Tavolo.N != fmt.Sprint(response.Entries[i].N) {
					t.Errorf("item %d is entry %s, want %d", i, item.Tavolo.N, response.Entries[i].N)
				}
			}
		}
	}

	if err := s.Validate(map[string]any{"version": "https://jsonfeed.org/version/1.1", "title": "x", "items": []any{map[string]any{"id": "1"}}}); err == nil {
		t.Error("the schema accepts an item without content")
	}
}

func TestCloudEvent_ConformsToSchema(t *testing.T) {
	t.Parallel()

	s := compileSchema(t, "cloudevents-1.0.schema.json")
	last := ""

	for _, response := range testPages(t) {
		for _, e := range slices.Backward(response.Entries) {
			data, err := feed.CloudEvent(site, e)
			if err != nil {
				t.Fatal(err)
			}
			checkValid(t, s, data)
			var c map[string]any
			if err := json.Unmarshal(data, &c); err != nil || c["id"] != e.Entry.Id || !strings.HasPrefix(fmt.Sprint(c["type"]), "it.tavolo.decision.") {
				t.Errorf("CloudEvent has id %v and type %v, want %s and a decision's type", c["id"], c["type"], e.Entry.Id)
			}
		}
	}

	for _, n := range []uint64{1, 9, 10, 99, 1 << 40} {
		e, _ := proto.Clone(feed.Sample().Entries[0]).(*feedv1.NumberedEntry)
		e.N = n
		data, err := feed.CloudEvent(site, e)
		if err != nil {
			t.Fatal(err)
		}

		var c struct{ Sequence string }
		if err := json.Unmarshal(data, &c); err != nil || c.Sequence <= last {
			t.Errorf("sequence %q does not sort after %q", c.Sequence, last)
		}

		last = c.Sequence
	}

	test, err := feed.TestEvent(site, "test-1")
	if err != nil {
		t.Fatal(err)
	}

	checkValid(t, s, test)
	if err := s.Validate(map[string]any{"specversion": "1.0", "id": "1", "source": "/", "type": "x", "not_allowed": "y"}); err == nil {
		t.Error("the schema accepts an extension with an underscore")
	}
}

// Every format has the same entries: equal ids in equal order.
func TestFormats_HaveSameEntries(t *testing.T) {
	t.Parallel()

	for _, response := range testPages(t)[1:] {
		var ids []string
		for _, e := range response.Entries {
			ids = append(ids, e.Entry.Id)
		}

		atom, _ := feed.Atom(site, "it", response, 0, 50)
		var inAtom []string
		for _, e := range parse(t, atom).childrenNamed("entry") {
			inAtom = append(inAtom, e.childrenNamed("id")[0].text)
		}

		plain, err := feed.Entries(site, "/v1/feeds/entries", response, 50)
		if err != nil {
			t.Fatal(err)
		}

		var page struct {
			Entries []struct{ Entry struct{ ID string } }
		}
		if err := json.Unmarshal(plain, &page); err != nil {
			t.Fatal(err)
		}

		var inJSON []string
		for _, e := range page.Entries {
			inJSON = append(inJSON, e.Entry.ID)
		}

		if !slices.Equal(ids, inAtom) || !slices.Equal(ids, inJSON) {
			t.Errorf("ids in Atom = %v, in JSON = %v; want %v", inAtom, inJSON, ids)
		}
	}
}

// Every rule has a description in both languages, without unfilled placeholders.
func TestRuleInWords_DescribesEveryRule(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		r := &feedv1.DecisionRule{
			Method: eventv1.Method(rapid.Int32Range(1, int32(len(eventv1.Method_name)-1)).Draw(t, "method")), Base: eventv1.Base(rapid.Int32Range(0, 3).Draw(t, "base")), Tie: eventv1.Tie(rapid.Int32Range(0, 3).Draw(t, "tie")),
			NamesVeto: rapid.Bool().Draw(t, "veto"), MinMembersFor: rapid.Uint32Range(0, 3).Draw(t, "members"),
			Secret: rapid.Bool().Draw(t, "secret"), Ratification: eventv1.Ratification(rapid.Int32Range(0, 3).Draw(t, "ratification")),
		}

		if rapid.Bool().Draw(t, "threshold") {
			r.Threshold = &eventv1.Threshold{Of: &eventv1.Threshold_Fraction{Fraction: &eventv1.Fraction{Numerator: 2, Denominator: 3}}}
		}
		if rapid.Bool().Draw(t, "quorum") {
			r.Quorum = &eventv1.Quorum{Count: 3, Constituencies: map[string]uint32{"user": 2}}
		}

		for lang, words := range feed.RuleInWords(r) {
			if words == "" || strings.Contains(words, "…") || strings.Contains(words, "{{") || strings.ContainsRune(words, '_') {
				t.Errorf("RuleInWords in %s = %q, want a text without placeholders or codes", lang, words)
			}
		}
	})
}

// Readers need to know how a decision was made, so each part of a rule must influence the description of some
// rule.
func TestRuleInWords_DescribesEveryField(t *testing.T) {
	t.Parallel()

	describedElsewhere := []protoreflect.Name{
		"role_promised", "role_asked", // beside the roles
		"voting_constituencies", "others_advise", "requires", "notes", // in the lines of an entry
	}
	samples := map[protoreflect.Name]proto.Message{
		"Threshold": &eventv1.Threshold{Of: &eventv1.Threshold_Votes{Votes: 3}}, "Quorum": &eventv1.Quorum{Count: 3}, "ConstituencyRule": &eventv1.ConstituencyRule{Of: []string{"user"}},
	}

	sample := func(f protoreflect.FieldDescriptor) protoreflect.Value {
		switch f.Kind() {
		case protoreflect.MessageKind:
			return protoreflect.ValueOfMessage(samples[f.Message().Name()].ProtoReflect())
		case protoreflect.EnumKind:
			return protoreflect.ValueOfEnum(3)
		case protoreflect.BoolKind:
			return protoreflect.ValueOfBool(true)
		case protoreflect.StringKind:
			return protoreflect.ValueOfString("user")
		case protoreflect.Uint64Kind:
			return protoreflect.ValueOfUint64(3)
		}

		if f.Name() == "call" {
			return protoreflect.ValueOfUint32(decision.SecondCall)
		}

		return protoreflect.ValueOfUint32(3)
	}

	fields := (&feedv1.DecisionRule{}).ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		f, described := fields.Get(i), false
		for method := range eventv1.Method_name {
			rule := &feedv1.DecisionRule{Method: eventv1.Method(method), Tie: eventv1.Tie_TIE_CHAIR, VotingConstituencies: []string{"family"}}
			without := feed.RuleInWords(rule)["it"]
			if f.IsList() {
				rule.ProtoReflect().Mutable(f).List().Append(sample(f))
			} else {
				rule.ProtoReflect().Set(f, sample(f))
			}
			described = described || feed.RuleInWords(rule)["it"] != without
		}

		if described == slices.Contains(describedElsewhere, f.Name()) {
			t.Errorf("RuleInWords describes the field %s = %v, want %v", f.Name(), described, !described)
		}
	}
}

// Package catalogue tests that both languages have the same keys and arguments.
func TestWords_AreUsedAndTranslated(t *testing.T) {
	t.Parallel()

	var source []byte
	for _, file := range []string{
		"words.go", "news.go",
		"../publiclist/title.go", "../../../services/feeds/internal/summary/summary.go",
		"../../../services/gateway/files/publicfeed.go",
	} {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		source = append(source, content...)
	}

	for _, key := range catalogue.Feeds.Codes("it") {
		isComputed := strings.HasPrefix(key, "entry/")
		if !isComputed && !bytes.Contains(source, []byte(`"`+key+`"`)) {
			t.Errorf("%s has a text, but no code uses it", key)
		}

		text := catalogue.Feeds.Template("it", key)
		continuesTitle := key == "feed/all-departments"
		if !continuesTitle && !strings.HasPrefix(strings.TrimPrefix(text, "«"), "{{") && !unicode.IsUpper([]rune(text)[0]) {
			t.Errorf("%s = %q, want a capital letter at the start", key, text)
		}
	}

	for kind, name := range feedv1.EntryKind_name {
		key := "entry/" + strings.ToLower(strings.TrimPrefix(name, "ENTRY_KIND_"))
		if kind != 0 && !catalogue.Feeds.Has(key) {
			t.Errorf("%s has no text", key)
		}
	}
}
