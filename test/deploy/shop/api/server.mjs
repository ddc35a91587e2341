/** Like many programs, this one has no handler for its stop signal. */
import { createServer } from "node:http";
import { query } from "./query.mjs";
import { VERSION } from "./version.mjs";

const QUERIES = {
  "GET /api/newest": `select id, note_${VERSION} from orders order by id desc limit 1`,
  "GET /api/orders": "select id from orders order by id",
  "POST /api/orders": `insert into orders (note_${VERSION}) values ('new') returning id`,
  "GET /api/events": "select event from events order by id",
};

await query(`insert into events (event) values ('started ${VERSION}')`);
createServer(({ method, url }, response) => {
  query(QUERIES[`${method} ${url}`]).then(
    (rows) => response.end(JSON.stringify({ version: VERSION, rows })),
    (error) => response.writeHead(500).end(error.message),
  );
}).listen(3000);
