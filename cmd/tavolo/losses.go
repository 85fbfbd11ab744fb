package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/failedwrites"
)

// findLoss returns the field of losses that lets a start pass a refusal, and the flag that sets it. The field is nil if
// the refusal is about no loss.
func findLoss(losses *datadir.AcceptedLosses, code string) (field *bool, flag string) {
	switch code {
	case "folder/log-changed", "folder/log-damaged", "folder/log-missing", "folder/log-outside", "folder/log-shorter",
		"folder/behind-backup", "folder/outside-log-changed", "folder/outside-log-empty", "folder/outside-log-missing",
		"folder/restore-unfinished":
		return &losses.LostLog, "--accept-lost-log"
	case "folder/ballots-damaged", failedwrites.CodeLostBallots:
		return &losses.LostBallots, "--accept-lost-ballots"
	case "folder/keys-missing", "folder/keys-older":
		return &losses.LostKeys, "--accept-lost-keys"
	case "folder/accounts-missing":
		return &losses.LostAccounts, "--accept-lost-accounts"
	case "folder/feeds-missing":
		return &losses.LostFeeds, "--accept-lost-feeds"
	case "folder/files-missing":
		return &losses.LostFiles, "--accept-lost-files"
	case "folder/releases-missing":
		return &losses.LostReleases, "--accept-lost-releases"
	}
	return nil, ""
}

func joinLosses(a, b datadir.AcceptedLosses) datadir.AcceptedLosses {
	return datadir.AcceptedLosses{
		LostLog: a.LostLog || b.LostLog, LostKeys: a.LostKeys || b.LostKeys, LostAccounts: a.LostAccounts || b.LostAccounts,
		LostFeeds: a.LostFeeds || b.LostFeeds, LostReleases: a.LostReleases || b.LostReleases,
		LostFiles: a.LostFiles || b.LostFiles, LostBallots: a.LostBallots || b.LostBallots, OtherOwner: a.OtherOwner || b.OtherOwner,
	}
}

// startAskingAboutLosses calls start with the losses that the operator has accepted for this one start. If start refuses
// because of another loss, it asks the operator or, without a terminal, leaves the question for `tavolo accept-loss`.
func startAskingAboutLosses(
	ctx context.Context, t *terminal.Terminal, dataDir string, start func(datadir.AcceptedLosses) error,
) error {
	refused := monitor.ReadRefusedStart(dataDir)
	if monitor.RefusedStartFile.Remove(dataDir) != nil { // an answer that stays would also accept the next loss
		refused = monitor.RefusedStart{}
	}

	for {
		err := start(refused.Accepted)
		field, _ := findLoss(&refused.Accepted, decider.CodeOf(err))
		if field == nil || *field {
			return err
		}

		refused.Refusal, _ = errors.AsType[*decider.Refusal](err)
		if !t.CanAsk() {
			return errors.Join(err, refused.Write(dataDir))
		}
		if err := askAboutLoss(ctx, t, &refused); err != nil {
			return err
		}
	}
}

func askAboutLoss(ctx context.Context, t *terminal.Terminal, refused *monitor.RefusedStart) error {
	field, flag := findLoss(&refused.Accepted, refused.Refusal.Code)
	if !t.CanAsk() {
		return terminal.Refuse("cli/loss-needs-terminal", "flag", flag)
	}

	_, _ = fmt.Fprintln(t.Out, terminal.Explain(refused.Refusal))
	agrees, err := t.Confirm(ctx, "cli/loss-ask")
	if err == nil && !agrees {
		return terminal.Refuse("cli/restore-declined")
	}

	*field = agrees
	return err
}

// acceptLossCmd implements `tavolo accept-loss`, which asks the question of a start that had no terminal.
type acceptLossCmd struct {
	Data string `default:"./tavolo-data" type:"path"`
	serviceDirsFlag
}

func (c *acceptLossCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	layout, err := c.layout(c.Data)
	if err != nil {
		return err
	}

	wasRefused := false
	for _, dir := range layout.Dirs() {
		if _, err := os.ReadDir(dir); errors.Is(err, fs.ErrPermission) {
			return terminal.Refuse("cli/needs-sudo", "folder", dir)
		}

		refused := monitor.ReadRefusedStart(dir)
		if refused.Refusal == nil {
			continue
		}
		if field, _ := findLoss(&refused.Accepted, refused.Refusal.Code); field == nil {
			continue
		}

		if err := askAboutLoss(ctx, t, &refused); err != nil {
			return err
		}
		if err := refused.Write(dir); err != nil {
			return err
		}
		wasRefused = true
	}

	if !wasRefused {
		return terminal.Refuse("cli/loss-none", "folder", c.Data)
	}
	return t.Say("cli/loss-accepted")
}
