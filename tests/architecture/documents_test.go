package architecture

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"
)

var (
	// quotedPath matches a path with a slash in backquotes.
	quotedPath = regexp.MustCompile("`([a-zA-Z0-9_.-]+(?:/[a-zA-Z0-9_.-]+)+/?)`")
	// quotedFile matches a source file in backquotes, with or without folders.
	quotedFile = regexp.MustCompile("`([a-zA-Z0-9_./-]*[a-zA-Z0-9]\\.(?:go|tsx?|mjs|proto|sql))`")
	// quotedName matches an identifier in backquotes that has a capital letter, such as `Ledger.Handle`.
	quotedName = regexp.MustCompile("`((?:\\w+\\.)*\\w*[A-Z]\\w*[a-z]\\w*(?:\\.\\w+)*)(?:\\(\\))?`")
	// localLink matches pictures and links that lead to local files.
	localLink = regexp.MustCompile(`\]\(([^):#"]+)\)|src="([^":]+)"`)
	// sectionLink matches a link to a section of a local document, and has the file and the anchor.
	sectionLink = regexp.MustCompile(`\]\(([^):#]*)#([^)]+)\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)
	// quotedTask matches a call of a task of Taskfile.yml, and has its name.
	quotedTask = regexp.MustCompile("(?:`|tools\\.mod )task ([a-z][a-z-]*)")
)

// foreignNames are names that documents mention and the code does not contain.
var foreignNames = []string{"Taskfile", "WithScheduleAt", "aggregateId"}

func manual(t *testing.T) []string {
	return slices.DeleteFunc(projectFiles(t, ".md"), func(path string) bool { return path == "CHANGELOG.md" })
}

func separatesNames(r rune) bool {
	return r > unicode.MaxASCII || r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r)
}

func TestDocumentsNameExistingIdentifiers(t *testing.T) {
	t.Parallel()

	inCode := map[string]bool{}
	for _, path := range projectFiles(t, ".go", ".c", ".proto", ".ts", ".tsx", ".mjs", ".json", ".yml", ".service") {
		for name := range strings.FieldsFuncSeq(comment.ReplaceAllString(readFile(t, path), ""), separatesNames) {
			inCode[name] = true
		}
	}

	for _, path := range manual(t) {
		for _, match := range quotedName.FindAllStringSubmatch(readFile(t, path), -1) {
			for part := range strings.SplitSeq(match[1], ".") {
				if !inCode[part] && !slices.Contains(foreignNames, part) && !strings.Contains(match[1], ".md") {
					t.Errorf("%s names %s, but the code has no %s", path, match[1], part)
				}
			}
		}
	}
}

// A document may shorten a path at its beginning.
func TestDocumentsNameExistingSourceFiles(t *testing.T) {
	t.Parallel()

	sources := projectFiles(t, ".go", ".ts", ".tsx", ".mjs", ".proto", ".sql")
	for _, path := range manual(t) {
		for _, match := range quotedFile.FindAllStringSubmatch(readFile(t, path), -1) {
			named := func(source string) bool { return strings.HasSuffix("/"+source, "/"+strings.TrimLeft(match[1], "./")) }
			if !slices.ContainsFunc(sources, named) {
				t.Errorf("%s names %s, which does not exist", path, match[1])
			}
		}
	}
}

func TestPathsInReadmeExist(t *testing.T) {
	for _, document := range []string{"README.md", "README.it.md", "ARCHITECTURE.md", "CONTRIBUTING.md"} {
		matches := quotedPath.FindAllStringSubmatch(readFile(t, document), -1)
		if len(matches) == 0 {
			t.Errorf("found no path in %s, want some", document)
		}

		for _, match := range matches {
			if _, err := os.Stat(filepath.Join(root, match[1])); err != nil {
				t.Errorf("%s names %s, which does not exist", document, match[1])
			}
		}
	}
}

func TestDocumentsLinkToExistingSections(t *testing.T) {
	for _, path := range projectFiles(t, ".md") {
		for _, link := range sectionLink.FindAllStringSubmatch(readFile(t, path), -1) {
			target := path
			if link[1] != "" {
				target = filepath.Join(filepath.Dir(path), link[1])
			}

			if got := anchors(readFile(t, target)); !slices.Contains(got, link[2]) {
				t.Errorf("%s links to %s#%s, want one of %q", path, target, link[2], got)
			}
		}
	}
}

// anchors returns the anchors of a document's headings, as GitHub derives them.
func anchors(text string) (names []string) {
	for _, match := range heading.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
		name := notInAnchor.ReplaceAllString(strings.ToLower(match[1]), "")
		names = append(names, strings.ReplaceAll(name, " ", "-"))
	}
	return names
}

func TestDocumentsNameExistingTasks(t *testing.T) {
	tasks := readFile(t, "Taskfile.yml")
	for _, path := range manual(t) {
		for _, match := range quotedTask.FindAllStringSubmatch(readFile(t, path), -1) {
			if !strings.Contains(tasks, "\n  "+match[1]+":") {
				t.Errorf("%s names the task %s, which does not exist", path, match[1])
			}
		}
	}
}

func TestLinkedFilesAndPicturesExist(t *testing.T) {
	shown := map[string]bool{}
	for _, document := range projectFiles(t, ".md") {
		for _, match := range localLink.FindAllStringSubmatch(readFile(t, document), -1) {
			target := match[1] + match[2]
			shown[filepath.Base(target)] = true
			if _, err := os.Stat(filepath.Join(root, filepath.Dir(document), target)); err != nil {
				t.Errorf("%s shows %s, which does not exist", document, target)
			}
		}
	}

	for _, picture := range []string{"power.png", "poster.png"} { // one is embedded as Markdown, one as HTML
		if !shown[picture] {
			t.Errorf("found no document that shows %s, want one", picture)
		}
	}
}
