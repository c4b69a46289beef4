CREATE TABLE items (item varchar(100) NOT NULL);
