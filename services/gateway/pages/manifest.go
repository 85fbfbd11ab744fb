package pages

import "encoding/json"

// Manifest returns the web app manifest. start is the address that the home screen icon opens.
func Manifest(start string) []byte {
	const blue, white = "#0066cc", "#ffffff"
	data, err := json.Marshal(map[string]any{
		"id": "/", "name": "Tavolo", "short_name": "Tavolo", "start_url": start, "scope": "/", "display": "standalone",
		"theme_color": blue, "background_color": white,
		"icons": []map[string]string{{"src": "/icon.png", "type": "image/png", "sizes": "512x512", "purpose": "any"},
			{"src": "/icon.png", "type": "image/png", "sizes": "512x512", "purpose": "maskable"}},
	})
	if err != nil {
		panic("pages: " + err.Error()) // unreachable: it contains only strings
	}

	return data
}

// Icon returns the home screen icon. Without one, iOS uses a screenshot.
func Icon() []byte {
	data, err := embedded.ReadFile("icon.png")
	if err != nil {
		panic("pages: " + err.Error()) // the file is embedded
	}
	return data
}

// Worker returns the content of /worker.js, the service worker that shows push messages while no page is open.
func Worker() []byte {
	data, err := embedded.ReadFile("worker.js")
	if err != nil {
		panic("pages: " + err.Error()) // the file is embedded
	}
	return data
}
