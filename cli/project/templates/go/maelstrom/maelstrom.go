// Package maelstrom speaks Maelstrom's protocol lin-kv: one JSON message per line of standard input and output.
package maelstrom

import (
	"encoding/json"
	"io"
	"os"
)

// Each of these error codes promises that the operation had no effect.
const (
	TemporarilyUnavailable = 11
	Abort                  = 14
	KeyDoesNotExist        = 20
	PreconditionFailed     = 22
)

type Message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

// Body has the fields of all messages that a node receives. Add those of your own messages.
type Body struct {
	Type                 string
	MsgID                int64    `json:"msg_id"`
	NodeIDs              []string `json:"node_ids,omitempty"`
	Key, Value, From, To int64    `json:",omitempty"`
	Payload              []byte   `json:",omitempty"`
}

// Fields is the body of a message to send.
type Fields map[string]any

type Node struct {
	ID       string
	IDs      []string // All nodes, in the same order on each of them.
	Messages <-chan Message
}

// Start answers the message init, which comes first after each start of the program.
func Start() *Node {
	messages := make(chan Message, 256)
	go func() {
		for input := json.NewDecoder(os.Stdin); ; {
			var message Message
			if err := input.Decode(&message); err == io.EOF {
				close(messages)
				return
			} else if err != nil {
				panic(err)
			}
			messages <- message
		}
	}()
	first := <-messages
	node := &Node{ID: first.Dest, IDs: first.Body.NodeIDs, Messages: messages}
	node.Reply(first, Fields{"type": "init_ok"})
	return node
}

func (n *Node) Send(dest string, body Fields) {
	if err := json.NewEncoder(os.Stdout).Encode(Fields{"src": n.ID, "dest": dest, "body": body}); err != nil {
		panic(err)
	}
}

func (n *Node) Reply(request Message, body Fields) {
	body["in_reply_to"] = request.Body.MsgID
	n.Send(request.Src, body)
}

func Error(code int, text string) Fields {
	return Fields{"type": "error", "code": code, "text": text}
}

// Map is the state machine of lin-kv.
type Map map[int64]int64

// Apply carries out a read, a write or a cas, and returns the reply.
func (m Map) Apply(request Body) Fields {
	value, exists := m[request.Key]
	switch {
	case request.Type == "write":
		m[request.Key] = request.Value
		return Fields{"type": "write_ok"}
	case !exists:
		return Error(KeyDoesNotExist, "no such key")
	case request.Type == "read":
		return Fields{"type": "read_ok", "value": value}
	case value != request.From:
		return Error(PreconditionFailed, "the key has another value")
	default:
		m[request.Key] = request.To
		return Fields{"type": "cas_ok"}
	}
}
