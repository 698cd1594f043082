-- The control plane's log of changes. Rows are appended and, when a snapshot has made them superfluous, deleted from the old end;
-- none is ever updated. docs/store.md tells why.
--
-- Names of functions end with the version of the call: a later version has functions of its own, so that API servers of both can run
-- side by side.

-- A batch: changes that became durable together.
create table highlander_log (
    revision bigint      not null primary key, -- of its last change
    changes  integer     not null,             -- how many, with the revisions up to that one; 0 for a leap
    batch    uuid        not null,             -- chosen by the server that wrote it, so that it knows its own batch again
    previous uuid        not null,             -- the batch before it: the log is a chain, and who stands on another one finds out
    format   smallint    not null,             -- of the payload
    keys     bigint[]    not null,             -- a hash of the key of each change
    written  timestamptz not null default clock_timestamp(),
    payload  bytea       not null              -- the changes, one after the other
);

-- Compressing would take place while all other writers wait.
alter table highlander_log alter column payload set storage external, alter column keys set storage external;

insert into highlander_log (revision, changes, batch, previous, format, keys, payload)
values (0, 0, gen_random_uuid(), '00000000-0000-0000-0000-000000000000', 1, '{}', '');

-- All entries as they stood at a revision, in parts. The row without "finished" is the claim of the server that writes it.
create table highlander_snapshots (
    revision bigint      not null primary key,
    batch    uuid        not null,             -- that ends with the revision
    format   smallint    not null,
    begun    timestamptz not null default clock_timestamp(),
    finished timestamptz,
    entries  bigint      not null default 0,
    bytes    bigint      not null default 0
);

create table highlander_snapshot_parts (
    revision bigint  not null,
    part     integer not null,
    payload  bytea   not null,
    primary key (revision, part)
);

alter table highlander_snapshot_parts alter column payload set storage external;

-- Appends a batch that was decided where the log ended with the batch p_known at p_base. All that counts for a change is its own key,
-- so what others have appended since takes out only the changes whose keys it is about.
--
-- o_state: 'kept' with the batch's revision, the batch before it, and the keys that were kept if not all were;
--          'disputed' if others have changed every key of it: nothing was appended;
--          'elsewhere' if this log does not lead on from there, or no longer knows: nothing was appended.
--
-- A procedure, because it commits by itself: the lock is never held while a client is waited for.
create procedure highlander_append_1(
    in p_base bigint, in p_known uuid, in p_batch uuid, in p_format smallint, in p_keys bigint[], in p_ends integer[],
    in p_payload bytea, in p_notice text,
    inout o_state text, inout o_revision bigint, inout o_previous uuid, inout o_keys bigint[])
language plpgsql as $procedure$
declare
    v_newest   bigint;
    v_last     uuid;
    v_next     uuid;
    v_disputed bigint[];
    v_keys     bigint[] := p_keys;
    v_payload  bytea := p_payload;
begin
    if current_setting('transaction_isolation') <> 'read committed' then
        raise exception 'highlander_append_1 must see what was committed while it waited: transaction_isolation is %, expected read committed',
            current_setting('transaction_isolation');
    end if;
    -- What is acknowledged must outlive a crash of the server.
    if current_setting('synchronous_commit') = 'off' then
        perform set_config('synchronous_commit', 'on', true);
    end if;

    -- One after the other: so revisions have no gaps, and become visible in their order. Released by the commit, after it is visible.
    perform pg_advisory_xact_lock(hashtext('highlander_log'), hashtext('${flyway:defaultSchema}'));
    select l.revision, l.batch into v_newest, v_last
    from "${flyway:defaultSchema}".highlander_log l order by l.revision desc limit 1;

    <<decision>>
    begin
        if v_newest = p_base and v_last = p_known then
            exit decision;
        end if;
        select l.previous into v_next
        from "${flyway:defaultSchema}".highlander_log l where l.revision > p_base order by l.revision limit 1;
        if v_next is distinct from p_known then
            o_state := 'elsewhere';
            exit decision;
        end if;
        -- Its answer was lost, and this is the second call.
        select 'kept', l.revision, l.previous, l.keys into o_state, o_revision, o_previous, o_keys
        from "${flyway:defaultSchema}".highlander_log l where l.revision > p_base and l.batch = p_batch;
        if found then
            exit decision;
        end if;
        v_disputed := array(
            select unnest(p_keys)
            intersect
            select k.hash from "${flyway:defaultSchema}".highlander_log l cross join lateral unnest(l.keys) k(hash)
            where l.revision > p_base);
        if cardinality(v_disputed) > 0 then
            select array_agg(c.hash order by c.place),
                   string_agg(substring(p_payload from c.begins + 1 for c.ends - c.begins), ''::bytea order by c.place)
            into v_keys, v_payload
            from (select u.hash, u.ends, u.place, coalesce(lag(u.ends) over (order by u.place), 0) as begins
                  from unnest(p_keys, p_ends) with ordinality u(hash, ends, place)) c
            where c.hash not in (select unnest(v_disputed));
            o_keys := v_keys;
            if v_keys is null then
                o_state := 'disputed';
            end if;
        end if;
    end;

    if o_state is null then
        o_state := 'kept';
        o_revision := v_newest + cardinality(v_keys);
        o_previous := v_last;
        insert into "${flyway:defaultSchema}".highlander_log (revision, changes, batch, previous, format, keys, payload)
        values (o_revision, cardinality(v_keys), p_batch, v_last, p_format, v_keys, v_payload);
        if p_notice is not null then
            perform pg_notify('highlander_store_${flyway:defaultSchema}', p_notice);
        end if;
    end if;
    commit;
end
$procedure$;

-- What the log holds after a batch, up to about p_bytes: first that batch itself, without its changes, if it is still there. Each row
-- tells the newest revision, too.
create function highlander_tail_1(p_base bigint, p_bytes bigint)
returns table (o_newest bigint, o_revision bigint, o_changes integer, o_batch uuid, o_previous uuid, o_format smallint, o_keys bigint[],
               o_payload bytea)
language plpgsql volatile as $function$
declare
    v_newest bigint;
begin
    if pg_is_in_recovery() then
        raise exception 'this server is a standby' using errcode = '25006';
    end if;
    select l.revision into v_newest
    from "${flyway:defaultSchema}".highlander_log l order by l.revision desc limit 1;
    if v_newest = p_base then
        return query select v_newest, l.revision, l.changes, l.batch, l.previous, l.format, null::bigint[], null::bytea
            from "${flyway:defaultSchema}".highlander_log l where l.revision = p_base;
        return;
    end if;
    return query
        select v_newest, t.revision, t.changes, t.batch, t.previous, t.format,
               case when t.revision > p_base then t.keys end, case when t.revision > p_base then t.payload end
        from (select l.*, sum(octet_length(l.payload)) over (order by l.revision) - octet_length(l.payload) as before
              from "${flyway:defaultSchema}".highlander_log l
              where l.revision >= p_base and l.revision <= v_newest order by l.revision limit 1000) t
        where t.before < p_bytes
        order by t.revision;
end
$function$;

-- For a server that has seen p_seen and whose batch there is not in this log. If the log has been cut off above it, o_lost is false: the
-- server was away for long, and begins anew. Otherwise this database has lost changes that had been seen already (a fail-over to a standby
-- that lagged, a restored backup). Then the log goes on far beyond, once, so that no revision is ever given to two changes.
create procedure highlander_leap_1(in p_seen bigint, in p_notice text, inout o_lost boolean)
language plpgsql as $procedure$
declare
    -- More than all servers together can have written while one of them had not heard of it.
    c_distance constant bigint := 100000000;
    v_newest bigint;
    v_last   uuid;
begin
    if current_setting('synchronous_commit') = 'off' then
        perform set_config('synchronous_commit', 'on', true);
    end if;
    perform pg_advisory_xact_lock(hashtext('highlander_log'), hashtext('${flyway:defaultSchema}'));
    select l.revision, l.batch into v_newest, v_last
    from "${flyway:defaultSchema}".highlander_log l order by l.revision desc limit 1;
    o_lost := exists (select from "${flyway:defaultSchema}".highlander_log l where l.revision <= p_seen);
    if o_lost and not exists (select from "${flyway:defaultSchema}".highlander_log l where l.revision > p_seen and l.changes = 0) then
        insert into "${flyway:defaultSchema}".highlander_log (revision, changes, batch, previous, format, keys, payload)
        values (greatest(v_newest, p_seen) + c_distance, 0, gen_random_uuid(), v_last, 1, '{}', '');
        if p_notice is not null then
            perform pg_notify('highlander_store_${flyway:defaultSchema}', p_notice);
        end if;
    end if;
    commit;
end
$procedure$;

-- Lets a server write a snapshot if there is as much log since the last one as p_least or the size of that, whichever is more, and
-- nobody else is at it. Returns null if it may, or how many bytes of log there are.
create function highlander_begin_snapshot_1(p_revision bigint, p_batch uuid, p_format smallint, p_least bigint) returns bigint
language plpgsql volatile as $function$
declare
    v_last  bigint;
    v_size  bigint;
    v_bytes bigint;
begin
    if not pg_try_advisory_xact_lock(hashtext('highlander_snapshots'), hashtext('${flyway:defaultSchema}')) then
        return 0;
    end if;
    select s.revision, s.bytes into v_last, v_size
    from "${flyway:defaultSchema}".highlander_snapshots s where s.finished is not null order by s.revision desc limit 1;
    select coalesce(sum(octet_length(l.payload)), 0) into v_bytes
    from "${flyway:defaultSchema}".highlander_log l where l.revision > coalesce(v_last, 0);
    if v_bytes < greatest(p_least, coalesce(v_size, 0)) or p_revision <= coalesce(v_last, 0) then
        return v_bytes;
    end if;
    -- Who has not finished after this time has ended or been cut off.
    delete from "${flyway:defaultSchema}".highlander_snapshots s
    where s.finished is null and s.begun < clock_timestamp() - interval '10 minutes';
    if exists (select from "${flyway:defaultSchema}".highlander_snapshots s where s.finished is null) then
        return 0;
    end if;
    insert into "${flyway:defaultSchema}".highlander_snapshots (revision, batch, format) values (p_revision, p_batch, p_format);
    return null;
end
$function$;

-- Deletes some of what the newest snapshot has made superfluous, from the old end, which no writer touches: call it until it returns 0.
-- The log after the snapshot before the newest one stays, and that of the last minute, for servers that lag.
create function highlander_forget_1(p_most integer) returns integer
language plpgsql volatile as $function$
declare
    v_newest bigint;
    v_before bigint;
    v_count  integer;
begin
    select max(s.revision) into v_newest
    from "${flyway:defaultSchema}".highlander_snapshots s where s.finished is not null;
    select max(s.revision) into v_before
    from "${flyway:defaultSchema}".highlander_snapshots s where s.finished is not null and s.revision < v_newest;

    delete from "${flyway:defaultSchema}".highlander_snapshot_parts p
    where (p.revision, p.part) in (
        select q.revision, q.part from "${flyway:defaultSchema}".highlander_snapshot_parts q
        where q.revision < v_newest and not exists (
            select from "${flyway:defaultSchema}".highlander_snapshots s where s.revision = q.revision and s.finished is null)
        order by q.revision, q.part limit greatest(1, p_most / 16));
    get diagnostics v_count = row_count;
    if v_count > 0 then
        return v_count;
    end if;
    delete from "${flyway:defaultSchema}".highlander_snapshots s where s.revision < v_before and s.finished is not null;

    delete from "${flyway:defaultSchema}".highlander_log l
    where l.revision in (
        select o.revision from "${flyway:defaultSchema}".highlander_log o
        where o.revision < v_before and o.written < clock_timestamp() - interval '1 minute'
        order by o.revision limit p_most);
    get diagnostics v_count = row_count;
    return v_count;
end
$function$;

-- What tells this log from a copy of it elsewhere: streams of wake-ups are named after it.
create function highlander_place_1() returns text
language sql volatile as $function$
    select c.system_identifier || '-' || d.oid || '-${flyway:defaultSchema}'
    from pg_control_system() c, pg_database d where d.datname = current_database()
$function$;
