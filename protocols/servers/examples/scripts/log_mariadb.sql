-- Creates the log of changes. An entry is a row that has come, or a minus sign and a row that has
-- gone.
CREATE DATABASE IF NOT EXISTS seedbed;
CREATE TABLE IF NOT EXISTS seedbed.changes (subject BIGINT, entry LONGTEXT)
  ENGINE = InnoDB CHARACTER SET utf8mb4;
