package standby_test

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"testing"
)

// The cost of one small change with and without a standby, and the speed of a new copy, on loopback.
func BenchmarkWrite(b *testing.B) {
	for _, with := range []bool{false, true} {
		b.Run(fmt.Sprint("standby=", with), func(b *testing.B) {
			p := newPair(b)
			first, second := p.machine(), p.machine()
			p.lead(first, second)

			if with {
				follow(b, p, second, first)
			}

			n := 0
			for b.Loop() {
				n++
				if err := first.add(fmt.Sprint("row-", n)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkCopy(b *testing.B) {
	p := newPair(b)
	first, second := p.machine(), p.machine()
	p.lead(first, second)
	const size = 64 << 20

	err := first.db.Write(b.Context(), func(tx *sql.Tx) error {
		_, err := tx.Exec(`INSERT INTO item VALUES ('large', ?)`, string(bytes.Repeat([]byte("x"), size)))
		return err
	})
	if err != nil {
		b.Fatal(err)
	}

	b.SetBytes(size)
	b.ResetTimer()
	follow(b, p, second, first) // measured once: -benchtime 1x
}

// follow lets a machine store copies until the benchmark ends.
func follow(b *testing.B, p *pair, m, leader *machine) {
	ctx, cancel := context.WithCancel(context.Background())
	candidate := p.candidate(m)
	ended := make(chan struct{})
	go func() { defer close(ended); _, _ = candidate.Acquire(ctx) }()
	b.Cleanup(func() { cancel(); <-ended; m.follower.Stop() })
	eventually(b, "the copy is complete", leader.leader.Complete)
}
