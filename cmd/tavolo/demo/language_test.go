package demo

import (
	"io/fs"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"tavolo/examples"
)

func TestEnglish_TranslatesEveryPhraseAndNoOther(t *testing.T) {
	var translations map[string]string
	if err := yaml.Unmarshal(englishFile, &translations); err != nil {
		t.Fatal(err)
	}

	files := [][]byte{yearFile}
	names, _ := fs.Glob(examples.Minutes, "*")
	for _, name := range names {
		file, _ := examples.Minutes.ReadFile(name)
		files = append(files, file)
	}

	used := map[string]bool{}
	for _, file := range files {
		var document yaml.Node
		if err := yaml.Unmarshal(file, &document); err != nil {
			t.Fatal(err)
		}
		walk(&document, func(node *yaml.Node) {
			used[node.Value] = true
			if strings.Contains(node.Value, " ") && translations[node.Value] == "" {
				t.Errorf("english.yaml lacks %q", node.Value)
			}
		})
	}

	for italian := range translations {
		if !used[italian] {
			t.Errorf("english.yaml has %q, which no file uses", italian)
		}
	}
}
