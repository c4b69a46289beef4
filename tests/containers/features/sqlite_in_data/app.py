import sqlite3
import time

db = sqlite3.connect("/data/db/shop.sqlite")
db.execute("CREATE TABLE IF NOT EXISTS t (a)")
print("works", flush=True)
time.sleep(100000)
