package initiative

import (
	"bytes"
	"crypto/sha256"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Management is who answers the group's requests for the management (docs/rules/requests.md).
type Management struct {
	decision.Management
	// Links counts the links that were made, including ended ones.
	Links int
}

func (s *State) nameManagement(c *commandv1.NameManagement) (proto.Message, error) {
	event := &eventv1.ManagementNamed{Participant: s.Management.Participant, LinkHash: s.Management.LinkHash}
	if c.Participant != nil {
		event.Participant = s.CanonicalID(*c.Participant)
	}
	if c.LinkHash != nil {
		event.LinkHash = c.LinkHash
	}

	if c.GetParticipant() != "" {
		if err := s.checkMember(event.Participant); err != nil {
			return nil, err
		}
		if s.IsFormer(event.Participant) {
			return nil, decider.Refuse("initiative/former-member")
		}
	}

	switch {
	case len(event.LinkHash) != 0 && len(event.LinkHash) != sha256.Size:
		return nil, decider.Refuse("command/malformed")
	case event.Participant == s.Management.Participant && bytes.Equal(event.LinkHash, s.Management.LinkHash):
		return nil, nil
	}
	return event, nil
}

func (s *State) evolveManagementNamed(e *eventv1.ManagementNamed) {
	if len(e.LinkHash) > 0 && !bytes.Equal(e.LinkHash, s.Management.LinkHash) {
		s.Management.Links++
	}
	s.Management.Participant, s.Management.LinkHash = e.Participant, e.LinkHash
}

// releaseDuties ends what a person who leaves or is erased does for the group.
func (s *State) releaseDuties(participant string) {
	s.endTutoring(participant)
	if s.CanonicalID(s.Management.Participant) == participant {
		s.Management.Participant = ""
	}
}
