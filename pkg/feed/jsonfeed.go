package feed

import (
	"encoding/json"
	"strings"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// JSON Feed 1.1 (jsonfeed.org/version/1.1), newest entry first; next_url leads to older ones. The extension
// _tavolo contains the entry itself.

// jsonFeedVersion identifies version 1.1 of JSON Feed.
const jsonFeedVersion = "https://jsonfeed.org/version/1.1"

type jsonFeed struct {
	Version  string      `json:"version"`
	Title    string      `json:"title"`
	HomePage string      `json:"home_page_url,omitempty"`
	FeedURL  string      `json:"feed_url,omitempty"`
	NextURL  string      `json:"next_url,omitempty"`
	Language string      `json:"language"`
	Items    []jsonItem  `json:"items"`
	Tavolo   *jsonRecord `json:"_tavolo,omitempty"`
}

// jsonRecord holds the checkpoints for `tavolo verify`.
type jsonRecord struct {
	Checkpoints string `json:"checkpoints"`
}

type jsonItem struct {
	ID          string          `json:"id"`
	URL         string          `json:"url,omitempty"`
	Title       string          `json:"title"`
	ContentText string          `json:"content_text"`
	Published   string          `json:"date_published"`
	Modified    string          `json:"date_modified,omitempty"`
	Tags        []string        `json:"tags,omitempty"`
	Language    string          `json:"language"`
	Tavolo      json.RawMessage `json:"_tavolo"`
}

// JSONFeed writes a page, newest entry first, from the response to a pull with newest_first. before is the number
// below which the page's entries had to be, 0 for the newest page.
func JSONFeed(s Site, lang string, p *feedv1.PullResponse, before, limit uint64) ([]byte, error) {
	path, home := s.feed("json")
	f := jsonFeed{Version: jsonFeedVersion, Title: s.title(lang), HomePage: s.link(home), Language: language(lang),
		FeedURL: s.Query(path, "before", number(before), "limit", number(limit), "lang", lang), Items: []jsonItem{}}
	if s.Sealed != "" && before == 0 { // older pages never change
		f.Tavolo = &jsonRecord{s.Sealed}
	}
	if p.More && len(p.Entries) > 0 {
		f.NextURL = s.Query(path, "before", number(p.Entries[len(p.Entries)-1].N), "limit", number(limit), "lang", lang)
	}

	for _, e := range combineFollowUps(p.Entries) {
		data, err := JSON(e.NumberedEntry)
		if err != nil {
			return nil, err
		}
		x := e.Entry
		f.Items = append(f.Items, jsonItem{
			ID: x.Id, URL: s.link(x.Page), Title: Title(lang, x), ContentText: strings.Join(append([]string{Title(lang, x)}, Lines(lang, x)...), "\n"),
			Published: instant(e.published), Modified: modified(e), Tags: tags(x), Language: language(lang), Tavolo: data,
		})
	}

	return write(f)
}

// modified returns the time of an entry's last change, or "" if it has not changed since it was published.
func modified(e combinedEntry) string {
	if e.updated.Equal(e.published) {
		return ""
	}
	return instant(e.updated)
}

// language returns the standard language tag: "easy Italian" becomes Italian.
func language(lang string) string {
	if main, _, private := strings.Cut(lang, "-x-"); private {
		return main
	}
	return lang
}

// tags returns codes by which programs can filter.
func tags(e *feedv1.Entry) []string {
	all := []string{code(e.Kind.String(), "ENTRY_KIND_"), "workspace:" + e.Workspace, "initiative:" + e.Initiative}
	if e.Outcome != 0 {
		all = append(all, "outcome:"+code(e.Outcome.String(), "OUTCOME_"))
	}
	if e.Area != 0 {
		all = append(all, "area:"+code(e.Area.String(), "AREA_"))
	}

	return all
}

func code(value, prefix string) string { return strings.ToLower(strings.TrimPrefix(value, prefix)) }
