-- A script as a person writes it, with every kind of expectation.
drop table if exists item;
create table item (
  id integer primary key, -- the key
  name text
);
insert into item values (1, 'tea; green'), (2, null);

/* two sessions */
/*T1*/ begin; savepoint p;
/*T1*/ update item set name = 'it''s' where id = 2; --expect: 1 changed
/* T2 */
select *
  from item; -- expect: (2,NULL), (1, tea; green)
/* T1 */ select name, id from item where id = 2; -- expected: (it's, 2)
/* T1 */ ROLLBACK TO p; commit; -- expect: ok
/* T2 */ insert into item values (1, ''); -- expect: error: a duplicate key
select group_concat(id), json_array(1, 'a') from item; -- expect: (1,2, [1,"a"])
select id from item where name = 'it''s'; -- expect: no rows
