package publishing

import (
	"testing"

	"connectrpc.com/connect"

	"tavolo/cmd/tavolo/node"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	. "tavolo/tests/systemtest"
)

// No other test imports the generated clients, so that `task test` does not compile them.
func TestGeneratedClientReadsTheRecord(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	RecordExamples(t, server.Node)
	operator := OperatorClient(t, server.Options.Dir)

	for name, options := range map[string][]connect.ClientOption{
		"binary":   nil,
		"json get": {connect.WithHTTPGet(), connect.WithProtoJSON()},
	} {
		client := apiv1connect.NewWorkspaceServiceClient(operator, server.URL, options...)
		list, err := client.ListWorkspaces(t.Context(), &apiv1.ListWorkspacesRequest{})
		if err != nil || len(list.Workspaces) == 0 {
			t.Errorf("%s: ListWorkspaces = %v, %v; want the department of the examples", name, list, err)
		}
	}
}
