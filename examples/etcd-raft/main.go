// A replicated store on etcd's Raft library. The leader takes changes, and every node answers reads by ReadIndex.
package main

import (
	"encoding/json"
	"flag"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"store/maelstrom"
	"store/wal"
)

var earlyReply = flag.Bool("early-reply", false, "acknowledge a write before it is committed")

type record struct {
	State   raftpb.HardState
	Entries []raftpb.Entry
}

type store struct {
	node     *maelstrom.Node
	raft     *raft.RawNode
	storage  *raft.MemoryStorage
	log      wal.Log[record]
	data     maelstrom.Map
	applied  uint64           // The index of the last entry that data reflects.
	proposed map[string]bool  // The encoded changes whose clients wait for this node.
	reads    []raft.ReadState // The reads that the leader has confirmed.
}

func main() {
	flag.Parse()
	s := open(maelstrom.Start())
	for ticks := time.Tick(100 * time.Millisecond); ; {
		select {
		case <-ticks:
			s.raft.Tick()
		case message, ok := <-s.node.Messages:
			if !ok {
				return
			}
			s.receive(message)
		}
		// Messages that have arrived together share one sync.
		for len(s.node.Messages) > 0 {
			s.receive(<-s.node.Messages)
		}
		for s.raft.HasReady() {
			s.handle(s.raft.Ready())
		}
	}
}

func open(node *maelstrom.Node) *store {
	s := &store{node: node, storage: raft.NewMemoryStorage(), data: maelstrom.Map{}, proposed: map[string]bool{}}
	// The members never change, so each node begins with the same empty snapshot, which lists them.
	first := raftpb.SnapshotMetadata{Index: 1, Term: 1}
	for i := range node.IDs {
		first.ConfState.Voters = append(first.ConfState.Voters, uint64(i+1))
	}
	must(s.storage.ApplySnapshot(raftpb.Snapshot{Metadata: first}))
	must(s.storage.SetHardState(raftpb.HardState{Term: first.Term, Commit: first.Index}))
	s.log = wal.Open("/data/wal", s.remember)
	var err error
	s.raft, err = raft.NewRawNode(&raft.Config{
		ID:              uint64(slices.Index(node.IDs, node.ID) + 1),
		Storage:         s.storage,
		ElectionTick:    10,
		HeartbeatTick:   1,
		MaxSizePerMsg:   16 << 10,
		MaxInflightMsgs: 64,
		PreVote:         true,
		CheckQuorum:     true,
		// A network may duplicate a forwarded proposal, which would then be applied twice.
		DisableProposalForwarding: true,
	})
	must(err)
	return s
}

func (s *store) remember(r record) {
	must(s.storage.Append(r.Entries))
	if !raft.IsEmptyHardState(r.State) {
		must(s.storage.SetHardState(r.State))
	}
}

func (s *store) receive(message maelstrom.Message) {
	if message.Body.Payload != nil {
		var m raftpb.Message
		must(m.Unmarshal(message.Body.Payload))
		must(s.raft.Step(m))
		return
	}
	request, err := json.Marshal(message)
	must(err)
	switch isRead := message.Body.Type == "read"; {
	case isRead && s.raft.BasicStatus().Lead != raft.None:
		s.raft.ReadIndex(request)
	case !isRead && s.raft.Propose(request) == nil:
		if *earlyReply && message.Body.Type == "write" {
			// The mistake: a proposal that Raft has accepted can still be lost.
			s.node.Reply(message, maelstrom.Fields{"type": "write_ok"})
		} else {
			s.proposed[string(request)] = true
		}
	default:
		s.node.Reply(message, maelstrom.Error(maelstrom.TemporarilyUnavailable, "not the leader"))
	}
}

// handle syncs before it sends, because a vote or an acknowledgement must survive a power loss.
func (s *store) handle(ready raft.Ready) {
	if r := (record{ready.HardState, ready.Entries}); ready.MustSync {
		s.log.Append(r)
		s.log.Sync()
		s.remember(r)
	}
	if ready.SoftState != nil {
		role := "follower"
		if ready.RaftState == raft.StateLeader {
			role = "leader"
		}
		// This lets scenarios aim their faults at the leader.
		s.node.Send("faultline", maelstrom.Fields{"type": "report", "role": role, "epoch": s.raft.BasicStatus().Term})
	}
	for _, m := range ready.Messages {
		payload, err := m.Marshal()
		must(err)
		s.node.Send(s.node.IDs[m.To-1], maelstrom.Fields{"type": m.Type.String(), "payload": payload})
	}
	for _, entry := range ready.CommittedEntries {
		// The first entry of each leader is empty.
		if len(entry.Data) > 0 {
			s.apply(entry.Data, s.proposed[string(entry.Data)])
			delete(s.proposed, string(entry.Data))
		}
		s.applied = entry.Index
	}
	s.reads = append(s.reads, ready.ReadStates...)
	s.answerReads()
	s.raft.Advance(ready)
}

// answerReads must wait until this node has applied all that the leader had committed when it got the read.
func (s *store) answerReads() {
	for len(s.reads) > 0 && s.applied >= s.reads[0].Index {
		s.apply(s.reads[0].RequestCtx, true)
		s.reads = s.reads[1:]
	}
}

func (s *store) apply(encoded []byte, clientWaits bool) {
	var request maelstrom.Message
	must(json.Unmarshal(encoded, &request))
	if reply := s.data.Apply(request.Body); clientWaits {
		s.node.Reply(request, reply)
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
