// A store that knows delete, scan and txn. It is correct unless its argument names a mistake.
package main

import (
	"encoding/json"
	"os"
	"sort"

	"store/maelstrom"
	"store/wal"
)

type request struct {
	Type, Key, Value, From string
	MsgID                  int64 `json:"msg_id"`
	Limit                  int
	Txn                    [][3]any
}

var (
	mistake   = os.Args[1]
	registers = map[string]string{}
	lists     = map[any][]any{}
)

func main() {
	log := wal.Open("/data/wal", func(change request) {
		if change.Type != "delete" || mistake != "forgets-deletes" {
			apply(change)
		}
	})
	for input := json.NewDecoder(os.Stdin); ; {
		var message struct {
			Src  string
			Body request
		}
		if err := input.Decode(&message); err != nil {
			panic(err)
		}
		for _, record := range recordsOf(message.Body) {
			log.Append(record)
			log.Sync()
		}
		reply := apply(message.Body)
		reply["in_reply_to"] = message.Body.MsgID
		(&maelstrom.Node{ID: "n0"}).Send(message.Src, reply)
	}
}

func recordsOf(body request) (records []request) {
	switch {
	case body.Type == "txn" && mistake == "splits-batches":
		for at := range body.Txn {
			records = append(records, request{Type: "txn", Txn: body.Txn[at : at+1]})
		}
	case body.Type == "txn" && mistake == "logs-first-step":
		records = append(records, request{Type: "txn", Txn: body.Txn[:1]})
	case body.Type == "txn" || body.Type == "write" || body.Type == "delete":
		records = append(records, body)
	}
	return records
}

func apply(body request) maelstrom.Fields {
	reply := maelstrom.Fields{"type": body.Type + "_ok"}
	switch body.Type {
	case "read":
		if value, exists := registers[body.Key]; exists {
			reply["value"] = value
		}
	case "write":
		registers[body.Key] = body.Value
	case "delete":
		delete(registers, body.Key)
	case "scan":
		if mistake == "scan-fails" {
			return maelstrom.Error(13, "the index is closed")
		}
		reply["pairs"] = scan(body.From, body.Limit)
	case "txn":
		for at, step := range body.Txn {
			if step[0] == "r" {
				body.Txn[at][2] = lists[step[1]]
			} else {
				lists[step[1]] = append(lists[step[1]], step[2])
			}
		}
		reply["txn"] = body.Txn
	}
	return reply
}

func scan(from string, limit int) (pairs [][2]string) {
	for key, value := range registers {
		if key > from || key == from && mistake != "scan-misses" {
			pairs = append(pairs, [2]string{key, value})
		}
	}
	switch mistake {
	case "scan-invents":
		pairs = append(pairs, [2]string{"z", pairs[0][1]})
	case "scan-panics":
		return pairs[:limit]
	}
	sort.Slice(pairs, func(a, b int) bool { return pairs[a][0] < pairs[b][0] })
	return pairs[:min(limit, len(pairs))]
}
