package attachments_test

import (
	"os"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/testkit/testpdf"
	"tavolo/services/gateway/attachments"
)

func TestWithoutAuthor_KeepsThePageAndDropsTheName(t *testing.T) {
	t.Parallel()

	cleaned, err := attachments.WithoutAuthor([]byte(testpdf.New("Orari del centro", "Zelinda Fabbri")))
	if err != nil {
		t.Fatal(err)
	}
	if text := string(cleaned); strings.Contains(text, "Zelinda") || !strings.Contains(text, "(Orari del centro)") {
		t.Errorf("the file has its author, or lacks its words:\n%s", text)
	}
	if !strings.Contains(string(cleaned), "(Allegato)") {
		t.Error("the file has lost its title")
	}
}

func TestWithoutAuthor_LeavesOtherFilesAsTheyAre(t *testing.T) {
	t.Parallel()

	withPassword, err := os.ReadFile("../../../pkg/formats/minutesdraft/testdata/protected/password-aes256.pdf")
	if err != nil {
		t.Fatal(err)
	}

	for name, file := range map[string]string{
		"no author":           testpdf.New("Orari", ""),
		"a digital signature": testpdf.New("Delibera", "Il direttore", "<< /Type /Sig /ByteRange [0 10 20 10] >>"),
		"a password":          string(withPassword),
	} {
		if got, err := attachments.WithoutAuthor([]byte(file)); err != nil || string(got) != file {
			t.Errorf("a file with %s has changed, or was refused: %v", name, err)
		}
	}
}

func TestWithoutAuthor_RefusesWhatIsNoPDF(t *testing.T) {
	t.Parallel()

	if _, err := attachments.WithoutAuthor([]byte("%PDF-1.4 %%EOF")); decider.CodeOf(err) != "session/document-damaged" {
		t.Errorf("got %v, want session/document-damaged", err)
	}
}
