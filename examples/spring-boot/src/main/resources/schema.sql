-- No unique key: a time that ran twice would show as two rows.
create table if not exists reports (scheduled timestamptz not null, epoch bigint not null, pid bigint not null);
