import { describe, expect, it } from "vitest";
import { familiarName, parseImageReference, referenceText } from "./image-reference.ts";

const DIGEST = `sha256:${"0a".repeat(32)}`;

describe("parseImageReference()", () => {
  it.each([
    ["nginx", "docker.io/library/nginx:latest"],
    ["nginx:1.27", "docker.io/library/nginx:1.27"],
    ["bitnami/redis", "docker.io/bitnami/redis:latest"],
    ["docker.io/library/nginx:1.27", "docker.io/library/nginx:1.27"],
    ["docker.io/nginx", "docker.io/library/nginx:latest"],
    ["index.docker.io/library/nginx", "docker.io/library/nginx:latest"],
    ["docker://ghcr.io/a/b/c:v1", "ghcr.io/a/b/c:v1"],
    ["localhost/x", "localhost/x:latest"],
    ["localhost:5000/x", "localhost:5000/x:latest"],
    [`localhost:5000/x@${DIGEST}`, `localhost:5000/x@${DIGEST}`],
    [`nginx:1.27@${DIGEST}`, `docker.io/library/nginx:1.27@${DIGEST}`],
    ["[::1]:5000/a__b/c-d.e:T_1", "[::1]:5000/a__b/c-d.e:T_1"],
    ["myhost:80", "docker.io/library/myhost:80"],
  ])("parses %s as %s", (typed, full) => {
    expect(referenceText(parseImageReference(typed))).toBe(full);
    expect(referenceText(parseImageReference(full))).toBe(full);
  });

  it.each([
    ["", "it is empty"],
    ["Nginx", "only lower-case letters"],
    ["https://docker.io/nginx", "leave out http://"],
    ["nginx:", 'the tag "" is not one'],
    ["nginx@sha256:12", "behind the @ is no digest"],
    ["a//b", "expected lower-case letters and digits"],
    ["localhost:5000/../etc", "expected lower-case letters and digits"],
    ["-bad-.com/x", "no registry's address"],
  ])("rejects %j with a reason", (typed, reason) => {
    expect(() => parseImageReference(typed)).toThrow(reason);
  });
});

it("familiarName() returns the short form of a reference", () => {
  expect(familiarName("docker.io/library/nginx:1")).toBe("nginx:1");
  expect(familiarName("docker.io/bitnami/redis:1")).toBe("bitnami/redis:1");
  expect(familiarName("ghcr.io/a/b:1")).toBe("ghcr.io/a/b:1");
});
