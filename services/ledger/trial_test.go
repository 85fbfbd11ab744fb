package ledger_test

import "testing"

// A readiness check tries a write, which must leave nothing in the record of any workspace.
func TestReadinessTrialLeavesNoRecord(t *testing.T) {
	t.Parallel()

	d := open(t, nil)
	for range 3 {
		if err := d.probeWrite(); err != nil {
			t.Fatal(err)
		}
	}

	workspaces, err := d.log.Workspaces(t.Context())
	if err != nil || len(workspaces) > 0 {
		t.Errorf("%v, %v", workspaces, err)
	}

	lasts, err := d.log.Lasts(t.Context())
	if err != nil || len(lasts) > 0 {
		t.Errorf("%v, %v", lasts, err)
	}
}
