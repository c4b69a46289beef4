// The adapter of goleveldb.
package main

import (
	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/syndtr/goleveldb/leveldb/util"
)

func open(settings Settings) (Store, error) {
	options := opt.Options{WriteBuffer: settings.BufferBytes}
	db, err := leveldb.OpenFile(settings.Directory, &options)
	return Store{
		Get: func(key []byte) ([]byte, bool, error) {
			value, err := db.Get(key, nil)
			if err == leveldb.ErrNotFound {
				return nil, false, nil
			}
			return value, true, err
		},
		Commit: func(changes []Change) error {
			var batch leveldb.Batch
			for _, change := range changes {
				if change.Delete {
					batch.Delete(change.Key)
				} else {
					batch.Put(change.Key, change.Value)
				}
			}
			return db.Write(&batch, &opt.WriteOptions{Sync: true})
		},
		Compact: func() error { return db.CompactRange(util.Range{}) },
		Close:   db.Close,
	}, err
}

func main() { Serve(open) }
