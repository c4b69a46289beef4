// The driver go-sql-driver/mysql.
package main

import _ "github.com/go-sql-driver/mysql"

func connect() Adapter {
	return sqlAdapter("mysql", "root@tcp(mariadb:3306)/app?timeout=1s&readTimeout=1s", "?")
}
