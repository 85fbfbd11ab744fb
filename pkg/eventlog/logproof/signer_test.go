package logproof_test

import (
	"path/filepath"
	"slices"
	"testing"

	"tavolo/pkg/eventlog/logproof"
)

// The operator has accepted a shorter log, and the signing key and the checkpoints are lost as well.
func TestSigner_ReportsKnownLossWithANewKey(t *testing.T) {
	t.Parallel()

	signer, err := logproof.NewSigner(logproof.SignerOptions{
		Dir: t.TempDir(), KeyFile: filepath.Join(t.TempDir(), "key"),
		Trees: map[string]*logproof.RecordTree{"shortened": {Incomplete: true}, "whole": {}},
	})
	if err != nil {
		t.Fatal(err)
	}

	var reported []string
	err = signer.ReportLosses(func(workspace string, _ uint64, _ logproof.Signed) error {
		reported = append(reported, workspace)
		return nil
	})
	if want := []string{"shortened"}; err != nil || !slices.Equal(reported, want) {
		t.Errorf("reported losses = %v, error %v; want %v", reported, err, want)
	}
}
