-- DuckDB 2.0.1: A deletes the row that it has read, B updates that row, and both commit. Two updates, or two deletes, would conflict.
-- model: snapshot-isolation
CREATE TABLE tribunal_t (k INTEGER PRIMARY KEY, s INTEGER, v INTEGER);
INSERT INTO tribunal_t VALUES (1, 1, 10);
/* A */ BEGIN;
/* A */ SELECT k, v FROM tribunal_t WHERE k = 1;  -- (1, 10)
/* A */ DELETE FROM tribunal_t WHERE k = 1;  -- 1 changed
/* B */ BEGIN;
/* B */ UPDATE tribunal_t SET v = 41 WHERE k = 1;  -- 1 changed
/* A */ COMMIT;
/* B */ COMMIT;
