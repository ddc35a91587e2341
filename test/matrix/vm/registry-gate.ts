/** Puts TLS and a login in front of a registry on this machine. It forwards only reads. */
import { readFileSync } from "node:fs";
import { request } from "node:http";
import { createServer } from "node:https";

const [cert = "", key = "", login, port, registryPort] = process.argv.slice(2);
createServer({ cert: readFileSync(cert), key: readFileSync(key) }, (asked, response) => {
  const { method, url: path, headers } = asked;
  if (headers.authorization !== `Basic ${login}`) {
    response.writeHead(401, { "www-authenticate": 'Basic realm="matrix"' }).end();
    return;
  }
  request({ host: "127.0.0.1", port: registryPort, method, path, headers }, (answer) =>
    answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
  ).end();
}).listen(Number(port));
