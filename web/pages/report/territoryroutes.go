package report

import (
	"net/http"

	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/tabs"
)

func showTerritoryReport(r *site.Request) error {
	dropEarlierFigures(r)
	input, err := loadTerritoryReport(r)
	if err != nil {
		return err
	}

	document := TerritoryDocument(r.Locale(), input)
	document.Actions = report{r.Locale(), input}.reportActions()
	return r.Show(http.StatusOK, document)
}

func downloadTerritoryReport(extension string) site.Handler {
	return func(r *site.Request) error {
		input, err := loadTerritoryReport(r)
		if err != nil {
			return err
		}

		named, names := report{r.Locale(), input}, []string{input.Name}
		if input.isOneDepartment {
			named.input.Workspace = input.Departments[0]
			names = named.namesInFile()
		}
		return r.DownloadDocument(named.fileName(names...), extension, TerritoryDocument(r.Locale(), input))
	}
}

func loadTerritoryReport(r *site.Request) (Input, error) {
	filter, place, err := r.Files.ParseTerritoryRequest(r.Request)
	if err != nil {
		return Input{}, err
	}

	AsPublished(filter.Period)
	query := r.URL.Query()
	links := tabs.Links{Place: place.Code, Query: query}.With("ws", query.Get("departments")).Without("departments", "place", "lang")
	input := newInput(links, filter)
	input.setPlace(r.Locale(), place)
	input.Version = r.API.Version

	err = input.LoadTerritoryReport(r.Context(), rpc.Queries{API: r.API})
	return input, err
}
