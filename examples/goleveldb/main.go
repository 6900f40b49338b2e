// A store on goleveldb. The first node writes. On a shared disk, the others open its files anew for each read.
package main

import (
	"encoding/json"
	"flag"
	"io"
	"os"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"

	"store/maelstrom"
)

// Request has the fields of all requests. Unlike in maelstrom.Body, keys and values may be integers or strings.
type Request struct {
	Type                 string
	MsgID                int64    `json:"msg_id"`
	NodeIDs              []string `json:"node_ids"`
	Key, Value, From, To any
	Limit                int
	Txn                  [][3]any
}

func main() {
	var options opt.Options
	flag.IntVar(&options.WriteBuffer, "memtable-bytes", opt.DefaultWriteBuffer, "the size of a full memtable")
	flag.IntVar(&options.CompactionL0Trigger, "level0-tables", opt.DefaultCompactionL0Trigger, "when to compact")
	flag.Parse()

	var db *leveldb.DB
	for input := json.NewDecoder(os.Stdin); ; {
		var message struct {
			Src, Dest string
			Body      Request
		}
		err := input.Decode(&message)
		if err == io.EOF {
			return
		}
		must(err)
		request := message.Body
		reply := maelstrom.Fields{"type": "init_ok"}
		if request.Type != "init" {
			if reply, err = answer(db, request); err != nil {
				reply = maelstrom.Error(maelstrom.Abort, err.Error())
			}
		} else if message.Dest == request.NodeIDs[0] {
			db, err = leveldb.OpenFile("/data", &options)
			must(err)
		}
		reply["in_reply_to"] = request.MsgID
		node := maelstrom.Node{ID: message.Dest}
		node.Send(message.Src, reply)
	}
}

// answer carries out a request. A replica has no db of its own.
func answer(db *leveldb.DB, request Request) (maelstrom.Fields, error) {
	if db != nil {
		return apply(db, request)
	}
	if request.Type != "read" {
		return maelstrom.Error(maelstrom.TemporarilyUnavailable, "not the primary"), nil
	}
	db, err := leveldb.OpenFile("/data", &opt.Options{ReadOnly: true})
	if err != nil {
		return nil, err
	}
	defer db.Close()
	return apply(db, request)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
