// Connects to one node, and performs single operations. Seedbed's kit does the rest.
package main

import (
	"bufio"
	"fmt"
	"net"
	"strings"
)

func connect(address string) (Adapter, error) {
	peer, err := net.Dial("tcp4", address+":7000")
	if err != nil {
		return Adapter{}, err
	}
	replies := bufio.NewReader(peer)
	ask := func(words ...any) (string, error) {
		if _, err := fmt.Fprintln(peer, words...); err != nil {
			return "", err
		}
		reply, err := replies.ReadString('\n')
		return strings.TrimSpace(reply), err
	}
	return Adapter{
		Read: func(key string) (Answer, error) {
			reply, err := ask("get", key)
			if reply == "none" {
				return Missing, err
			}
			return Value(strings.TrimPrefix(reply, "value ")), err
		},
		Write: func(key, value string) (Answer, error) {
			_, err := ask("put", key, value)
			return OK, err // an error makes the outcome unknown, whatever the answer
		},
		Close: peer.Close,
	}, nil
}

func main() { Serve(connect) }
