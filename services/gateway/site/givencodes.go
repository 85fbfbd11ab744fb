package site

import (
	"context"

	"tavolo/internal/call/ballotcall"
	"tavolo/pkg/bus"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// giveCodes creates codes for respondents and returns them. The same command id gives the same codes.
func (st *Site) giveCodes(
	ctx context.Context, c access.Caller, give *commandv1.GiveAnswerCodes, id string,
) (map[string]string, error) {
	cmd, codes := &commandv1.Command{
		Id: id, Actor: c.Actor(access.Target(give)), Correlation: bus.Correlation(ctx), Box: &commandv1.BoxWork{},
		Of: &commandv1.Command_GiveAnswerCodes{GiveAnswerCodes: give},
	}, map[string]string{}

	for _, respondent := range give.Respondents {
		codes[respondent] = st.paperCode(id, respondent)
		cmd.Box.Codes = append(cmd.Box.Codes, access.HashSecret(codes[respondent]))
	}

	_, err := bus.Call(ctx, st.Conn, ballotcall.Execute, cmd)
	return codes, err
}
