import { describe, expect, it } from "vitest";
import { classifyConnection } from "./foreign-request.ts";

describe("classifyConnection()", () => {
  it.each([
    "GET / HTTP/1.1\r\nHost: localhost:41234\r\n",
    "POST /a?b HTTP/1.1\r\nAccept: */*\r\nhost:127.0.0.1:41234\r\n\r\n",
    "GET / HTTP/1.0\r\n\r\n",
    "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
    "EHLO mail.example\r\n",
    "PING\r\n",
    "*1\r\n$4\r\nPING\r\n",
    "\u0016\u0003\u0001",
    "\0\0\0\u0008",
  ])("accepts %j", (head) => {
    expect(classifyConnection(head)).toEqual({ kind: "accepted" });
  });

  it.each(["GET / HTTP/1.1\r\nHost: rebound.example:41234\r\n", "GET / HTTP/1.1\nHOST:\r\n"])(
    "rejects a foreign host: %j",
    (head) => {
      expect(classifyConnection(head)).toMatchObject({ kind: "refused" });
    },
  );

  it.each(["G", "GET", "GET /", "GET / HTTP/1.1\r\n", "GET / HTTP/1.1\r\nHost: localhost"])(
    "needs more input after %j",
    (head) => {
      expect(classifyConnection(head)).toEqual({ kind: "undecided" });
    },
  );

  it("rejects a request whose Host header comes too late", () => {
    const head = `GET /${"x".repeat(70_000)}`;
    expect(classifyConnection(head)).toMatchObject({ kind: "refused" });
  });
});
