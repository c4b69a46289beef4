// The driver lib/pq.
package main

import _ "github.com/lib/pq"

func connect() Adapter {
	source := "host=postgres user=postgres sslmode=disable connect_timeout=2"
	return sqlAdapter("postgres", source, "$1::text")
}
