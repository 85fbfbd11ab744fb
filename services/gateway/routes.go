package gateway

import (
	"bytes"
	"net/http"

	"tavolo/pkg/feed"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/site"
)

func (g *Gateway) documentRoutes(page, file func(string, func(http.ResponseWriter, *http.Request) error)) {
	if g.options.Documents == nil {
		return
	}

	show, take := g.site.ActsPage(site.DocumentActs)
	page("GET /w/{workspace}/s/{session}/documents", show)
	page("POST /w/{workspace}/s/{session}/documents", take)
	page("POST /w/{workspace}/s/{session}/documents/add", g.site.DocumentFromPage)
	page("GET /w/{workspace}/s/{session}/documents/{number}", g.files.ServeDocument)

	file("POST /v1/workspaces/{workspace}/sessions/{session}/documents",
		func(w http.ResponseWriter, r *http.Request) error {
			receipt, _, err := g.files.AddDocument(w, r)
			if err != nil {
				return err
			}
			return reply.WriteMessage(w, receipt)
		})
}

func (g *Gateway) questionnaireRoutes(serve func(pattern string, h func(http.ResponseWriter, *http.Request) error)) {
	serve("GET /w/{workspace}/i/{initiative}/questions", g.site.QuestionsPage)
	serve("POST /w/{workspace}/i/{initiative}/questions", g.site.LinkFocusGroup)
	serve("GET /w/{workspace}/i/{initiative}/questions/new", g.site.NewQuestionsPage)
	serve("POST /w/{workspace}/i/{initiative}/questions/new", g.site.OpenQuestions)
	serve("POST /w/{workspace}/i/{initiative}/questions/import", g.site.ImportQuestions)
	serve("GET /w/{workspace}/q/{questionnaire}", g.site.QuestionnairePage)
	serve("POST /w/{workspace}/q/{questionnaire}", g.site.ChangeQuestionnaire)
	serve("POST /w/{workspace}/q/{questionnaire}/keep", g.site.KeepStatements)
	serve("POST /w/{workspace}/q/{questionnaire}/item", g.site.ProposeFromResult)
	serve("GET /w/{workspace}/q/{questionnaire}/paper", g.site.AnswerCodesPage)
	serve("POST /w/{workspace}/q/{questionnaire}/paper", g.site.PrintAnswerCodes)

	for _, address := range []string{
		"/w/{workspace}/q/{questionnaire}/themes/{question}", "/w/{workspace}/s/{session}/themes",
	} {
		serve("GET "+address, g.site.ThemesPage)
		serve("POST "+address, g.site.TakeThemes)
		serve("GET "+address+"/texts.txt", g.site.ThemeTextsFile)
	}

	serve("GET /w/{workspace}/s/{session}/influence", g.site.InfluencePage)
	serve("POST /w/{workspace}/s/{session}/influence", g.site.TakeInfluence)
	serve("GET /w/{workspace}/influence", g.site.InfluenceResultsPage)
	serve("POST /w/{workspace}/influence", g.site.BeginInfluence)

	for _, address := range []string{"/answer", "/rispondi"} { // on the sheets, in their language
		serve("GET "+address, g.site.CodePage)
		serve("POST "+address, g.site.AnswerWithCode)
	}

	for _, address := range []string{"/ask/{workspace}/{questionnaire}", "/ask/{workspace}/{questionnaire}/{link}"} {
		serve("GET "+address, g.site.AskPage)
		serve("POST "+address, g.site.TakeAnswers)
	}
}

func (g *Gateway) textRoutes(serve func(pattern string, h func(http.ResponseWriter, *http.Request) error)) {
	for address, of := range map[string]site.NewFormPage{
		"/w/{workspace}/i/{initiative}/texts":                 site.TextListForms,
		"/w/{workspace}/i/{initiative}/organisations":         site.OrganisationForms,
		"/w/{workspace}/s/{session}/groups":                   site.GroupForms,
		"/w/{workspace}/t/{jointdocument}":                    site.TextDraftForms,
		"/w/{workspace}/t/{jointdocument}/passages/{passage}": site.PassageForms,
		"/w/{workspace}/t/{jointdocument}/{version}":          site.TextVersionForms,
	} {
		show, take := g.site.ActsPage(of)
		serve("GET "+address, show)
		serve("POST "+address, take)
	}
}

func (g *Gateway) feedRoutes(mux *http.ServeMux) {
	handle := func(path string, h func(http.ResponseWriter, *http.Request, []byte) error) http.Handler {
		next := g.files.FeedReader(h)
		if path != "events" && path != "live" { // a stream must not occupy a slot
			next = g.edge.Limited(next)
		}
		mux.Handle("GET /v1/feeds/"+path, next)
		return next
	}

	handle("entries", g.files.FeedEntries)
	handle("atom", g.files.FeedDocument("application/atom+xml; charset=utf-8", feed.Atom))
	handle("json", g.files.FeedDocument("application/feed+json; charset=utf-8", feed.JSONFeed))
	handle("events", g.files.FeedEvents)
	handle("live", g.files.FeedLive)
	handle("calendar.ics", g.files.FeedCalendar)
	mux.Handle("GET /v1/feeds/keys", g.edge.Limited(http.HandlerFunc(g.files.FeedKeys)))
	mux.Handle("GET /feeds", g.edge.Limited(http.HandlerFunc(g.site.FeedPage)))

	mux.HandleFunc("GET /pages.js", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		reply.WriteBytes(w, http.StatusOK, "text/javascript; charset=utf-8", pages.Script())
	})

	mux.HandleFunc("GET /feeds/sample.atom", g.files.FeedSample("application/atom+xml; charset=utf-8", feed.Atom))
	mux.HandleFunc("GET /feeds/sample.json", g.files.FeedSample("application/feed+json; charset=utf-8", feed.JSONFeed))
}

func (g *Gateway) pageRoutes(mux *http.ServeMux) {
	handle := func(
		pattern string, h func(http.ResponseWriter, *http.Request) error,
		refuse func(http.ResponseWriter, *http.Request, error),
	) {
		mux.Handle(pattern, g.edge.LimitedOr(refuse, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			err := g.guard.Authenticate(r, access.FromContext(r.Context()))
			if err == nil {
				err = h(w, r)
			}
			if err != nil {
				refuse(w, r, err)
			}
		})))
	}

	serve := func(pattern string, h func(http.ResponseWriter, *http.Request) error) {
		handle(pattern, h, g.site.RefusePage)
	}

	serve("GET /pages", g.site.IndexPage)
	serve("GET /public", g.site.PublicPage)
	serve("GET /public/{workspace}", g.site.PublicPage)

	g.files.PublicFeedRoutes(func(pattern string, h func(http.ResponseWriter, *http.Request) error) {
		handle(pattern, h, g.replies.Refuse)
	})

	serve("GET /w/{workspace}/d/{decision}/page", g.site.DecisionPage)
	serve("GET /w/{workspace}/d/{decision}/ballot", g.site.BallotPage)
	handle("POST /w/{workspace}/d/{decision}/ballot", g.site.CastFromPage, g.site.RefuseBallot)
	serve("GET /w/{workspace}/d/{decision}/ballot/recorded", g.site.RecordedPage)
	serve("GET /w/{workspace}/d/{decision}/codes", g.site.CodesPage)
	serve("POST /w/{workspace}/d/{decision}/codes", g.site.CodesFromPage)

	for _, address := range []string{"/vote", "/voto"} { // the address is read aloud, in the language of the meeting
		serve("GET "+address, g.site.PaperPage)
		serve("POST "+address, g.site.VoteOnPaper)
	}

	serve("GET /w/{workspace}/s/{session}/minutes", g.site.MinutesPage)
	for address, of := range map[string]site.NewFormPage{"/w/{workspace}/d/{decision}/change": site.DecisionForms,
		"/w/{workspace}/s/{session}/change": site.SessionForms, "/w/{workspace}/s/{session}/lead": site.LeadForms,
		"/w/{workspace}/s/{session}/words":    site.ContributionForms,
		"/w/{workspace}/data/{data}/{months}": site.RetentionForm} {
		show, take := g.site.ActsPage(of)
		serve("GET "+address, show)
		serve("POST "+address, take)
	}

	g.documentRoutes(serve, func(pattern string, h func(http.ResponseWriter, *http.Request) error) {
		handle(pattern, h, g.replies.Refuse)
	})

	handle("GET /v1/workspaces/{workspace}/initiatives/{initiative}/tasks.ics", g.files.OwnTasks, g.replies.Refuse)
	for end := range site.MinutesFormats {
		handle(
			"GET /v1/workspaces/{workspace}/sessions/{session}/minutes."+end, g.site.MinutesDownload(end), g.replies.Refuse,
		)
	}

	handle("GET /v1/workspaces/{workspace}/sessions/{session}/minutes.json", g.site.MinutesFile, g.replies.Refuse)
	serve("GET /w/{workspace}/report", g.site.ReportPage)
	handle("GET /v1/workspaces/{workspace}/report.docx", g.site.ReportFile, g.replies.Refuse)
	serve("GET /report", g.site.TerritoryReportPage)
	handle("GET /v1/report.docx", g.site.TerritoryReportFile, g.replies.Refuse)
	serve("GET /w/{workspace}/readers", g.site.ReadersPage)
	serve("GET /w/{workspace}/data", g.site.DataPage)
	_, acceptSuggested := g.site.ActsPage(site.SuggestedRetentionForm)
	serve("POST /w/{workspace}/data", acceptSuggested)
	serve("GET /w/{workspace}/record", g.site.RecordPage)
	serve("GET /w/{workspace}/rights", g.site.RightsPage)
	serve("POST /w/{workspace}/rights", g.site.ChangeRights)
	serve("GET /w/{workspace}/tokens", g.site.TokensPage)
	serve("POST /w/{workspace}/tokens", g.site.ChangeTokens)
	serve("GET /w/{workspace}/coding", g.site.CodingPage)
	serve("POST /w/{workspace}/coding", g.site.TakeCoding)

	for _, name := range pages.SurveyFileNames {
		for _, end := range pages.SurveyFileEnds {
			address := "GET /v1/workspaces/{workspace}/questionnaires/{questionnaire}/" + name + "." + end
			handle(address, g.site.SurveyFile(name, end), g.replies.Refuse)
		}
	}

	handle("GET /v1/workspaces/{workspace}/coding.csv", g.site.CodingFile, g.replies.Refuse)
	handle("GET /me/data.html", g.files.OwnData(true), g.replies.Refuse)
	handle("GET /me/data.json", g.files.OwnData(false), g.replies.Refuse)
	serve("GET /me/words", g.site.OwnWordsPage)
	serve("GET /when/{workspace}/{session}/{link}", g.site.DatesPage)
	serve("POST /when/{workspace}/{session}/{link}", g.site.DatesFromPage)
	g.questionnaireRoutes(serve)
	g.textRoutes(serve)
	serve("GET /news/{token}", g.site.NewsPage)
	serve("POST /news/{token}", g.site.NewsPage)
	handle("GET /app.webmanifest", g.site.Manifest, g.replies.Refuse)

	mux.HandleFunc("GET /icon.png", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		reply.WriteBytes(w, http.StatusOK, "image/png", pages.Icon())
	})

	mux.HandleFunc("GET /worker.js", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		reply.WriteBytes(w, http.StatusOK, "text/javascript; charset=utf-8", pages.Worker())
	})

	g.files.ExportRoutes(func(pattern string, h func(http.ResponseWriter, *http.Request) error) {
		handle(pattern, h, g.replies.Refuse)
	})

	g.files.CheckpointRoutes(func(pattern string, h func(http.ResponseWriter, *http.Request) error) {
		handle(pattern, h, g.replies.Refuse)
	})

	g.upkeepRoutes(mux, func(pattern string, h func(http.ResponseWriter, *http.Request) error) {
		handle(pattern, h, g.replies.Refuse)
	}, serve)

	for end, form := range pages.Templates {
		mux.HandleFunc("GET /past-meeting."+end, func(w http.ResponseWriter, r *http.Request) {
			lang := access.PageLanguage(w, r)
			var b bytes.Buffer
			if err := form.Write(&b, lang); err != nil {
				g.replies.Refuse(w, r, err)
				return
			}
			w.Header().Set("Content-Language", lang)
			w.Header().Set("Vary", "Accept-Language, Cookie")
			reply.SetAttachment(w, "tavolo", end)
			reply.WriteBytes(w, http.StatusOK, form.Kind, b.Bytes())
		})
	}

	mux.HandleFunc("GET /pages.css", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		reply.WriteBytes(w, http.StatusOK, "text/css; charset=utf-8", pages.Style())
	})
}
