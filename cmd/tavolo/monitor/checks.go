package monitor

import (
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/ops/health"
)

// ReplacedPrefix begins the name of the folder into which a restore moves the data that it replaces.
const ReplacedPrefix = "replaced-"

// RestoringPrefix begins the name of the temporary folder into which a restore extracts a backup.
const RestoringPrefix = ".restoring-"

func problem(check string, warning *decider.Refusal) []health.Matter {
	return []health.Matter{{Of: check, Todo: true, Says: warning}}
}

func advice(check, code string, pairs ...string) []health.Matter {
	findings := passed(check, code, pairs...)
	findings[0].Advice = true
	return findings
}

func passed(check, code string, pairs ...string) []health.Matter {
	return []health.Matter{health.Passed(check, code, pairs...)}
}

func (m *Monitor) findings(settings Settings) []health.Matter {
	findings := slices.Concat(m.checkHome(settings), checkSettings(settings), m.checkClock(),
		m.checkBackupFolders(), m.checkBackupContent(), m.checkFormerFolders())
	for _, dir := range m.dataDirs() {
		findings = append(findings, m.CheckFolder(dir)...)
	}

	if probed := m.probed.Load(); probed != nil {
		findings = append(findings, *probed...)
	}
	return findings
}

func (m *Monitor) dataDirs() []string {
	return slices.Compact(slices.Sorted(slices.Values(append([]string{m.Dir}, m.OtherDirs...))))
}

// CheckFolder checks the disk of a data folder, and looks for data that a restore has replaced or left behind.
func (m *Monitor) CheckFolder(dir string) (findings []health.Matter) {
	if m.Disk == nil || dir != m.Dir {
		findings = checkSpace("disk", dir)
	}

	replaced, _ := filepath.Glob(filepath.Join(dir, ReplacedPrefix+"*"))
	for _, folder := range replaced {
		findings = append(findings, advice("disk", "upkeep/replaced-data", "folder", folder)...)
	}

	unfinished, _ := filepath.Glob(filepath.Join(dir, RestoringPrefix+"*"))
	for _, folder := range unfinished {
		findings = append(findings, advice("disk", "upkeep/unfinished-restore", "folder", folder)...)
	}
	return findings
}

func checkSpace(check, dir string) []health.Matter {
	free, total, err := datadir.DiskUsage(dir)
	switch {
	case err != nil:
		return problem(check, decider.Refuse("upkeep/folder-missing", "folder", dir))
	case datadir.IsLow(free, total):
		megabytes := strconv.FormatUint(free>>20, 10)
		return problem(check, decider.Refuse("upkeep/folder-low", "folder", dir, "megabytes", megabytes))
	}
	return passed(check, "upkeep/folder", "folder", dir, "gigabytes", strconv.FormatUint(free>>30, 10))
}

func (m *Monitor) checkHome(settings Settings) []health.Matter {
	if slices.ContainsFunc(m.dataDirs(), IsTestCopy) {
		return problem("address", decider.Refuse("upkeep/test-copy"))
	}
	if !IsAway(m.Dir) {
		return nil
	}
	return problem("address", HoldWarning(m.Dir, settings.PublicURL))
}

// HoldWarning says that a folder sends nothing under publicURL, and how to confirm a move.
func HoldWarning(dataDir, publicURL string) *decider.Refusal {
	if IsTestCopy(dataDir) {
		return decider.Refuse("upkeep/test-copy")
	}
	return decider.Refuse("upkeep/outgoing-held", "home", ReadHome(dataDir), "address", Address(publicURL))
}

func checkSettings(settings Settings) []health.Matter {
	findings := CheckVariables(settings.UnknownVariables)
	if settings.PublicURL == "" {
		findings = append(findings, advice("address", "upkeep/address-none")...)
	}
	if !settings.SendsAlerts {
		findings = append(findings, advice("mail", "upkeep/alerts-none")...)
	}
	return findings
}

// CheckVariables names the unknown variables. Only one that resembles a setting is a problem, because container
// platforms add variables of their own, such as TAVOLO_PORT.
func CheckVariables(unknown map[string]string) (findings []health.Matter) {
	for _, name := range slices.Sorted(maps.Keys(unknown)) {
		if meant := unknown[name]; meant != "" {
			findings = append(findings,
				problem("settings", decider.Refuse("upkeep/setting-misspelt", "name", name, "meant", meant))...)
		} else {
			findings = append(findings, advice("settings", "upkeep/setting-unknown", "name", name)...)
		}
	}
	return findings
}

func (m *Monitor) checkClock() []health.Matter {
	now := time.Now()
	if lastRun := LastServerRun.ReadTime(m.Dir); lastRun.After(now.Add(time.Hour)) {
		return problem("clock", decider.Refuse("upkeep/clock-before-last-run",
			"now", terminal.Minute(now), "last", terminal.Minute(lastRun), "today", italy.Day(now)))
	}
	if !ClockIsSynchronized() {
		return advice("clock", "upkeep/clock-unsynchronized")
	}
	return nil
}
