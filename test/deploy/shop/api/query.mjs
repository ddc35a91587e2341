/** A client for a PostgreSQL that asks for no password. The images are built without npm. */
import { connect } from "node:net";

/** Resolves with the first column of each row. */
export async function query(sql) {
  const socket = connect(5432, process.env.DATABASE_HOST);
  socket.write(message("", "\0\x03\0\0user\0postgres\0\0"));
  socket.write(Buffer.concat([message("Q", `${sql}\0`), message("X", "")]));
  const answer = Buffer.concat(await socket.toArray());
  const rows = [];
  let isComplete = false;
  for (let at = 0, end = 0; at < answer.length; at = end) {
    end = at + 1 + answer.readInt32BE(at + 1);
    const type = answer.toString("latin1", at, at + 1);
    if (type === "E") throw new Error(/\0M([^\0]*)/.exec(answer.toString("utf8", at, end))[1]);
    if (type === "D") rows.push(answer.toString("utf8", at + 11, end));
    isComplete = type === "Z";
  }
  if (!isComplete) throw new Error("the database closed the connection");
  return rows;
}

function message(type, text) {
  const length = Buffer.alloc(4);
  length.writeInt32BE(4 + Buffer.byteLength(text));
  return Buffer.concat([Buffer.from(type), length, Buffer.from(text)]);
}
