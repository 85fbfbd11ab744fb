package node

import (
	"cmp"

	"golang.org/x/mod/semver"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// CheckVersion refuses a data folder on which a newer program has run. An older program would accept commands, while its
// views stop at the first event that it does not know.
func (o Options) CheckVersion() error {
	last := monitor.ReadVersion(o.Dir)
	if o.Version != "" && compareVersions(o.programVersion(), last) < 0 {
		return decider.Refuse("folder/newer-version", "folder", o.Dir, "newer", last.String(), "own", o.programVersion().String())
	}
	return nil
}

func (o Options) saveVersion() {
	if o.Dir == "" || o.Version == "" || o.Temporary || monitor.ReadVersion(o.Dir) == o.programVersion() {
		return
	}
	if err := o.programVersion().Write(o.Dir); err != nil {
		o.Logger.Warn("serve: failed to save the version that uses the data folder", "error", err)
	}
}

func compareVersions(a, b monitor.Version) int {
	return cmp.Or(semver.Compare("v"+a.Release, "v"+b.Release), cmp.Compare(a.Contract, b.Contract))
}

func (o Options) programVersion() monitor.Version {
	version := monitor.Version{Release: o.Version}
	events := (&eventv1.Commit{}).ProtoReflect().Descriptor().ParentFile().Package()
	protoregistry.GlobalFiles.RangeFilesByPackage(events, func(file protoreflect.FileDescriptor) bool {
		version.Contract += countNumbers(file.Messages(), file.Enums())
		return true
	})
	return version
}

func countNumbers(messages protoreflect.MessageDescriptors, enums protoreflect.EnumDescriptors) (count int) {
	for i := range enums.Len() {
		count += enums.Get(i).Values().Len()
	}
	for i := range messages.Len() {
		message := messages.Get(i)
		count += message.Fields().Len() + countNumbers(message.Messages(), message.Enums())
	}
	return count
}
