package initiative

import (
	"google.golang.org/protobuf/proto"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (s *State) setPublication(c *commandv1.SetPublication) proto.Message {
	event := &eventv1.PublicationSet{Public: c.Public, WithoutPast: c.Public && !c.WithPast}
	if c.MinutesWithoutNames != nil && *c.MinutesWithoutNames != s.MinutesWithoutNames {
		event.MinutesWithoutNames = c.MinutesWithoutNames
		return event
	}

	if c.Public != s.Public || event.PublishesPast() && s.KeepsPastPrivate {
		return event
	}
	return nil
}

func (s *State) evolvePublication(e *eventv1.PublicationSet, seq uint64) {
	if e.Public && !s.Public {
		s.KeepsPastPrivate, s.PublicSinceSeq = true, seq
	}
	if e.PublishesPast() {
		s.KeepsPastPrivate = false
	}

	s.Public = e.Public
	if e.MinutesWithoutNames != nil {
		s.MinutesWithoutNames = *e.MinutesWithoutNames
	}
}

func (s *State) setLocationsPublic(c *commandv1.PublishPlaces) proto.Message {
	if c.Public == s.PublicPlaces {
		return nil
	}
	return &eventv1.PlacesPublished{Public: c.Public}
}
