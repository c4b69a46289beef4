// What the adapters of drivers for database/sql share.
package main

import (
	"context"
	"database/sql"
)

// sqlAdapter takes the driver's name, its data source, and its placeholder for a text.
func sqlAdapter(driver, source, placeholder string) Adapter {
	db, err := sql.Open(driver, source)
	must(err)
	return Adapter{
		Add: func(ctx context.Context, item string) error {
			_, err := db.ExecContext(ctx, "INSERT INTO items VALUES ("+placeholder+")", item)
			return err
		},
		Echo: func(ctx context.Context, text string) (reply string, err error) {
			err = db.QueryRowContext(ctx, "SELECT "+placeholder, text).Scan(&reply)
			return reply, err
		},
		Read: func(ctx context.Context) ([]string, error) {
			rows, err := db.QueryContext(ctx, "SELECT item FROM items")
			if err != nil {
				return nil, err
			}
			defer rows.Close()
			items := []string{}
			for rows.Next() {
				var item string
				must(rows.Scan(&item))
				items = append(items, item)
			}
			return items, rows.Err()
		},
	}
}
