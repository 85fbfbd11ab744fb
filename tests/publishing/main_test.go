package publishing

import (
	"testing"

	"tavolo/tests/systemtest"
)

func TestMain(m *testing.M) { systemtest.Main(m) }
