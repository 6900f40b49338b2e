package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand"
	"net"
	"net/http"
	"net/rpc"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

func listen() net.Listener {
	return must(net.Listen("tcp", "127.0.0.1:0"))
}

func pair() (client, server *net.TCPConn) {
	listener := listen()
	defer listener.Close()
	client = must(net.Dial("tcp", listener.Addr().String())).(*net.TCPConn)
	return client, must(listener.Accept()).(*net.TCPConn)
}

func readByte(connection net.Conn) error {
	return failure(connection.Read(make([]byte, 1)))
}

func listeners() {
	listener := listen()
	address := listener.Addr().String()
	_, port, _ := net.SplitHostPort(address)
	say("port taken", errors.Is(failure(net.Listen("tcp", address)), syscall.EADDRINUSE))
	second := must(net.Listen("tcp", "127.0.0.2:"+port))
	must(net.Dial("tcp", second.Addr().String()))
	say("second address", must(second.Accept()).LocalAddr().(*net.TCPAddr).IP)
	second.Close()
	say("second address closed", failure(net.Dial("tcp", second.Addr().String())))
	client := must(net.Dial("tcp4", "localhost:"+port))
	server := must(listener.Accept())
	say("addresses", client.RemoteAddr().String() == address, client.LocalAddr().String() == server.RemoteAddr().String())
	waiting := must(net.Dial("tcp", address))
	listener.Close()
	say("never accepted", readByte(waiting))
	say("accept after close", failure(listener.Accept()))
	say("dial after close", failure(net.Dial("tcp", address)))
	say("listen again", failure(net.Listen("tcp", address)))
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	say("cancelled dial", failure(new(net.Dialer).DialContext(ctx, "tcp", address)))
}

func endings() {
	client, server := pair()
	say("options", client.SetNoDelay(false), client.SetKeepAlivePeriod(time.Second), client.SetReadBuffer(1<<16))
	io.WriteString(client, "question")
	client.CloseWrite()
	say("write after half-close", failure(io.WriteString(client, "more")))
	say("up to half-close", string(must(io.ReadAll(server))))
	io.WriteString(server, "answer")
	server.Close()
	say("after half-close", string(must(io.ReadAll(client))))
	say("own close", readByte(server), server.Close())

	client, server = pair()
	server.Close()
	say("closed peer", readByte(client), failure(io.WriteString(client, "first")))
	var err error
	for err == nil {
		time.Sleep(time.Millisecond)
		_, err = io.WriteString(client, "again")
	}
	say("later write", err)

	client, server = pair()
	io.WriteString(client, "ab")
	readByte(server)
	server.Close()
	say("unread data", readByte(client), readByte(client), failure(io.WriteString(client, "c")))

	client, server = pair()
	server.SetLinger(0)
	server.Close()
	say("no lingering", readByte(client))

	client, server = pair()
	client.CloseRead()
	say("closed for reading", readByte(client))
	time.AfterFunc(time.Millisecond, func() { server.Close() })
	say("closed while reading", readByte(server))
	client.Close()
}

func deadlines() {
	client, server := pair()
	client.SetReadDeadline(time.Now().Add(5 * time.Millisecond))
	say("read deadline", readByte(client))
	client.SetReadDeadline(time.Time{})
	io.WriteString(server, "x")
	say("deadline removed", readByte(client))
	listener := listen().(*net.TCPListener)
	listener.SetDeadline(time.Now().Add(5 * time.Millisecond))
	say("accept deadline", failure(listener.Accept()))
}

func backpressure() {
	client, server := pair()
	data := make([]byte, 1<<20+1)
	rand.Read(data)
	data = bytes.Repeat(data, 24)
	client.SetWriteDeadline(time.Now().Add(200 * time.Millisecond))
	sent, err := client.Write(data)
	say("nobody reads", sent < len(data), err)
	client.SetWriteDeadline(time.Time{})
	go func() {
		must(client.Write(data[sent:]))
		client.Close()
	}()
	received := make([]byte, len(data))
	must(io.ReadFull(server, received))
	say("all arrives", bytes.Equal(received, data), readByte(server))

	blocked, leaving := pair()
	go func() {
		readByte(leaving)
		time.Sleep(10 * time.Millisecond)
		leaving.Close()
	}()
	say("reset ends a blocked write", failure(blocked.Write(data)) != nil)
}

// Go's poller for WASI begins with room for 128 descriptors.
func crowd() {
	var clients, servers [300]*net.TCPConn
	for index := range clients {
		clients[index], servers[index] = pair()
		go io.Copy(servers[index], servers[index])
	}
	var echoes atomic.Int32
	together(len(clients), func(index int) {
		io.WriteString(clients[index], "x")
		if readByte(clients[index]) == nil {
			echoes.Add(1)
		}
		clients[index].Close()
		servers[index].Close()
	})
	say("echoes", echoes.Load())
}

type Words struct{}

func (Words) Shout(word string, reply *string) error {
	*reply = strings.ToUpper(word)
	return nil
}

func protocols() {
	listener := listen()
	address := listener.Addr().String()
	left := make(chan error)
	http.HandleFunc("/echo", func(w http.ResponseWriter, r *http.Request) { w.Write(must(io.ReadAll(r.Body))) })
	http.HandleFunc("/watch", func(w http.ResponseWriter, r *http.Request) {
		w.(http.Flusher).Flush()
		<-r.Context().Done()
		left <- r.Context().Err()
	})
	rpc.Register(Words{})
	rpc.HandleHTTP()
	var server http.Server
	go server.Serve(listener)
	for _, length := range []int{5, 300_000} {
		reply := must(http.Post("http://"+address+"/echo", "text/plain", bytes.NewReader(make([]byte, length))))
		say("http", reply.Status, len(must(io.ReadAll(reply.Body))))
	}
	must(http.Get("http://" + address + "/watch")).Body.Close()
	say("client left", <-left)
	var word string
	err := must(rpc.DialHTTP("tcp", address)).Call("Words.Shout", "hello", &word)
	say("rpc", word, err)
	say("shutdown", server.Shutdown(context.Background()))
}
