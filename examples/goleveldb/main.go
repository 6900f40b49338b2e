// A store on goleveldb. The first node writes. On a shared disk, the others open its files anew for each read.
package main

import (
	"encoding/binary"
	"flag"
	"log"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"

	"store/maelstrom"
)

func main() {
	var options opt.Options
	flag.IntVar(&options.WriteBuffer, "memtable-bytes", opt.DefaultWriteBuffer, "the size of a full memtable")
	flag.IntVar(&options.CompactionL0Trigger, "level0-tables", opt.DefaultCompactionL0Trigger, "when to compact")
	flag.Parse()
	node := maelstrom.Start()

	answer := answerAsReplica
	if node.ID == node.IDs[0] {
		db, err := leveldb.OpenFile("/data", &options)
		if err != nil {
			panic(err)
		}
		answer = func(request maelstrom.Body) maelstrom.Fields { return apply(db, request) }
	}
	for request := range node.Messages {
		node.Reply(request, answer(request.Body))
	}
}

func answerAsReplica(request maelstrom.Body) maelstrom.Fields {
	if request.Type != "read" {
		return maelstrom.Error(maelstrom.TemporarilyUnavailable, "not the primary")
	}
	db, err := leveldb.OpenFile("/data", &opt.Options{ReadOnly: true})
	if err != nil {
		return abort(err)
	}
	defer db.Close()
	return apply(db, request)
}

// apply loads the key, carries out the request, and saves the key if that has changed it.
func apply(db *leveldb.DB, request maelstrom.Body) maelstrom.Fields {
	key, data := binary.AppendVarint(nil, request.Key), maelstrom.Map{}
	if value, err := db.Get(key, nil); err == nil {
		data[request.Key], _ = binary.Varint(value)
	} else if err != leveldb.ErrNotFound {
		return abort(err)
	}
	reply := data.Apply(request)
	if request.Type != "read" && reply["type"] != "error" {
		if err := db.Put(key, binary.AppendVarint(nil, data[request.Key]), &opt.WriteOptions{Sync: true}); err != nil {
			panic(err)
		}
	}
	return reply
}

func abort(err error) maelstrom.Fields {
	log.Print(err)
	return maelstrom.Error(maelstrom.Abort, err.Error())
}
