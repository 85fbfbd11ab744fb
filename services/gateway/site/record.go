package site

import (
	"net/http"

	"tavolo/services/gateway/pages"
)

// RecordPage shows the members of a department the state of its record.
func (st *Site) RecordPage(w http.ResponseWriter, r *http.Request) error {
	standing, err := st.Files.RecordStanding(r)
	if err != nil {
		return err
	}

	department, err := st.workspaceOf(r.Context(), r.PathValue("workspace"))
	if err != nil {
		return err
	}

	return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc { return pages.Record(lang, department, standing) })
}
