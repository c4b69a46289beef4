// A tiny store with its adapter. Replace the bodies of the functions with calls of your store.
package main

import (
	"crypto/sha256"
	"fmt"
	"os"
)

const syncsDirectory = false // the bug

// The store keeps each value in a file of its own, so its commits are not atomic.
func open(settings Settings) (Store, error) {
	directory, err := os.Open(settings.Directory)
	pathOf := func(key []byte) string {
		return fmt.Sprintf("%s/%x", settings.Directory, sha256.Sum256(key))
	}
	return Store{
		Get: func(key []byte) ([]byte, bool, error) {
			value, err := os.ReadFile(pathOf(key))
			if os.IsNotExist(err) {
				return nil, false, nil
			}
			return value, true, err
		},
		Commit: func(changes []Change) error {
			for _, change := range changes {
				if err := apply(pathOf(change.Key), change); err != nil {
					return err
				}
			}
			if syncsDirectory {
				return directory.Sync()
			}
			return nil
		},
		Close:     directory.Close,
		NotAtomic: true,
	}, err
}

func apply(path string, change Change) error {
	if change.Delete {
		return os.RemoveAll(path)
	}
	file, err := os.Create(path + ".new")
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := file.Write(change.Value); err != nil {
		return err
	}
	if err := file.Sync(); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

func main() { Serve(open) }
