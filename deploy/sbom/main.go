// Sbom writes the software bill of materials of the program, in the format CycloneDX 1.6.
//
//	go run ./deploy/sbom PROGRAM VERSION >sbom.cdx.json
//
// It reads the Go modules from the program's binary, and the web client's packages from the npm lock file. The output
// is reproducible: it has no date and no random number.
package main

import (
	"cmp"
	"crypto/sha512"
	"debug/buildinfo"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const lockFile = "web/client/package-lock.json"

// stylesPackage is a development dependency whose styles and fonts the build copies into the client.
const stylesPackage = "bootstrap-italia"

// billOfMaterials is a bill of materials in the format CycloneDX.
type billOfMaterials struct {
	Format      string      `json:"bomFormat"`
	SpecVersion string      `json:"specVersion"`
	Version     int         `json:"version"`
	Metadata    metadata    `json:"metadata"`
	Components  []component `json:"components"`
}

type metadata struct {
	Component component `json:"component"`
}

type component struct {
	Type    string `json:"type"`
	Ref     string `json:"bom-ref"`
	Name    string `json:"name"`
	Version string `json:"version"`
	PURL    string `json:"purl,omitempty"` // package URL
	CPE     string `json:"cpe,omitempty"`  // Common Platform Enumeration name, for C code that has no package URL
	Hashes  []hash `json:"hashes,omitempty"`
}

type hash struct {
	Algorithm string `json:"alg"`
	Content   string `json:"content"`
}

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "sbom:", err)
		os.Exit(1)
	}
}

func run(args []string, w io.Writer) error {
	if len(args) != 2 {
		return errors.New("usage: sbom PROGRAM VERSION")
	}

	programPath, programVersion := args[0], args[1]
	info, err := buildinfo.ReadFile(programPath)
	if err != nil {
		return fmt.Errorf("read build information: %w", err)
	}

	lockJSON, err := os.ReadFile(lockFile)
	if err != nil {
		return fmt.Errorf("read lock file: %w", err)
	}

	npmPackages, err := clientPackages(lockJSON)
	if err != nil {
		return err
	}

	sqliteRelease, err := sqliteVersion()
	if err != nil {
		return err
	}

	pdfiumBuild, err := pdfiumVersion()
	if err != nil {
		return err
	}

	components := slices.Concat(goModules(info), npmPackages, []component{
		{Type: "library", Ref: "pdfium", Name: "pdfium", Version: pdfiumBuild, PURL: "pkg:generic/pdfium@" + pdfiumBuild},
		{
			Type: "library", Ref: "sqlite", Name: "sqlite", Version: sqliteRelease,
			CPE: "cpe:2.3:a:sqlite:sqlite:" + sqliteRelease + ":*:*:*:*:*:*:*",
		},
	})

	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(billOfMaterials{
		Format: "CycloneDX", SpecVersion: "1.6", Version: 1, Components: components,
		Metadata: metadata{Component: component{Type: "application", Ref: "tavolo", Name: "tavolo", Version: programVersion}},
	})
}

func goModules(info *buildinfo.BuildInfo) []component {
	module := func(path, version string) component {
		purl := "pkg:golang/" + path + "@" + version
		return component{Type: "library", Ref: purl, Name: path, Version: version, PURL: purl}
	}

	components := []component{module("stdlib", strings.TrimPrefix(info.GoVersion, "go"))}
	for _, m := range info.Deps {
		if m.Replace != nil {
			m = m.Replace
		}
		components = append(components, module(m.Path, m.Version))
	}

	return components
}

func clientPackages(lock []byte) (components []component, err error) {
	var file struct {
		Packages map[string]struct {
			Version, Integrity string
			Dev                bool
		}
	}
	if err := json.Unmarshal(lock, &file); err != nil {
		return nil, fmt.Errorf("decode %s: %w", lockFile, err)
	}

	for path, pkg := range file.Packages {
		nestedNames := strings.Split(path, "node_modules/") // a path can be node_modules/a/node_modules/b
		name, isDependency := nestedNames[len(nestedNames)-1], len(nestedNames) > 1
		reachesBrowsers := !pkg.Dev || name == stylesPackage // the build bundles this dev dependency's CSS
		if !isDependency || !reachesBrowsers {
			continue
		}

		sum, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(pkg.Integrity, "sha512-"))
		if err != nil || len(sum) != sha512.Size {
			return nil, fmt.Errorf("read %s: package %s has no valid SHA-512 hash", lockFile, name)
		}

		purl := "pkg:npm/" + strings.Replace(name, "@", "%40", 1) + "@" + pkg.Version
		components = append(components, component{
			Type: "library", Ref: purl, Name: name, Version: pkg.Version, PURL: purl,
			Hashes: []hash{{Algorithm: "SHA-512", Content: hex.EncodeToString(sum)}},
		})
	}

	slices.SortFunc(components, func(a, b component) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), strings.Compare(a.Version, b.Version))
	})
	isSamePackage := func(a, b component) bool { return a.Ref == b.Ref } // installed in two places
	return slices.CompactFunc(components, isSamePackage), nil
}

func sqliteVersion() (string, error) {
	return embeddedVersion("github.com/mattn/go-sqlite3", "sqlite3-binding.h", `(?m)^#define SQLITE_VERSION +"([0-9.]+)"`)
}

// pdfiumVersion returns the number of the Chromium branch with which go-pdfium is built and tested. Its WebAssembly
// module states no version.
func pdfiumVersion() (string, error) {
	return embeddedVersion("github.com/klippa-app/go-pdfium", ".github/workflows/pdfium.pc", `(?m)^Version: ([0-9]+)`)
}

// embeddedVersion returns the version of the C or C++ library in a Go module. It is the first group of pattern in that
// file of the module.
func embeddedVersion(module, file, pattern string) (string, error) {
	folder, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", module).Output()
	if err != nil {
		return "", fmt.Errorf("locate %s: %w", module, err)
	}

	source, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(folder)), file))
	if err != nil {
		return "", fmt.Errorf("read version in %s: %w", module, err)
	}

	match := regexp.MustCompile(pattern).FindSubmatch(source)
	if match == nil {
		return "", fmt.Errorf("read version in %s: %s states none", module, file)
	}

	return string(match[1]), nil
}
