// Package accounts handles invitations, accounts, devices and seats. A seat is an account's identity as a participant
// of one initiative: a pseudonym and a short id.
package accounts

import (
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/people/internal/accountdb"
)

// ViewFiller is a callback with which another package adds data to a person's view of their own account. view.Account
// is empty if no one is signed in on the device.
type ViewFiller func(db accountdb.Conn, device string, view *apiv1.MeView) error

// Endpoints returns the request handlers of this package. loginLabel is the display name of the department's single
// sign-on, or "" if none is configured.
func Endpoints(db *accountdb.DB, loginLabel string, viewFillers ...ViewFiller) []bus.Endpoint {
	devices, enrolments, invitations, merges := devices{db}, enrolments{db}, invitations{db}, merges{db}

	return []bus.Endpoint{
		bus.Handle(peoplecall.Me, accountView{db, loginLabel, viewFillers}.get),
		bus.Handle(peoplecall.SetLanguage, accountView{db: db}.setLanguage),

		bus.Handle(peoplecall.Identify, devices.identify),
		bus.Handle(peoplecall.SwitchPerson, devices.switchPerson),
		bus.Handle(peoplecall.SignOut, devices.signOut),
		bus.Handle(peoplecall.ListDevices, devices.list),

		bus.Handle(peoplecall.Enter, enrolments.acceptInvitation),
		bus.Handle(peoplecall.JoinAsParticipant, enrolments.join),
		bus.Handle(peoplecall.Rename, enrolments.rename),
		bus.Handle(peoplecall.ConfirmRecorded, enrolments.confirmRecorded),

		bus.Handle(peoplecall.InviteFirst, invitations.createFirst),
		bus.Handle(peoplecall.Invite, invitations.create),
		bus.Handle(peoplecall.ViewInvitation, invitations.view),
		bus.Handle(peoplecall.ListInvitations, invitations.list),
		bus.Handle(peoplecall.RevokeInvitation, invitations.revoke),

		bus.Handle(peoplecall.SetMerged, merges.replace),
		bus.Handle(peoplecall.ConfirmSeat, merges.confirm),

		bus.Handle(peoplecall.NoteSecrets, enteredSecrets{db}.note),
		bus.Handle(peoplecall.EnteredSecrets, enteredSecrets{db}.find),
	}
}
