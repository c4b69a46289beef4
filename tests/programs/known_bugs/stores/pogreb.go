// The adapter of Pogreb, which has no transactions.
package main

import (
	"sync"

	"github.com/akrylysov/pogreb"
	"github.com/akrylysov/pogreb/fs"
)

func open(settings Settings) (Store, error) {
	var options pogreb.Options
	if settings.Variant&1 != 0 {
		options.FileSystem = fs.OS
	}
	db, err := pogreb.Open(settings.Directory, &options)
	var compaction sync.Mutex
	return Store{
		Get: func(key []byte) ([]byte, bool, error) {
			value, err := db.Get(key)
			return value, value != nil, err
		},
		Commit: func(changes []Change) (err error) {
			for _, change := range changes {
				if change.Delete {
					err = db.Delete(change.Key)
				} else {
					err = db.Put(change.Key, change.Value)
				}
				if err != nil {
					return err
				}
			}
			return db.Sync()
		},
		Compact: func() error {
			compaction.Lock()
			defer compaction.Unlock()
			_, err := db.Compact()
			return err
		},
		Close:     db.Close,
		NotAtomic: true,
	}, err
}

func main() { Serve(open) }
