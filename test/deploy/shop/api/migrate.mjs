import { query } from "./query.mjs";
import { VERSION } from "./version.mjs";

await query(`
  create table if not exists orders (id serial primary key);
  create table if not exists events (id serial primary key, event text);
  alter table orders add column if not exists note_${VERSION} text;
  insert into events (event) values ('migrated ${VERSION}')`);
