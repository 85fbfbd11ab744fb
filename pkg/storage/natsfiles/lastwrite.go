package natsfiles

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// RepeatLastWrites rewrites and syncs the last message or batch of every stream. Call it before the server starts.
//
// This repairs a failed fsync from the previous run, after which Linux keeps the data in its page cache but never
// writes it to disk. The restarted server would read the message from the cache and append more messages. A later power
// cut would then leave a hole in the middle of the stream.
func RepeatLastWrites(dir string) error {
	folders, err := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", "*"))
	if err != nil {
		return err
	}

	var buffer []byte
	for _, folder := range folders {
		blocks, err := listBlocks(folder)
		if err == nil && len(blocks) > 0 {
			err = repeatLastWrite(folder, blocks[len(blocks)-1], &buffer)
		}
		if err != nil {
			return fmt.Errorf("natsfiles: rewrite and sync last message of stream %s: %w", filepath.Base(folder), err)
		}
	}

	return nil
}

// repeatLastWrite rewrites and syncs the last message or batch in one message file, because after a failed fsync that
// data may exist only in Linux's page cache. buffer is scratch space that is reused between calls.
func repeatLastWrite(folder string, block int, buffer *[]byte) error {
	path := filepath.Join(folder, blockFile(block))
	data, err := readInto(buffer, path)
	if err != nil {
		return err
	}

	hash := newHash(blockChecksumKey(filepath.Base(folder), block))
	var lastWriteStart, intactBytes int
	for r := range intactRecords(hash, data) {
		if r.batchStart() == r.seq { // stands alone, or starts a batch
			lastWriteStart = r.start
		}
		intactBytes = r.end
	}

	// Survey accepts a damaged last write. Only without its index does the server drop that, as after a crash. It would
	// also drop intact messages behind the damage.
	if rest := data[intactBytes:]; len(rest) > 0 && !hasWrittenMessage(hash, rest) {
		if err := removeIndex(folder); err != nil {
			return err
		}
	}

	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}

	_, err = file.WriteAt(data[lastWriteStart:], int64(lastWriteStart))
	return errors.Join(err, file.Sync(), file.Close())
}
