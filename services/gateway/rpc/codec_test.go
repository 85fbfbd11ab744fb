package rpc

import (
	"math"
	"testing"

	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/reply"
)

// The receipt that Marshal writes by hand must equal the output of protojson.
func TestReceiptJSONEqualsProtojson(t *testing.T) {
	t.Parallel()

	receipts := []*commandv1.Receipt{{}, {Sequence: 17, Commits: 1}, {Sequence: math.MaxUint64, Commits: math.MaxUint32}}
	fields := receipts[0].ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() { // one more field each, including fields added in the future
		receipt := &commandv1.Receipt{Sequence: 3}
		message := receipt.ProtoReflect()
		message.Set(fields.Get(i), message.NewField(fields.Get(i)))
		receipts = append(receipts, receipt)
	}

	for _, receipt := range receipts {
		want, err := reply.EncodeJSON(receipt)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := (jsonCodec{}).Marshal(&envelope{Message: proto.CloneOf(receipt)}); err != nil ||
			string(got) != string(want) {
			t.Errorf("Marshal = %s, %v; want %s", got, err, want)
		}
	}
}
