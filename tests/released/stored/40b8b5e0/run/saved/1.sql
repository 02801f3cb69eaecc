-- G1a (aborted read): T2 read k1 = 41 from T1, which was aborted (T1 is A's savepoint at 8, T2 is the main session)
-- the store behind `python3` (dialect sqlite), version 3.40.1, at its default level; 10 of 10 replays failed
-- model: serializable
CREATE TABLE tribunal_t (k INTEGER PRIMARY KEY, s INTEGER, v INTEGER);
INSERT INTO tribunal_t VALUES (1, 1, 10);
/* A */ BEGIN;
/* A */ SAVEPOINT p;
/* A */ UPDATE tribunal_t SET v = 41 WHERE k = 1;  -- 1 changed
/* A */ ROLLBACK TO SAVEPOINT p;
/* A */ COMMIT;
SELECT k, v FROM tribunal_t;  -- (1, 41)
