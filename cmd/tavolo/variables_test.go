package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestUnknownVariables_NameTheClosestSetting(t *testing.T) {
	t.Parallel()

	got := unknownVariables([]string{
		"TAVOLO_ALERTS_TO=a", "TAVOLO_SMPT=b", "tavolo_data=c", "TAVOLO_PORT=d", "TAVOLO_ALERT_TO=e", "TAVOLO_KEEP=f", "HOME=g",
	})
	want := map[string]string{
		"TAVOLO_ALERTS_TO": "TAVOLO_ALERT_TO", "TAVOLO_SMPT": "TAVOLO_SMTP", "tavolo_data": "TAVOLO_DATA", "TAVOLO_PORT": "",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("unknown variables (-want +got):\n%s", diff)
	}
}
