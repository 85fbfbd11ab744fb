package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	. "tavolo/tests/systemtest"
)

func TestPackage_TrustsOnlyLocalProxy(t *testing.T) {
	t.Parallel()

	ExpectTexts(t, "the unit", string(ReadFile(t, "../../deploy/package/tavolo.service")),
		"\nEnvironment=TAVOLO_TRUSTED_PROXY="+strings.Join(packagedProxies, ",")+"\nEnvironmentFile=")

	for _, test := range []struct {
		listen  string
		proxies []string
		want    bool
	}{
		{"127.0.0.1:8420", packagedProxies, true},
		{"10.0.0.1:8420", packagedProxies, false},
		{"10.0.0.1:8420", []string{"10.0.0.9"}, true},
		{"127.0.0.1:8420", nil, false},
	} {
		if got := (&serveCmd{Listen: test.listen, Proxies: test.proxies}).trustsItsProxy(); got != test.want {
			t.Errorf("trustsItsProxy on %s with %v = %t, want %t", test.listen, test.proxies, got, test.want)
		}
	}
}

func TestCompose_PassesOnMailSettings(t *testing.T) {
	t.Parallel()

	compose := string(ReadFile(t, "../../deploy/container/compose.yaml"))
	for _, name := range []string{"SMTP", "SMTP_FROM", "SMTP_USER", "SMTP_PASSWORD", "ALERT_TO"} {
		ExpectTexts(t, "the compose file", compose, "\n      TAVOLO_"+name+":\n")
	}
	if unknown := unknownVariables(regexp.MustCompile(`TAVOLO_\w+`).FindAllString(compose, -1)); len(unknown) > 0 {
		t.Errorf("unknown variables in the compose file = %v, want none", unknown)
	}
}

// The test runs only the script's loop over the settings, in a folder of its own.
func TestPackage_UpgradeHidesSettings(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	files := []string{filepath.Join(dir, "tavolo"), filepath.Join(dir, "tavolo.dpkg-old")}
	for _, file := range files {
		if err := os.Chmod(WriteFile(t, file, nil), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	loop := regexp.MustCompile(`(?ms)^for file in /etc/default/.*?^done$`).Find(ReadFile(t, "../../deploy/package/after-install.sh"))
	script := strings.NewReplacer("/etc/default", dir, "chgrp tavolo", "chgrp $(id -g)").Replace(string(loop))
	if printed, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
		t.Fatalf("run the script: %v: %s", err, printed)
	}

	for _, file := range files {
		if info, err := os.Stat(file); err != nil || info.Mode() != 0o640 {
			t.Errorf("%s = %v, %v; want the mode 0640", file, info, err)
		}
	}
}

func TestPackage_RefusesToUpgradeAStandby(t *testing.T) {
	t.Parallel()

	const unit = "systemd/system/tavolo-single.service"
	for _, test := range []struct {
		name, file, text string
		isRefused        bool
	}{
		{"the flag on a continued line", unit, "ExecStart=/usr/bin/tavolo serve \\\n\t--standby 10.0.0.2:8430", true},
		{"a drop-in", unit + ".d/pair.conf", "Environment=TAVOLO_STANDBY=10.0.0.2:8430", true},
		{"the variable", "default/tavolo", "TAVOLO_STANDBY=10.0.0.2:8430", true},
		{"a unit without the flag", unit, "ExecStart=/usr/bin/tavolo serve", false},
		{"a comment", unit, "# --standby 10.0.0.2:8430", false},
		{"another program", "systemd/system/disks.service", "ExecStart=/usr/bin/disks --standby", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			dir := t.TempDir()
			WriteFile(t, filepath.Join(dir, "etc", test.file), []byte(test.text+"\n"))

			script := strings.ReplaceAll(string(ReadFile(t, "../../deploy/package/before-install.sh")), "/etc/", "etc/")
			cmd := exec.Command("sh", "-c", script, "preinst", "upgrade", "1.8.0")
			cmd.Dir = dir
			printed, err := cmd.CombinedOutput()
			if (err != nil) != test.isRefused || strings.Contains(string(printed), test.file) != test.isRefused {
				t.Errorf("the script = %v, %q; want it to refuse: %t", err, printed, test.isRefused)
			}
		})
	}
}
