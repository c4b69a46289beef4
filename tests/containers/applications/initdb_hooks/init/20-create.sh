#!/bin/sh
echo "$DB_NAME $ENCODING" | tee "/var/lib/db/$DB_NAME"
