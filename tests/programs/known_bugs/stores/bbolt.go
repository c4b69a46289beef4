// The adapter of bbolt.
package main

import (
	"bytes"

	bolt "go.etcd.io/bbolt"
)

var bucketName = []byte("values")

func open(settings Settings) (Store, error) {
	options := bolt.Options{NoFreelistSync: settings.Variant&1 != 0}
	if settings.Variant&2 != 0 {
		options.FreelistType = bolt.FreelistMapType
	}
	db, err := bolt.Open(settings.Directory+"/db", 0o600, &options)
	return Store{
		Get: func(key []byte) (value []byte, found bool, err error) {
			err = db.View(func(tx *bolt.Tx) error {
				if bucket := tx.Bucket(bucketName); bucket != nil {
					value = bytes.Clone(bucket.Get(key))
				}
				return nil
			})
			return value, value != nil, err
		},
		Commit: func(changes []Change) error {
			return db.Update(func(tx *bolt.Tx) error {
				bucket, err := tx.CreateBucketIfNotExists(bucketName)
				for i := 0; i < len(changes) && err == nil; i++ {
					if changes[i].Delete {
						err = bucket.Delete(changes[i].Key)
					} else {
						err = bucket.Put(changes[i].Key, changes[i].Value)
					}
				}
				return err
			})
		},
		// bbolt has no compaction in place, so its check of consistency takes that turn.
		Compact: func() error {
			return db.Update(func(tx *bolt.Tx) (last error) {
				for last = range tx.Check() {
				}
				return last
			})
		},
		Close: db.Close,
	}, err
}

func main() { Serve(open) }
