// An ordinary HTTP server on one node, which logs each change before it answers. Replace it with your own.
package main

import (
	"flag"
	"io"
	"log"
	"net/http"
	"path/filepath"
	"sync"

	"store/wal"
)

type change struct {
	Key     string
	Value   string
	Deleted bool
}

type store struct {
	mutex   sync.Mutex
	data    map[string]string
	changes wal.Log[change]
}

func main() {
	address := flag.String("listen", "localhost:8080", "the address for clients")
	folder := flag.String("dir", ".", "the folder for the log")
	flag.Parse()

	s := &store{data: map[string]string{}}
	s.changes = wal.Open(filepath.Join(*folder, "wal"), s.apply)
	log.Printf("recovered %d keys", len(s.data))
	http.Handle("/keys/", http.StripPrefix("/keys/", s))
	log.Fatal(http.ListenAndServe(*address, nil))
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	key := r.URL.Path
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	switch r.Method {
	case http.MethodGet:
		if value, found := s.get(key); found {
			io.WriteString(w, value)
		} else {
			http.Error(w, "no such key", http.StatusNotFound)
		}
	case http.MethodPut:
		s.commit(change{Key: key, Value: string(body)})
	case http.MethodDelete:
		s.commit(change{Key: key, Deleted: true})
	default:
		http.Error(w, "use GET, PUT or DELETE", http.StatusMethodNotAllowed)
	}
}

func (s *store) get(key string) (string, bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	value, found := s.data[key]
	return value, found
}

func (s *store) commit(c change) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	// The log panics at a disk error. net/http would recover from that, and the next change would follow a torn one.
	defer func() {
		if err := recover(); err != nil {
			log.Fatal(err)
		}
	}()
	s.changes.Append(c)
	s.changes.Sync() // BREAK ME: remove this line, and a power loss takes acknowledged writes.
	s.apply(c)
}

func (s *store) apply(c change) {
	if c.Deleted {
		delete(s.data, c.Key)
	} else {
		s.data[c.Key] = c.Value
	}
}
