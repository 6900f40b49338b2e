// Prints what Go's library makes of system calls. That must be the same in the simulator and on real files.
package main

import (
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"time"
)

func show(results ...any) { fmt.Fprintln(os.Stderr, results...) }

func main() {
	show(os.Args[1:], os.Getenv("GREETING"))
	show(rand.Read(make([]byte, 100)))
	start := time.Now()
	select {
	case <-time.After(time.Hour):
	case <-time.After(20 * time.Millisecond):
		show(time.Since(start) >= 20*time.Millisecond)
	}
	show(os.MkdirAll("/data/db/tables", 0o755), os.WriteFile("db/log", []byte("one"), 0o644))
	log, err := os.OpenFile("/data/db/log", os.O_RDWR|os.O_APPEND, 0)
	// With node:wasi, a file that Go has opened with O_APPEND is overwritten from its start. calls.c tests appending.
	show(log.Seek(0, io.SeekEnd))
	show(log.WriteString("two"))
	show(log.Seek(-4, io.SeekCurrent))
	show(err, log.Truncate(8), log.Sync(), os.Rename("/data/db/log", "/data/db/old"), os.Remove("/data/db/old"))
	show(io.ReadAll(log))
	show(os.ReadFile("/data/db/log"))
	folder, err := os.Open("/data/db")
	show(err, folder.Sync(), os.Remove("/data/db"))
	// So many entries do not fit into one buffer.
	for number := 0; number < 150; number++ {
		show(os.WriteFile(fmt.Sprintf("/data/db/%060d", number), nil, 0o644))
	}
	entries, err := os.ReadDir("/data/db")
	for _, entry := range entries {
		show(entry.Name(), entry.IsDir())
	}
	show(err, os.RemoveAll("/data/db"))
	show(os.ReadDir("/data"))
	show("done")
}
