package views

import (
	"context"
	"slices"
	"strconv"
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Power among options that takes too many steps for a projection or a response (role.PowerLater). The first reader
// requests it, a single goroutine computes it, and then clients are notified to read again.

const (
	// maxLatePowers is the maximum number of decisions with such figures in memory.
	maxLatePowers = 1024
	// maxLateRequests is the maximum number of decisions that wait. Further ones are requested by the next reader.
	maxLateRequests = 64
)

// latePowerKey identifies a state of a decision by its last commit.
type latePowerKey struct {
	workspace, decision string
	last                int64
}

type latePowerRequest struct {
	latePowerKey
	c *role.Case
}

// latePower is one late figure, with the flags that depend on it.
type latePower struct {
	power string
	flags []string
}

type latePowers struct {
	figures  *lru.Cache[latePowerKey, map[string]latePower] // by Judgement.Who
	requests chan latePowerRequest

	mu      sync.Mutex
	waiting map[latePowerKey]bool
}

func newLatePowers() *latePowers {
	figures, err := lru.New[latePowerKey, map[string]latePower](maxLatePowers)
	if err != nil {
		panic(err) // only for a size that is not positive
	}
	return &latePowers{
		figures: figures, requests: make(chan latePowerRequest, maxLateRequests), waiting: map[latePowerKey]bool{},
	}
}

// addLatePower completes judgements that are flagged role.PowerLater, or requests their figures. newCase builds the
// decision's case. then is the requested state if it is not the current one, else nil.
func (v *Views) addLatePower(
	ctx context.Context, ws, id string, all []*apiv1.Judgement, then *pastRecord,
) error {
	if !slices.ContainsFunc(all, func(j *apiv1.Judgement) bool { return slices.Contains(j.Flags, role.PowerLater) }) {
		return nil
	}

	late, key := v.today().late, latePowerKey{workspace: ws, decision: id}
	if then == nil {
		then = v.past(ws, v.clock().UTC())
		if err := v.rows(ctx, ws).QueryRowContext(
			ctx, `SELECT `+lastCommit+` FROM aggregate WHERE kind = 'decision' AND key = ?`, id,
		).Scan(&key.last); err != nil {
			return err
		}
	} else if d, err := then.fold(ctx, aggregate.Key{Kind: aggregate.Decision, ID: id}); err != nil {
		return err
	} else if d != nil {
		key.last = int64(d.Seq)
	}

	if figures, known := late.figures.Get(key); known {
		for _, j := range all {
			if at := slices.Index(j.Flags, role.PowerLater); at >= 0 {
				j.Power = figures[j.Who].power
				j.Flags = slices.Concat(j.Flags[:at], figures[j.Who].flags, j.Flags[at+1:])
			}
		}
		return nil
	}

	late.mu.Lock()
	defer late.mu.Unlock()

	if late.waiting[key] || len(late.waiting) >= maxLateRequests {
		return nil
	}

	c, err := then.caseOf(ctx, id)
	if err != nil || c == nil {
		return err
	}

	late.waiting[key] = true
	late.requests <- latePowerRequest{key, c} // has space, because waiting is as long
	return nil
}

// computeLatePowers computes the requested figures, one decision after the other, until the views stop.
func (v *Views) computeLatePowers() {
	for {
		select {
		case <-v.ctx.Done():
			return
		case r := <-v.late.requests:
			r.c.AllPower, r.c.Stop = true, v.ctx.Done()
			figures := map[string]latePower{}
			for _, j := range role.Judge(r.c) {
				figures[j.Who] = latePower{fraction(j.Power), slices.DeleteFunc(slices.Clone(j.Flags), func(f string) bool {
					return f != role.PowerEstimated && f != role.Weak
				})}
			}

			if v.ctx.Err() != nil {
				return
			}

			v.late.figures.Add(r.latePowerKey, figures)
			v.late.mu.Lock()
			delete(v.late.waiting, r.latePowerKey)
			v.late.mu.Unlock()

			initiative, _, _ := decision.Split(r.decision)
			m := nats.NewMsg("changed." + r.workspace + "." + initiative)
			m.Data = strconv.AppendUint(nil, v.sequence(r.workspace), 10)
			m.Header.Set(bus.HeaderCalm, "1")

			if err := v.conn.PublishMsg(m); err != nil {
				v.logger.Warn("views: late power could not be announced", "workspace", r.workspace, "error", err)
			}
		}
	}
}
