package erasurelist

import (
	"cmp"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"
)

// maxKeysPerLine limits how many keys one damaged line can take with it.
const maxKeysPerLine = 100

// Options say where a Writer keeps the list.
type Options struct {
	// Dir is the folder of the keys.
	Dir string
	// Copy is the path of a copy that the operator has named, or empty. Open fails if it cannot be written.
	Copy string
	// BackupDir returns the backup folder of the keys, or "" while there is none or its disk is away. It may be nil, and
	// it may hang.
	BackupDir func() string
	// OnlyReadCopies is set for a test system, whose erasures must not reach the original.
	OnlyReadCopies bool
	Logger         *slog.Logger
}

// Writer is the list of a running installation.
type Writer struct {
	*List
	options Options
	copiers []*copier

	addMu sync.Mutex
	main  follower
}

// Open reads the list and its copies, and gives each the lines of the others. It repairs a damaged file if another one
// is intact, and otherwise fails with CodeDamaged. The backup folder may be away.
func Open(options Options) (*Writer, error) {
	options.Logger = cmp.Or(options.Logger, slog.Default())
	w := &Writer{List: &List{}, options: options}
	if err := w.readAll(); err != nil {
		return nil, err
	}

	if lines := w.allLines(); len(lines) > 0 {
		if err := w.main.catchUp(In(options.Dir), lines); err != nil {
			return nil, err
		}
	}
	if options.OnlyReadCopies {
		return w, nil
	}

	if options.Copy != "" {
		if err := w.SaveTo(options.Copy); err != nil {
			return nil, err
		}
		w.copiers = append(w.copiers, startCopier(w.List, func() string { return options.Copy }, options.Logger))
	}
	if options.BackupDir != nil {
		w.copiers = append(w.copiers, startCopier(w.List, w.backupCopy, options.Logger))
	}
	w.awaitCopies()

	return w, nil
}

func (w *Writer) backupCopy() string {
	if w.options.BackupDir == nil {
		return ""
	}
	if dir := w.options.BackupDir(); dir != "" {
		return In(dir)
	}
	return ""
}

func (w *Writer) readAll() error {
	var damage error
	hasIntactFile := false
	merge := func(path string, content []byte) {
		err := w.Merge(path, content)
		damage, hasIntactFile = cmp.Or(damage, err), hasIntactFile || err == nil && len(content) > 0
	}

	for _, path := range []string{In(w.options.Dir), w.options.Copy} {
		content, err := os.ReadFile(path)
		if err != nil && !os.IsNotExist(err) {
			return err
		}
		merge(path, content)
	}
	merge(w.readBackupCopy())

	if damage != nil && !hasIntactFile {
		return damage
	}
	if damage != nil {
		w.options.Logger.Warn("people: a copy of the list of erasures is damaged; repairing it from another",
			"error", damage)
	}
	return nil
}

// readBackupCopy returns nothing if the folder is away or does not respond.
func (w *Writer) readBackupCopy() (path string, content []byte) {
	type file struct {
		path    string
		content []byte
	}
	result := make(chan file, 1)
	go func() {
		path := w.backupCopy()
		content, _ := os.ReadFile(path)
		result <- file{path, content}
	}()

	select {
	case read := <-result:
		return read.path, read.content
	case <-time.After(readTimeout):
		return "", nil
	}
}

// Add lists what is new in some entries. Call it before the erasure begins. When it returns nil, they are on disk, and
// in each copy whose disk responds. A nil Writer lists nothing.
func (w *Writer) Add(entries ...Entry) error {
	if w == nil || len(entries) == 0 {
		return nil
	}

	w.addMu.Lock()
	defer w.addMu.Unlock()

	added, err := w.news(entries)
	if err != nil || len(added.lines) == 0 {
		return err
	}
	if err := w.main.catchUp(In(w.options.Dir), append(w.allLines(), added.lines...)); err != nil {
		return err
	}

	err = w.Merge(FileName, joinLines(added.lines))
	w.awaitCopies()
	return err
}

// AddKeys is Add for the ids of keys.
func (w *Writer) AddKeys(ids [][]byte) error {
	if w == nil {
		return nil
	}

	var entries []Entry
	for batch := range slices.Chunk(slices.DeleteFunc(slices.Clone(ids), w.HasKey), maxKeysPerLine) {
		entries = append(entries, Entry{Keys: batch, At: time.Now().UnixMicro()})
	}
	return w.Add(entries...)
}

// news returns the lines that would tell the list something.
func (w *Writer) news(entries []Entry) (*List, error) {
	w.mu.RLock()
	defer w.mu.RUnlock()

	added := &List{}
	for _, entry := range entries {
		if entry.Kind != "" {
			latest, isListed := added.latest[entry.subject()]
			if !isListed {
				latest, isListed = w.latest[entry.subject()]
			}
			if !entry.changes(latest, isListed) {
				continue
			}
			entry.At = cmp.Or(entry.At, max(time.Now().UnixMicro(), latest.At+1)) // the clock may have been set back
		}

		line, err := encode(entry)
		if err != nil {
			return nil, err
		}
		if !w.hasLine[line] && !added.hasLine[line] {
			added.insert(line, entry)
		}
	}

	return added, nil
}

// changes reports whether a withdrawal adds anything to the latest entry of its subject.
func (e Entry) changes(latest Entry, isListed bool) bool {
	switch {
	case !isListed:
		// What was never withdrawn cannot be given again. But a backup can hold a request that the list does not.
		return !e.Undone || e.Kind == Request
	case e.At != 0:
		// A second withdrawal counts, because the subject may have been given again in between.
		return e.At > latest.At && !(e.Undone && latest.Undone)
	}
	return e.Undone != latest.Undone || e.Grant != latest.Grant || e.Plan != latest.Plan
}

func (w *Writer) awaitCopies() {
	for _, c := range w.copiers {
		c.await()
	}
}

// Close brings the copies up to date once more, and stops doing so.
func (w *Writer) Close() {
	w.awaitCopies()
	for _, c := range w.copiers {
		c.stop()
	}
}
