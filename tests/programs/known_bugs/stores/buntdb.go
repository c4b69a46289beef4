// The adapter of BuntDB.
package main

import "github.com/tidwall/buntdb"

func except(err, harmless error) error {
	if err == harmless {
		return nil
	}
	return err
}

func open(settings Settings) (Store, error) {
	db, err := buntdb.Open(settings.Directory + "/db")
	if err == nil {
		err = db.SetConfig(buntdb.Config{SyncPolicy: buntdb.Always,
			AutoShrinkPercentage: 100, AutoShrinkMinSize: settings.BufferBytes})
	}
	return Store{
		Get: func(key []byte) ([]byte, bool, error) {
			var value string
			err := db.View(func(tx *buntdb.Tx) (err error) {
				value, err = tx.Get(string(key))
				return err
			})
			return []byte(value), err == nil, except(err, buntdb.ErrNotFound)
		},
		Commit: func(changes []Change) error {
			return db.Update(func(tx *buntdb.Tx) (err error) {
				for _, change := range changes {
					if change.Delete {
						_, err = tx.Delete(string(change.Key))
					} else {
						_, _, err = tx.Set(string(change.Key), string(change.Value), nil)
					}
					if except(err, buntdb.ErrNotFound) != nil {
						return err
					}
				}
				return nil
			})
		},
		Compact: func() error { return except(db.Shrink(), buntdb.ErrShrinkInProcess) },
		Close:   db.Close,
	}, err
}

func main() { Serve(open) }
