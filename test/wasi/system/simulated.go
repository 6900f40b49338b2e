package main

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"
)

// An argument chooses one of these. They never run natively, because they use other addresses than loopback.
var simulatedParts = map[string]func(){
	"cluster":    cluster,
	"interleave": interleave,
	"writable": func() {
		syscall.Mmap(int(create("file").Fd()), 0, 1, syscall.PROT_WRITE, syscall.MAP_SHARED)
	},
	"long": func() {
		must(mapFile(create("file"), 0, 10<<30))
		create("file").WriteAt([]byte("x"), 64<<20)
	},
}

// Two machines share a disk. Only the second prints.
func cluster() {
	file := create("shared")
	if must(os.Hostname()) == "n0" {
		hidden := must(net.Listen("tcp", "127.0.0.1:81"))
		defer hidden.Close()
		tryLock(file, syscall.LOCK_SH)
		peer := must(must(net.Listen("tcp", ":80")).Accept())
		io.ReadAll(peer)
		tryLock(file, syscall.LOCK_EX)
		file.WriteString("n0")
		os.WriteFile("pid", []byte(fmt.Sprint(os.Getpid())), 0o600)
		fmt.Fprint(peer, peer.RemoteAddr().(*net.TCPAddr).IP)
		peer.Close()
		time.Sleep(100 * time.Millisecond)
		tryLock(file, syscall.LOCK_UN)
		time.Sleep(time.Hour)
	}
	time.Sleep(time.Second)
	say("names", must(net.LookupHost("n0")), must(net.InterfaceAddrs()), failure(net.LookupHost("n3.invalid")))
	say("loopback of another machine", failure(net.Dial("tcp", "n0:81")))
	say("address of another machine", failure(net.Listen("tcp", "n0:82")))
	say("udp", failure(net.ListenPacket("udp", "127.0.0.1:0")))
	say("locks", tryLock(file, syscall.LOCK_SH), tryLock(file, syscall.LOCK_EX))
	data := must(mapFile(create("shared"), 0, 2))
	peer := must(net.Dial("tcp", "n0:80")).(*net.TCPConn)
	peer.CloseWrite()
	say("seen as", string(must(io.ReadAll(peer))))
	say("waited", syscall.Flock(int(file.Fd()), syscall.LOCK_EX), string(data))
	say("same process id", string(must(os.ReadFile("pid"))) == fmt.Sprint(os.Getpid()))
}

func interleave() {
	input := bufio.NewScanner(os.Stdin)
	say("input", input.Scan() && strings.Contains(input.Text(), "init"))
	// No further line arrives, which must stop only this goroutine.
	go input.Scan()
	var mutex sync.Mutex
	file := create("file")
	say("race at a disk call", losesUpdate(func() { file.Sync() }))
	say("race at a lock", losesUpdate(func() { mutex.Lock(); mutex.Unlock() }))
	say("race at neither", losesUpdate(func() {}))
}

func losesUpdate(between func()) bool {
	count := 0
	together(2, func(int) {
		for range 1000 {
			time.Sleep(2 * time.Millisecond)
			seen := count
			between()
			count = seen + 1
		}
	})
	return count < 2000
}
