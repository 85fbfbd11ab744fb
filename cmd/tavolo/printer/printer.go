// Package printer writes roles, explanations, voting power and reports for the terminal, and as JSON for programs.
package printer

import (
	"fmt"
	"io"
	"math/big"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/wording/roletext"
)

// WriteMessage writes a message as indented JSON with all its fields.
func WriteMessage(w io.Writer, message proto.Message) error {
	options := protojson.MarshalOptions{UseProtoNames: true, Multiline: true, Indent: " ", EmitDefaultValues: true}
	data, err := options.Marshal(message)
	if err != nil {
		return err
	}

	_, err = fmt.Fprintln(w, string(data))
	return err
}

func printSentence(w io.Writer, key string, args ...any) {
	_, _ = fmt.Fprintln(w, terminal.Sentence(key, args...))
}

func printRow(table io.Writer, cells ...string) {
	_, _ = fmt.Fprintln(table, strings.Join(cells, "\t"))
}

// roleWord names a role or a mark as the pages do.
func roleWord(code string) string { return roletext.MarkWord(terminal.Language(), code) }

// roleLabel names a role in the tables that scripts read.
func roleLabel(code string) string { return terminal.Sentence("role/" + code) }

func formatDistribution(name func(string) string, counts map[string]uint32) string {
	var parts []string
	for _, code := range []string{"decisive", "consultative", "none"} {
		parts = append(parts, fmt.Sprintf("%s %d", name(code), counts[code]))
	}
	return strings.Join(parts, ", ")
}

func sum(counts map[string]uint32) (total uint32) {
	for _, n := range counts {
		total += n
	}
	return total
}

// percent formats a share as a percentage, rounded half up to one decimal, as in the national survey's tables.
func percent(share *big.Rat) string {
	perMille := new(big.Rat).Mul(share, big.NewRat(1000, 1))
	perMille.Add(perMille, big.NewRat(1, 2)) // so that the truncating division below rounds half up
	tenths := new(big.Int).Quo(perMille.Num(), perMille.Denom()).Int64()
	return fmt.Sprintf("%d.%d %%", tenths/10, tenths%10)
}
