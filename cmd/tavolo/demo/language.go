package demo

import (
	_ "embed"

	"go.yaml.in/yaml/v3"

	"tavolo/pkg/text/catalogue"
)

// Language is the language in which the invented people write. Ids are the same in each.
type Language string

// The languages of the demo.
const (
	Italian Language = catalogue.Italian
	English Language = catalogue.English
)

//go:embed english.yaml
var englishFile []byte

// Translate returns one of the demo's Italian YAML files in this language.
func (l Language) Translate(file []byte) ([]byte, error) {
	if l == Italian {
		return file, nil
	}

	var translations map[string]string
	if err := yaml.Unmarshal(englishFile, &translations); err != nil {
		return nil, err
	}
	var document yaml.Node
	if err := yaml.Unmarshal(file, &document); err != nil {
		return nil, err
	}

	walk(&document, func(node *yaml.Node) {
		if translation, ok := translations[node.Value]; ok {
			node.SetString(translation)
		}
	})
	return yaml.Marshal(&document)
}

func walk(node *yaml.Node, visit func(*yaml.Node)) {
	visit(node)
	for _, child := range node.Content {
		walk(child, visit)
	}
}
