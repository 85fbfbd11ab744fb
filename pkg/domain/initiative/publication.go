package initiative

import (
	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (s *State) setPublication(c *commandv1.SetPublication) proto.Message {
	if c.MinutesWithoutNames != nil && *c.MinutesWithoutNames != s.MinutesWithoutNames {
		return &eventv1.PublicationSet{Public: c.Public, MinutesWithoutNames: c.MinutesWithoutNames}
	}
	if c.Public != s.Public {
		return &eventv1.PublicationSet{Public: c.Public}
	}
	return nil
}

func (s *State) setLocationsPublic(c *commandv1.PublishPlaces) proto.Message {
	if c.Public == s.PublicPlaces {
		return nil
	}
	return &eventv1.PlacesPublished{Public: c.Public}
}
