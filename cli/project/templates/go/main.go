// A store on one node, which logs each change before it answers. Replace it with your own.
package main

import (
	"store/maelstrom"
	"store/wal"
)

func main() {
	node := maelstrom.Start()
	data := maelstrom.Map{}
	changes := wal.Open("/data/wal", func(change maelstrom.Body) { data.Apply(change) })

	for request := range node.Messages {
		if request.Body.Type != "read" {
			changes.Append(request.Body)
			changes.Sync() // BREAK ME: remove this line, and a power loss takes acknowledged writes.
		}
		node.Reply(request, data.Apply(request.Body))
	}
}
