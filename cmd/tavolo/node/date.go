package node

import (
	"context"
	"sync"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/storage/filelock"
	"tavolo/services/gateway"
	"tavolo/services/people"
	"tavolo/web/pages/admin"
)

// A system clock that is far ahead would irreversibly expire sign-ins, permissions and votes, and put wrong dates into
// the event log. A machine cannot distinguish this from having been switched off for a long time. The services
// therefore see a date that has jumped ahead only after a second source has confirmed it:
//
//	jump            at a start                                          while the server runs
//	up to 2 days    accepted                                            accepted
//	up to 60 days   waits for a time service or for a visitor's date    ignored until a time service agrees
//	more            refused                                             ignored
//
// The operator can make the server accept any jump by passing today's date to --confirm-date.

const (
	// smallClockJump is the longest forward jump of the clock that is accepted without confirmation, because a machine
	// may be off for a weekend.
	smallClockJump = 2 * 24 * time.Hour
	// maxClockJump is the longest forward jump of the clock that can be accepted without the operator. NTP or a user of
	// the web site must then confirm the date. 60 days cover a summer break.
	maxClockJump = 60 * 24 * time.Hour
	// saveLastRunInterval is how often a server writes the current time to its data folder, so that the next start can
	// detect a clock jump.
	saveLastRunInterval = time.Hour
	// clockPollInterval is how often AwaitDate checks whether a clock jump has been confirmed or corrected.
	clockPollInterval = 200 * time.Millisecond
)

func (o Options) now() time.Time {
	if o.Clock == nil {
		return time.Now()
	}
	return o.Clock()
}

// dateIsConfirmed also takes the day of the machine's time zone, which a script gets from date(1).
func (o Options) dateIsConfirmed() bool {
	now := o.now()
	return o.ConfirmedDate == italy.Day(now) || o.ConfirmedDate == now.Format(time.DateOnly)
}

// unconfirmedJump returns how far the clock has jumped ahead since a server last ran in the data folder. It returns 0
// if the jump is small, or if the operator or a time service has confirmed the date.
func (o Options) unconfirmedJump() time.Duration {
	lastRun := monitor.LastServerRun.ReadTime(o.Dir)
	clockJump := o.now().Sub(lastRun)
	hasTimeService := o.Clock == nil && monitor.ClockIsSynchronized() // NTP, which cannot control o.Clock
	confirmedByTimeService := hasTimeService && clockJump <= maxClockJump

	hasNoEarlierRun := o.Temporary || lastRun.IsZero()
	isConfirmed := o.dateIsConfirmed() || confirmedByTimeService
	if hasNoEarlierRun || isConfirmed || clockJump <= smallClockJump {
		return 0
	}
	return clockJump
}

func (o Options) todayAndLastRun() (today, lastRunDay string) {
	return italy.Day(o.now()), italy.Day(monitor.LastServerRun.ReadTime(o.Dir))
}

// CheckDate returns the error clock/far-ahead if the clock has jumped ahead since the server last ran. It accepts the
// jump if the operator (with --confirm-date) or a time service such as NTP has confirmed the date.
func (o Options) CheckDate() error {
	if o.unconfirmedJump() == 0 {
		return nil
	}

	today, lastRunDay := o.todayAndLastRun()
	return decider.Refuse("clock/far-ahead", "today", today, "last", lastRunDay)
}

// AwaitDate delays a server's start after the clock has jumped ahead, until a time service or a visitor confirms the
// date. If the jump exceeds maxClockJump, it fails at once, because only the operator may confirm that.
func (o *Options) AwaitDate(ctx context.Context, t *terminal.Terminal) error {
	// If --confirm-date names another day, only warn, because the flag may be left over from an earlier start.
	if o.ConfirmedDate != "" && !o.dateIsConfirmed() {
		t.Warn("cli/serve-confirm-date-ignored", "value", o.ConfirmedDate, "today", italy.Day(o.now()))
	}
	if !o.awaitsConfirmation() { // either there is no jump, or it is too long
		return o.CheckDate()
	}

	lock, err := lockFolder(*o)
	if err != nil {
		return err
	}
	defer filelock.Release(lock) // the services lock the folder again when they start

	dateQuestion := &admin.ClockCheckPage{Now: o.now, Logger: o.Logger}
	// The clock may be wrong, so a single-machine installation (with embedded NATS) shows a page that asks users for
	// today's date. A cluster machine serves nothing, so that the proxy sends users to the other gateway.
	servesDatePage := o.embedsNATS() && o.runs(bus.Gateway)
	if servesDatePage {
		if dateQuestion.Devices, err = people.DeviceTokens(ctx, o.path(datadir.KeysFolder)); err != nil {
			o.Logger.Warn("serve: the clock jumped ahead; failed to load the devices that may confirm the date; "+
				"if the system date is correct, restart with --confirm-date", "error", err)
		}
		if o.datePage, err = gateway.AskForDate(o.baseGatewayOptions(), dateQuestion.Serve); err != nil {
			return err
		}
		o.Listen = o.datePage.Addr
	}

	today, lastRunDay := o.todayAndLastRun()
	_ = t.Say("cli/serve-awaits-clock", "today", today, "last", lastRunDay)
	if servesDatePage {
		_ = t.Say("cli/serve-asks-date", "address", o.BaseURL(o.Listen))
	}

	for !dateQuestion.Confirmed() {
		if !o.awaitsConfirmation() {
			return o.CheckDate()
		}
		if err := pause(ctx, clockPollInterval); err != nil {
			return err
		}
	}

	return nil
}

// awaitsConfirmation reports whether start-up should wait for NTP or a user to confirm today's date. That is the case
// after the clock has jumped ahead, unless the jump exceeds maxClockJump.
func (o Options) awaitsConfirmation() bool {
	clockJump := o.unconfirmedJump()
	return clockJump > 0 && clockJump <= maxClockJump
}

// closeDatePage stops the temporary HTTP server that asks visitors to confirm the date after a clock jump. This frees
// the port for the gateway. It waits briefly, so that the last visitor still receives a response.
func (o Options) closeDatePage() {
	if o.datePage == nil {
		return
	}

	ctx, cancel := context.WithTimeout(context.Background(), clockPollInterval)
	defer cancel()
	if o.datePage.Shutdown(ctx) != nil {
		_ = o.datePage.Close() // only idle or slow connections are left
	}
}

// safeClock returns the clock that the services should use, which is normally o.Clock.
//
// The exception is a CLI command that runs after the system clock has jumped ahead, while nobody has confirmed the
// date. Its clock is frozen at the server's last run, so that nothing expires. The ledger must then reject all writes
// with writeErr.
func (o Options) safeClock() (clock func() time.Time, writeErr error) {
	isServer := o.SaveLastRun // only `tavolo serve` sets this option
	clockJumpErr := o.CheckDate()
	if clockJumpErr == nil || isServer {
		return o.Clock, nil
	}

	lastRun := monitor.LastServerRun.ReadTime(o.Dir)
	return func() time.Time { return lastRun }, clockJumpErr
}

// saveLastRun writes the current time to the data folder, so that the next start can detect a clock jump.
func (o Options) saveLastRun() {
	now := o.now()
	if now.Before(monitor.LastServerRun.ReadTime(o.Dir)) && !o.dateIsConfirmed() {
		return // keep the later time, or correcting the clock would look like a jump ahead
	}
	if err := monitor.LastServerRun.WriteTime(o.Dir, now); err != nil {
		o.Logger.Debug("serve: failed to save the current time for detecting clock jumps", "error", err)
	}
}

func (o Options) saveLastRunRegularly(ctx context.Context) {
	for pause(ctx, saveLastRunInterval) == nil {
		o.saveLastRun()
	}
}

// GuardedClock returns a clock that follows the system clock, but ignores large, unconfirmed jumps ahead. After such a
// jump it keeps counting from the time before the jump. Call it after the date at start-up has been accepted.
func (o Options) GuardedClock() func() time.Time {
	guard := &clockGuard{
		systemTime: time.Now, uptime: monitor.Uptime, synchronized: monitor.ClockIsSynchronized, report: o.reportJump,
	}

	trustedNow := time.Now().Round(0) // the date was checked at start-up; Round(0) drops the monotonic reading

	// If the system clock is behind the last run, start from the last run, so that correcting the clock does not look
	// like a jump.
	if lastRun := monitor.LastServerRun.ReadTime(o.Dir); lastRun.After(trustedNow) {
		trustedNow = lastRun.Local()
	}
	guard.bootTime = trustedNow.Add(-monitor.Uptime())

	o.reportJump(time.Time{}) // clears any jump that an earlier run reported
	return guard.now
}

// A zero jumpedTo clears the record.
func (o Options) reportJump(jumpedTo time.Time) {
	if jumpedTo.IsZero() && monitor.IgnoredClockJump.ReadTime(o.Dir).IsZero() {
		return
	}

	if !jumpedTo.IsZero() {
		o.Logger.Error("serve: ignoring a system clock jump; fix the clock, or restart with --confirm-date to accept it",
			"clock", italy.Day(jumpedTo))
	}
	if err := monitor.IgnoredClockJump.WriteTime(o.Dir, jumpedTo); err != nil {
		o.Logger.Warn("serve: failed to save the system clock's state for the status page", "error", err)
	}
}

// clockGuard detects jumps of the system clock by comparing it with the machine's uptime.
type clockGuard struct {
	systemTime func() time.Time
	uptime     func() time.Duration
	// synchronized reports whether a time service such as NTP controls the system clock.
	synchronized func() bool
	// report is called with the new time when a jump is first ignored, and with the zero time when the jump has ended.
	report func(jumpedTo time.Time)

	mu       sync.Mutex // guards the fields below
	bootTime time.Time  // the trusted wall-clock time of the machine's boot
	// isIgnoringJump is true while a jump of the system clock is being ignored.
	isIgnoringJump bool
}

// now returns the system time, unless it is more than smallClockJump ahead of the time expected from the uptime. In
// that case it returns the expected time.
func (g *clockGuard) now() time.Time {
	g.mu.Lock()
	defer g.mu.Unlock()

	now, expected := g.systemTime(), g.bootTime.Add(g.uptime())
	jump := now.Sub(expected)

	// Accept a jump that a time service confirms. It occurs when a virtual machine was paused.
	if jump > smallClockJump && jump <= maxClockJump && g.synchronized() {
		g.bootTime = g.bootTime.Add(jump)
		jump = 0
	}

	if jump <= smallClockJump {
		if g.isIgnoringJump {
			g.isIgnoringJump = false
			g.report(time.Time{}) // the zero time reports that the jump has ended
		}
		return now
	}

	if !g.isIgnoringJump {
		g.isIgnoringJump = true
		g.report(now)
	}
	return expected
}
