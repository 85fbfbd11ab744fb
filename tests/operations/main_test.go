package operations

import (
	"testing"

	"tavolo/tests/systemtest"
)

func TestMain(m *testing.M) { systemtest.MainOnMachineClock(m) }
