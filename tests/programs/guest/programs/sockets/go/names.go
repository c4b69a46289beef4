// Resolves names, lists the interfaces, and connects to its own node by name.
package main

import (
	"fmt"
	"io"
	"log"
	"net"
)

func main() {
	for _, name := range []string{"n1", "unknown.invalid"} {
		addresses, err := net.LookupHost(name)
		fmt.Println(addresses, err == nil)
	}
	fmt.Println(net.InterfaceAddrs())

	listener, err := net.Listen("tcp", ":80")
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		if accepted, err := listener.Accept(); err == nil {
			fmt.Fprint(accepted, "hello from ", accepted.LocalAddr())
			accepted.Close()
		}
	}()
	connection, err := net.Dial("tcp", "n2:80")
	if err != nil {
		log.Fatal(err)
	}
	text, _ := io.ReadAll(connection)
	fmt.Println(string(text))
	fmt.Println(net.LookupAddr("fd00::a00:1")) // only the name server knows this
}
