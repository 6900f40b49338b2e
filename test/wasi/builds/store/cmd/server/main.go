// A server that uses every library for which `faultline build` has platform files. It keeps each value in three engines.
package main

import (
	"bufio"
	"fmt"
	"net"
	"strings"

	"github.com/boltdb/bolt"
	"github.com/sirupsen/logrus"
	"github.com/syndtr/goleveldb/leveldb"
	"go.etcd.io/bbolt"
)

var bucket = []byte("values")

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		logrus.Fatal(err)
	}
}

func main() {
	level := must(leveldb.OpenFile("/data/level", nil))
	older := must(bolt.Open("/data/bolt", 0o600, nil))
	newer := must(bbolt.Open("/data/bbolt", 0o600, nil))
	if _, err := leveldb.OpenFile("/data/level", nil); err == nil {
		logrus.Fatal("goleveldb has not locked its folder")
	}
	listener := must(net.Listen("tcp", ":8000"))
	for {
		// A request is KEY or KEY=VALUE, and the answer is the key's value.
		client := must(listener.Accept())
		line, _ := bufio.NewReader(client).ReadString('\n')
		name, value, isWrite := strings.Cut(strings.TrimSpace(line), "=")
		key := []byte("/" + name)
		first, second := must(older.Begin(true)), must(newer.Begin(true))
		inFirst, inSecond := must(first.CreateBucketIfNotExists(bucket)), must(second.CreateBucketIfNotExists(bucket))
		if isWrite {
			check(level.Put(key, []byte(value), nil))
			check(inFirst.Put(key, []byte(value)))
			check(inSecond.Put(key, []byte(value)))
		}
		found, _ := level.Get(key, nil)
		if string(inFirst.Get(key)) != string(found) || string(inSecond.Get(key)) != string(found) {
			logrus.Fatal("the engines disagree about ", name)
		}
		check(first.Commit())
		check(second.Commit())
		fmt.Fprintf(client, "%s\n", found)
		client.Close()
	}
}
