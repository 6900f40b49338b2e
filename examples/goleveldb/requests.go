package main

import (
	"encoding/json"
	"fmt"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/syndtr/goleveldb/leveldb/util"

	"store/maelstrom"
)

// Each stored key begins with its kind. Lists sort first, so that no scan reaches them.
func listKey(key any) []byte     { return fmt.Append(nil, "l", key) }
func registerKey(key any) []byte { return fmt.Append(nil, "r", key) }

// apply writes all changes of a request as one batch. If it returns an error, it has changed nothing.
func apply(db *leveldb.DB, request Request) (reply maelstrom.Fields, err error) {
	reply = maelstrom.Fields{"type": request.Type + "_ok"}
	key := registerKey(request.Key)
	var batch leveldb.Batch
	switch request.Type {
	case "write":
		put(&batch, key, request.Value)
	case "delete":
		batch.Delete(key)
	case "scan":
		reply["pairs"], err = scan(db, request.From, request.Limit)
	case "txn":
		reply["txn"], err = transact(db, &batch, request.Txn)
	case "read", "cas":
		var value any
		switch err = load(db, key, &value); {
		case value == nil:
			reply = maelstrom.Error(maelstrom.KeyDoesNotExist, "no such key")
		case request.Type == "read":
			reply["value"] = value
		case value != request.From:
			reply = maelstrom.Error(maelstrom.PreconditionFailed, "the key has another value")
		default:
			put(&batch, key, request.To)
		}
	}
	if err == nil && batch.Len() > 0 {
		// After a failed write, only a recovery can tell what the journal holds.
		must(db.Write(&batch, &opt.WriteOptions{Sync: true}))
	}
	return reply, err
}

func scan(db *leveldb.DB, from any, limit int) (pairs [][2]any, err error) {
	entries := db.NewIterator(&util.Range{Start: registerKey(from)}, nil)
	defer entries.Release()
	for len(pairs) < limit && entries.Next() {
		var value any
		must(json.Unmarshal(entries.Value(), &value))
		pairs = append(pairs, [2]any{string(entries.Key()[1:]), value})
	}
	return pairs, entries.Error()
}

// transact fills in the steps ["r", key, null], and adds the steps ["append", key, number] to the batch.
func transact(db *leveldb.DB, batch *leveldb.Batch, steps [][3]any) ([][3]any, error) {
	changed := map[any][]any{}
	for at, step := range steps {
		key := step[1]
		list, isChanged := changed[key]
		if !isChanged {
			if err := load(db, listKey(key), &list); err != nil {
				return nil, err
			}
		}
		if step[0] == "r" {
			steps[at][2] = list
		} else {
			changed[key] = append(list, step[2])
			put(batch, listKey(key), changed[key])
		}
	}
	return steps, nil
}

// load leaves the value as it is if the key has none.
func load(db *leveldb.DB, key []byte, value any) error {
	text, err := db.Get(key, nil)
	if err == leveldb.ErrNotFound {
		return nil
	} else if err != nil {
		return err
	}
	return json.Unmarshal(text, value)
}

func put(batch *leveldb.Batch, key []byte, value any) {
	text, err := json.Marshal(value)
	must(err)
	batch.Put(key, text)
}
