// Package wal is a write-ahead log. It panics at any error, because what the file holds is then unknown.
package wal

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
)

type Log[Record any] struct{ file *os.File }

// Open passes each whole record to replay, and replaces the log by a copy of those records.
func Open[Record any](path string, replay func(Record)) Log[Record] {
	content, err := os.ReadFile(path)
	if !os.IsNotExist(err) {
		must(err)
	}
	whole := 0
	for _, line := range bytes.SplitAfter(content, []byte("\n")) {
		text, _, _ := bytes.Cut(line, []byte("\t"))
		if !bytes.Equal(line, addChecksum(text)) {
			break
		}
		var record Record
		must(json.Unmarshal(text, &record))
		replay(record)
		whole += len(line)
	}
	// After a failed sync, the replayed records may be only in the page cache, and no later sync would write them.
	file, err := os.Create(path + ".new")
	must(err)
	_, err = file.Write(content[:whole])
	must(err)
	must(file.Sync())
	must(os.Rename(file.Name(), path))
	// A new file survives a power loss only if its folder is synced too.
	folder, err := os.Open(filepath.Dir(path))
	must(err)
	defer folder.Close()
	must(folder.Sync())
	return Log[Record]{file}
}

func (l Log[Record]) Append(record Record) {
	text, err := json.Marshal(record)
	must(err)
	_, err = l.file.Write(addChecksum(text))
	must(err)
}

func (l Log[Record]) Sync() { must(l.file.Sync()) }

func addChecksum(text []byte) []byte {
	return fmt.Appendf(nil, "%s\t%08x\n", text, crc32.ChecksumIEEE(text))
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
