package minutesfile

import _ "embed"

// Schema is the JSON Schema (2020-12) of a minutes file, for editors and other programs. It defines only the keys and
// their values. Contradictions, such as an unknown id or a ballot of a person without a vote, are detected only by
// Parse.
//
//go:embed schema.json
var Schema []byte

// AnswerSchema is the JSON Schema (2020-12) of Answer, which `tavolo audit` and `tavolo roles` print with `--format
// json`.
//
//go:embed answer.schema.json
var AnswerSchema []byte
