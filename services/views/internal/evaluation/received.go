package evaluation

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/figurefiles"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// remoteDepartment is a department that runs on another server and has sent its statistics as a file.
type remoteDepartment struct {
	figurefiles.Department
	// Figures holds the statistics for the requested definition of service users.
	figurefiles.Figures
	// asOf is when the sender computed the statistics.
	asOf time.Time
	// rulesVersion is the version of the rules by which the sender derived the roles.
	rulesVersion string
}

// remoteDepartments returns the matching departments that run on other servers, sorted by name. Those servers send only
// files with current totals over all decisions. If the request needs anything else, the departments are only counted,
// in omittedCount. isFiltered says that the request filters decisions or changes how they are counted.
func (s *selection) remoteDepartments(isFiltered bool) (departments []remoteDepartment, omittedCount int, err error) {
	localStore := s.reader.Store
	includeOtherServers := s.Period.GetOtherMachines() && s.Workspace == ""
	statisticsDir := localStore.StatisticsDir // the folder with the statistics files received from other servers
	if !includeOtherServers || statisticsDir == "" {
		return nil, 0, nil
	}

	files, damaged, err := figurefiles.Received(statisticsDir) // parses the statistics files from other servers
	if len(damaged) > 0 {
		localStore.Logger.Warn("views: skipped damaged statistics files received from other departments' servers",
			"files", damaged)
	}
	if err != nil {
		return nil, 0, err
	}

	hasPeriod := !s.from.IsZero() || !s.to.IsZero()
	asksForPastState := s.reader.IsPast() // other servers' past statistics are not kept
	needsMoreThanTotals := isFiltered || hasPeriod || asksForPastState || s.Period.GetOrigin() != 0
	for _, file := range files {
		for _, d := range file.Departments {
			statistics, hasStatistics := d.Figures[s.stakeholders]
			if !hasStatistics || !isInRegions(d.Region, s.Period.GetRegions()) || localStore.Has(d.ID) {
				continue
			}
			if needsMoreThanTotals || file.AsOf.After(s.asOf) {
				omittedCount++
				continue
			}
			departments = append(departments,
				remoteDepartment{Department: d, Figures: statistics, asOf: file.AsOf, rulesVersion: file.Rules})
		}
	}

	slices.SortFunc(departments, func(a, b remoteDepartment) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID))
	})
	return departments, omittedCount, nil
}

// surveyRole returns the department's answer to the national survey's question on the role of service users,
// such as "consultative". It returns "" if the department has too few decisions.
func (d remoteDepartment) surveyRole() string {
	if d.Table3.TooFew {
		return ""
	}

	return d.Table3.Role
}

// remoteMessages converts departments on other servers to API messages. roleOf returns the role to report for a
// department. departments must be sorted by name, so that equal names can be detected; the id is appended to such
// names.
func remoteMessages(
	departments []remoteDepartment, roleOf func(remoteDepartment) string,
) (messages []*apiv1.ReceivedDepartment) {
	for i, d := range departments {
		message := &apiv1.ReceivedDepartment{
			Id: d.ID, Name: cmp.Or(d.Name, d.ID), Region: d.Region, AsOf: timestamppb.New(d.asOf), Rules: d.rulesVersion,
			Role: roleOf(d),
		}

		sameAsPrevious := i > 0 && departments[i-1].Name == d.Name
		sameAsNext := i+1 < len(departments) && departments[i+1].Name == d.Name
		if sameAsPrevious || sameAsNext {
			message.Name += " " + d.ID
		}
		if region, found := territory.Find(d.Region); found {
			message.Region = region.It // the Italian name
		}
		messages = append(messages, message)
	}

	return messages
}
