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

	// Survey accepts a damaged last write. Only without its index does the server drop that, as after a crash. It would
	// also drop intact messages behind the damage.
	hash := newHash(blockChecksumKey(filepath.Base(folder), block))
	if rest := data[intactPrefix(hash, data):]; len(rest) > 0 && !hasIntactMessage(hash, rest) {
		if err := removeIndex(folder); err != nil {
			return err
		}
	}

	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}

	offset := lastWriteOffset(data)
	_, err = file.WriteAt(data[offset:], int64(offset))
	return errors.Join(err, file.Sync(), file.Close())
}

// lastWriteOffset returns the offset of the last message in a message file. If that message is part of an atomic batch,
// it returns the offset of the batch's first message.
func lastWriteOffset(data []byte) (start int) {
	for offset := 0; len(data)-offset >= minRecordSize; {
		size := recordSize(data[offset:])
		if size < minRecordSize || size > len(data)-offset {
			break
		}

		record := data[offset : offset+size]
		if seq := recordSequence(record); batchStart(record, seq) == seq { // stands alone, or starts a batch
			start = offset
		}
		offset += size
	}

	return start
}
