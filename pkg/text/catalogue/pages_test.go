package catalogue_test

import (
	"cmp"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/text/catalogue"
)

func readSources(t *testing.T, dir string) string {
	t.Helper()

	var sources strings.Builder
	err := filepath.WalkDir(filepath.Join(root, dir), func(path string, file fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case slices.Contains([]string{"node_modules", "dist", "testdata"}, file.Name()):
			return filepath.SkipDir
		case strings.HasSuffix(path, "_test.go") || !slices.Contains([]string{".go", ".html"}, filepath.Ext(path)):
			return nil
		}

		data, err := os.ReadFile(path)
		sources.Write(data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	return sources.String()
}

func readPages(t *testing.T) string {
	t.Helper()
	return readSources(t, "web/pages") + readSources(t, "services/gateway") + readSources(t, "pkg/formats/doc")
}

func TestEveryTextExistsAndIsUsed(t *testing.T) {
	t.Parallel()

	used := map[string]bool{}
	keyLiteral := regexp.MustCompile(`"(page/[a-z0-9-]+)"`)
	sources := readPages(t) + readSources(t, "pkg/wording") + readSources(t, "pkg/text/locale")
	for _, match := range keyLiteral.FindAllStringSubmatch(sources, -1) {
		used[match[1]] = true
	}

	for _, text := range readBook(t, "web", "it") {
		if key, isShared := strings.CutPrefix(text.Other, "@:"); isShared {
			used[key] = true
		}
	}

	computedKey := regexp.MustCompile(`^page/(month|weekday|means|erase-kind|(part|marks)-(they|you|group)|caution|path)-`)
	for _, key := range catalogue.Pages.Codes("it") {
		if !used[key] && !computedKey.MatchString(key) {
			t.Errorf("%s has a text, but no page uses it", key)
		}
	}

	for key := range used {
		if isPrefix := strings.HasSuffix(key, "-"); !isPrefix && !catalogue.Pages.Has(key) {
			t.Errorf("a page uses %s, which has no text", key)
		}
	}
}

// A page may also say a code of another area, which is then missed by the test of that area if no text of it is left.
func TestEveryCodeThatAPageSaysHasAText(t *testing.T) {
	t.Parallel()

	said := regexp.MustCompile(`\bSay\("([a-z_]+/[a-z0-9_-]+)"[,)]`).FindAllStringSubmatch(readPages(t), -1)
	if len(said) == 0 {
		t.Fatal("found no page that says a text")
	}
	for _, match := range said {
		if key := match[1]; !catalogue.Pages.Has(key) {
			t.Errorf("a page says %s, which has no text", key)
		}
	}
}

// On pages, easy Italian must have all arguments too. Only the plural counts, because the singular may omit a number.
func TestTextsMatchAcrossLanguages(t *testing.T) {
	t.Parallel()

	placeholders := func(text entry) []string {
		return slices.Sorted(slices.Values(placeholderPattern.FindAllString(text.Other, -1)))
	}

	italian := readBook(t, "page", "it")
	for _, lang := range []string{"en", "it-x-facile"} {
		for key, text := range readBook(t, "page", lang) {
			if got, want := placeholders(text), placeholders(italian[key]); !slices.Equal(got, want) {
				t.Errorf("arguments of %s in %s = %v, want %v as in Italian", key, lang, got, want)
			}
		}
	}
}

// The first argument of a plural chooses between the two forms, so it has to be a number.
func TestPluralsBeginWithTheirCount(t *testing.T) {
	t.Parallel()

	counts := []string{"n", "needed", "over", "voters"}
	for _, book := range []string{"page", "web"} {
		for _, lang := range catalogue.Languages() {
			for key, text := range readBook(t, book, lang) {
				first := placeholderPattern.FindStringSubmatch(text.Other)
				if text.One != "" && (first == nil || !slices.Contains(counts, first[1])) {
					t.Errorf("plural of %s in %s = %q, want one of %v as its first argument", key, lang, text.Other, counts)
				}
			}
		}
	}
}

// Short labels would raise the total, so the longer texts are also tested together. No single text is tested, because
// the index rewards short words even if they make a riddle.
func TestTextsReachTheGulpeaseIndex(t *testing.T) {
	t.Parallel()

	const longPageText = 6

	for lang, minimum := range map[string]float64{"it": italianTogether, "it-x-facile": easyTogether} {
		texts := readBook(t, "page", "it") // texts without an easy version are shown in Italian
		maps.Copy(texts, readBook(t, "page", lang))

		var total, longTotal size
		for _, text := range texts {
			for _, form := range text.forms() {
				formSize := measure(placeholderPattern.ReplaceAllString(form, "Ada"))
				total = total.plus(formSize)
				if formSize.words >= longPageText {
					longTotal = longTotal.plus(formSize)
				}
			}
		}

		t.Logf("%s: all texts %.1f, the longer ones %.1f", lang, total.gulpease(), longTotal.gulpease())
		if got := min(total.gulpease(), longTotal.gulpease()); got < minimum {
			t.Errorf("Gulpease of all or of the longer texts in %s = %.1f, want at least %.0f", lang, got, minimum)
		}
	}
}

// A text that stands twice gets corrected once. Single words ("Salva", "Titolo") mostly coincide by chance.
func TestClientRefersToTextsOfPages(t *testing.T) {
	t.Parallel()

	// These have the same words as a text of the pages, but another purpose.
	coincidences := []string{"web/amend", "web/amend-same", "web/circle-finish", "web/wizard-next"}

	pageKeys := map[translations]string{}
	for key, texts := range readTranslations(t, "page") {
		pageKeys[texts] = key
	}

	for key, texts := range readTranslations(t, "web") {
		if target, isReference := strings.CutPrefix(texts.italian.Other, "@:"); isReference {
			if !catalogue.Pages.Has(target) || texts.english != texts.italian || texts.easy != texts.italian {
				t.Errorf("%s = %v, want one existing key of the pages in all languages", key, texts)
			}
			continue
		}

		pageKey, isDuplicate := pageKeys[texts]
		if isDuplicate && strings.Contains(texts.italian.Other, " ") && !slices.Contains(coincidences, key) {
			t.Errorf("%s repeats %s in all languages, want \"@:%[2]s\"", key, pageKey)
		}
	}
}

// translations are the texts that readers of each language see for a key.
type translations struct{ italian, english, easy entry }

func readTranslations(t *testing.T, book string) map[string]translations {
	t.Helper()

	english, easy := readBook(t, book, "en"), readBook(t, book, "it-x-facile")
	byKey := map[string]translations{}
	for key, italian := range readBook(t, book, "it") {
		byKey[key] = translations{italian, english[key], cmp.Or(easy[key], italian)}
	}

	return byKey
}

func TestRequestedExportLabelsExist(t *testing.T) {
	t.Parallel()

	sources := readSources(t, "pkg/formats/export") + readSources(t, "services") + readSources(t, "web/pages") + readSources(t, "cmd")
	matches := regexp.MustCompile(`LabelsFor\("([^"]*[^"/])"[,)]`).FindAllStringSubmatch(sources, -1)
	if len(matches) == 0 {
		t.Fatal("found no call of export.LabelsFor with a literal in the source, want some")
	}

	for _, match := range matches {
		if !catalogue.Exports.Has(match[1]) {
			t.Errorf("the source requests the label %s, which does not exist", match[1])
		}
	}
}
