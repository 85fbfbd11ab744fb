package site

import (
	"errors"
	"fmt"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesfile"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
)

// The forms that correct past minutes change the meeting's own minutes file and import it. So a correction on a screen
// follows the rules of a file, and gives the same findings (docs/rules/corrections.md).

// LoadMinutesFile returns the record of a session as it is now, even if its minutes are approved.
func LoadMinutesFile(r *Request, session string) (*minutesfile.File, error) {
	export, err := rpc.ExportMinutes.Call(r.Context(), r.API, &apiv1.ExportMinutesRequest{
		Workspace: r.Workspace(), Session: session, AtLeastSequence: r.MinSequence(), WithLaterChanges: true,
	})
	if err != nil {
		return nil, err
	}

	file, err := minutesfile.Parse("export.json", export.File)
	if err != nil {
		return nil, fmt.Errorf("read the exported minutes: %w", err)
	}
	return file, nil
}

// CorrectWithFile imports a changed file from LoadMinutesFile.
func CorrectWithFile(r *Request, file *minutesfile.File, reason string) (*commandv1.Receipt, error) {
	receipt, err := rpc.ImportMinutes.Call(r.Context(), r.API, &apiv1.ImportMinutesRequest{
		Name: r.Say("page/minutes") + ".json", File: minutesfile.JSON(file), Because: reason, Replace: true,
	})
	if refusal, ok := errors.AsType[*decider.Refusal](err); ok && refusal.Code == "minutes/refused" {
		for _, args := range []map[string]string{refusal.Args, refusal.Told} {
			for name, problems := range args {
				args[name] = minutesfile.WithoutPositions(problems)
			}
		}
	}
	return receipt, err
}
