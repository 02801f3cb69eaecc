// Locks as symbolic links in a folder. A link points to the name of its owner.
//
//	go build lock.go && tribunal run --workload lock -- ./lock FOLDER
package main

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strconv"
)

type request struct {
	F       string
	Key     string
	Process int
}

func apply(r request) (bool, error) {
	link, owner := filepath.Join(os.Args[1], r.Key), strconv.Itoa(r.Process)
	if r.F == "acquire" {
		err := os.Symlink(owner, link)
		if errors.Is(err, os.ErrExist) {
			return false, nil
		}
		return true, err
	}

	holder, err := os.Readlink(link)
	if err != nil || holder != owner {
		return false, err
	}
	return true, os.Remove(link)
}

func main() {
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for r := (request{}); in.Decode(&r) == nil; {
		if ok, err := apply(r); err != nil {
			out.Encode(map[string]any{"outcome": "info", "error": err.Error()})
		} else {
			out.Encode(map[string]any{"outcome": "ok", "ok": ok})
		}
	}
}
