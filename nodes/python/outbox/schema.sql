CREATE TABLE orders (id serial PRIMARY KEY, item text NOT NULL);
CREATE TABLE outbox (order_id int PRIMARY KEY);
CREATE TABLE shipments (order_id int PRIMARY KEY);
