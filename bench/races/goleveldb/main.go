// Serves goleveldb over HTTP, with memtables so small that it flushes after about a dozen writes.
package main

import (
	"errors"
	"io"
	"log"
	"net/http"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
)

func main() {
	db, err := leveldb.OpenFile("/data", &opt.Options{WriteBuffer: 4096})
	if err != nil {
		log.Fatal(err)
	}
	log.Fatal(http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		value, err := carryOut(db, r)
		switch {
		case errors.Is(err, leveldb.ErrNotFound):
			w.WriteHeader(http.StatusNotFound)
		case err != nil:
			http.Error(w, err.Error(), http.StatusInternalServerError)
		default:
			w.Write(value)
		}
	})))
}

func carryOut(db *leveldb.DB, r *http.Request) ([]byte, error) {
	key := []byte(r.URL.Path)
	if r.Method == http.MethodGet {
		return db.Get(key, nil)
	}
	value, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	return nil, db.Put(key, value, &opt.WriteOptions{Sync: true})
}
