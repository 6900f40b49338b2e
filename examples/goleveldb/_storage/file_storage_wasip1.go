// goleveldb has a file like this for each operating system, but none for WASI, which has no file locks.

package storage

import (
	"errors"
	"os"
)

type absentLock struct{}

func (absentLock) release() error { return nil }

func newFileLock(path string, readOnly bool) (fileLock, error) { return absentLock{}, nil }

var rename = os.Rename

func syncDir(path string) error {
	folder, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}
